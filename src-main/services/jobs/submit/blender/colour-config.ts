/** A studio's OpenColorIO configuration, which the variable `OCIO` names. */
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { isNode, isScalar, parseDocument, visit } from 'yaml';
import type { CheckedSubmission } from '../../../../../shared/contract/tasks.ts';
import { toPortable } from './project-paths.ts';
import type { FoundReference, SceneFiles } from './scene-files.ts';

/** The configuration's portable path, and its files with the LUTs. Null if there is no such file. */
export async function findColourConfig({ env }: CheckedSubmission, folder: string, sceneFiles: SceneFiles) {
  const config = resolve(folder, env['OCIO'] ?? process.env['OCIO'] ?? '');
  const text = await readFile(config, 'utf8').catch(() => null);
  if (text === null) return null;
  const [searched, luts] = [['.'], new Set<string>()];
  // An archive contains its LUTs.
  visit(parseDocument(config.endsWith('.ocioz') ? '' : text), {
    Pair(_, { key, value }) {
      const name = isScalar(key) ? key.value : null;
      if (name === 'src' && isScalar(value)) luts.add(String(value.value));
      if (name === 'search_path' && isNode(value))
        searched.push(...[value.toJSON()].flat().flatMap((each) => String(each).split(':')));
    },
  });
  const references: FoundReference[] = [];
  for (const path of [
    config,
    ...searched.flatMap((each) => [...luts].map((lut) => resolve(dirname(config), each, lut))),
  ])
    references.push(
      await sceneFiles.find(
        { path: toPortable(path), members: [], isLibrary: false, isOptional: true, isRelative: false },
        true,
      ),
    );
  return { path: toPortable(config), references, files: references.flatMap(({ files }) => files) };
}
