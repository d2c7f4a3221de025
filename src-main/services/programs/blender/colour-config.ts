/** A studio's OpenColorIO configuration, which the variable `OCIO` names. */
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { isNode, isScalar, isSeq, visit } from 'yaml';
import { parseYaml } from '../../common/yaml-document.ts';
import { isAtLeast } from './blender-version.ts';
import { toPortable, type ProjectLayout } from './project-paths.ts';
import type { FoundReference, SceneFiles } from './scene-files.ts';

interface ColourConfig {
  /** The configuration and its LUTs. */
  readonly references: readonly FoundReference[];
  readonly unreadable: readonly string[];
  readonly envIn: (layout: ProjectLayout) => Record<string, string>;
}

/** `version` is that of the Blender that renders. */
export async function findColourConfig(
  env: NodeJS.ProcessEnv,
  version: string,
  folder: string,
  sceneFiles: SceneFiles,
): Promise<ColourConfig> {
  const variables = isAtLeast(version, '5.0') ? ['BLENDER_OCIO', 'OCIO'] : ['OCIO'];
  const envWith = (value: string) => Object.fromEntries(variables.map((name) => [name, value]));
  const named = variables.map((name) => env[name]).find((value) => value !== undefined);
  const none = { references: [], unreadable: [], envIn: () => ({}) };
  if (!named) return none;
  // Such a configuration is built into OpenColorIO.
  if (named.startsWith('ocio://')) return { ...none, envIn: () => envWith(named) };
  const config = resolve(folder, named);
  // An archive contains its LUTs.
  const document = await readFile(config, 'utf8')
    .then((text) => parseYaml(config.endsWith('.ocioz') ? '' : text))
    .catch(() => null);
  if (document === null) return { ...none, unreadable: [config] };
  const searched = ['.'];
  const luts = new Set<string>();
  visit(document, {
    Pair(_, { key, value }, parents) {
      // In other transforms, `src` is a colour space.
      const parent = parents.at(-1);
      const isFile = isNode(parent) && parent.tag === 'FileTransform';
      const name = isScalar(key) ? key.value : null;
      if (name === 'src' && isFile && isScalar(value)) luts.add(String(value.value));
      const searchPaths = name !== 'search_path' ? [] : isSeq(value) ? value.items : [value];
      for (const path of searchPaths) if (isScalar(path)) searched.push(...String(path.value).split(':'));
    },
  });
  const find = (path: string): Promise<FoundReference> =>
    sceneFiles.find(
      { path: toPortable(path), members: [], isLibrary: false, isOptional: true, isRelative: false },
      true,
    );
  const references = [await find(config)];
  const unreadable: string[] = [];
  for (const lut of luts) {
    const found = await Promise.all(searched.map((each) => find(resolve(dirname(config), each, lut))));
    references.push(...found);
    if (found.every(({ files }) => files.length === 0)) unreadable.push(lut);
  }
  return { references, unreadable, envIn: (layout) => envWith(layout.pathOf(toPortable(config))) };
}
