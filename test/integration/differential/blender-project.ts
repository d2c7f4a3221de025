/** Shell commands around the project of `blender_project.py`. */
import { join } from 'node:path';

export const makeProject = (features: readonly string[]): string =>
  `blender -b --factory-startup --python-exit-code 1 --python '${join(import.meta.dirname, 'blender_project.py')}' -- ${features.join(' ')} >&2`;

/** In the folder `film`. What the compositor writes outside it is moved to where Skein puts it. */
export const renderLocally = `blender -b 'my shot.blend' -a >&2; [ ! -d ../elsewhere ] || mv ../elsewhere 'my shot-frames'`;

/** The files themselves differ in their render time. */
export const pixelsOfResults = `find . -type f '(' -path '*-frames/*' -o -path './passes/*' ')' | sort | while read -r file; do
  sum=$(ffmpeg -nostdin -v error -i "$file" -f md5 -); echo "$file $sum"; done`;
