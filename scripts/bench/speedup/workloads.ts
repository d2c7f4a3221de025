import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { writeClips, writeFilm, writeLongFilm, writeLogs, writePhoneFilm, writePhotos } from './inputs.ts';
import type { WorkloadName } from './options.ts';

export interface Workload {
  readonly writeInputs: (folder: string) => Promise<void>;
  /** The arguments of `skein submit --wait`. */
  readonly submit: readonly string[];
  /** The shell command for one file, and its result. As in GNU Parallel, `{}` is the file, and `{.}` omits its extension. */
  readonly command: string;
  readonly output: string;
  /** An argument by which the command's processes can be told from Skein's own tools. */
  readonly marker: string;
  /** How a user of GNU Parallel spreads one large file: shell commands that cut it into `piece*` and join the results. */
  readonly pieces?: { readonly cut: string; readonly join: string };
  /** Frames vary in length, so their times are compared too. GNU Parallel's script is timed even if its frames are wrong. */
  readonly isFromPhone?: boolean;
}

/** A shipped recipe. The rivals' command is read from it, so that all contenders do the same work. */
function recipe(
  name: string,
  marker: string,
  chosen: Readonly<Record<string, string>> = {},
): Omit<Workload, 'writeInputs'> {
  const text = readFileSync(new URL(`../../../examples/jobs/${name}.yaml`, import.meta.url), 'utf8');
  const { command, output, fields } = parse(text) as Pick<Workload, 'command' | 'output'> & {
    fields: Record<string, { default: string | number }>;
  };
  const values: Record<string, string> = { file: '{}', unique: '{.}', tonemap: 'null', ...chosen };
  const fill = (template: string): string =>
    template.replaceAll(/\{(\w+)\}/g, (whole, key: string) => String(values[key] ?? fields[key]?.default ?? whole));
  const submit = ['--saved', name, ...Object.entries(chosen).map((field) => field.join('='))];
  return { submit, marker, command: fill(command), output: fill(output) };
}

const ffmpeg = 'ffmpeg -nostdin -v error';
const frames = (file: string): string =>
  `"$(ffprobe -v error -select_streams V -count_packets -show_entries stream=nb_read_packets -of csv=p=0 ${file})"`;
const countFrames = ` && test ${frames('film.mov')} = ${frames('film-480p.mp4')}`;
const videos = recipe('videos', '-crf', { height: '480' });

const film = (writeInputs: Workload['writeInputs'], pieceSeconds: number, isFromPhone = false): Workload => ({
  writeInputs,
  isFromPhone,
  ...videos,
  // Like Skein, the script encodes the sound while the pieces run, and counts the frames of the result. Packets
  // that an edit list hides would make that count fail.
  pieces: {
    cut: `${ffmpeg} -i film.mov -an -c copy -f segment -segment_time ${pieceSeconds} -reset_timestamps 1 piece%03d.mov && { ${ffmpeg} -i film.mov -vn -c:a aac sound.m4a & }`,
    join: `wait && printf 'file %s\\n' piece*.mp4 > list && ${ffmpeg} -f concat -i list -i sound.m4a -map 0:v -map 1:a -c copy -movflags +faststart film-480p.mp4${isFromPhone ? '' : countFrames}`,
  },
});

export const workloads: Readonly<Record<WorkloadName, Workload>> = {
  photos: { writeInputs: writePhotos, ...recipe('pictures', '-auto-orient') },
  film: film(writeFilm, 5),
  'phone-film': film(writePhoneFilm, 5, true),
  'long-film': film(writeLongFilm, 10),
  clips: { writeInputs: writeClips, ...videos },
  gzip: {
    writeInputs: writeLogs,
    submit: ['--each-file', '*.log', '--output', '{file}.gz', '--', 'gzip', '-kn', '{file}'],
    command: 'gzip -kn {}',
    output: '{}.gz',
    marker: '-kn',
  },
};

export const forFile = (template: string, file: string): string =>
  template.replaceAll('{}', file).replaceAll('{.}', file.replace(/\.\w+$/, ''));
