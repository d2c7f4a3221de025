/** What follows from a scene's report, and what the user is told about it. */
import { basename } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { joined, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { SelectedFile } from '../../files/inputs/folder-walk.ts';
import { pathKey } from '../../files/ledger/runs.ts';
import type { PlannedItem } from '../planning.ts';
import type { FoundReference } from './scene-files.ts';
import type { SceneReport } from './scene-report.ts';

export interface Scene {
  readonly item: PlannedItem;
  /** With its portable path. */
  readonly file: SelectedFile;
  /** Null if no Blender has read the scene. Its task then fails if it needs another file. */
  readonly report: SceneReport | null;
  readonly references: readonly FoundReference[];
}

/** The value of the recipe's `format` that keeps the scene's own. */
export const ownFormat = 'scene';

export const nameOf = ({ item }: Scene): string => readableName(item.file?.path ?? '');

export const filesOf = ({ references }: Pick<Scene, 'references'>): SelectedFile[] =>
  references.flatMap(({ files }) => files);

export const librariesOf = ({ references }: Scene): SelectedFile[] =>
  references.flatMap(({ isLibrary, files }) => (isLibrary ? files : []));

export const missingOf = ({ references }: Scene): FoundReference[] =>
  references.filter(({ files, isOptional, withheld }) => files.length === 0 && !isOptional && withheld.length === 0);

/** The missing ones among several named files, such as tiles or the frames of a sequence. */
export function gapsIn(reference: FoundReference): FoundReference[] {
  const { files, members, expected = [] } = reference;
  const found = new Set(files.map(({ path }) => pathKey(basename(path))));
  const named = [...members.filter((name) => !/[#*]/.test(name)), ...expected];
  const gaps = found.size === 0 ? [] : named.filter((name) => !found.has(pathKey(name)));
  return gaps.map((name) => ({ ...reference, members: [name] }));
}

/** The scenes that another one links to, unless they link back or are shots that only lend a material. */
export function linkedScenes(scenes: readonly Scene[], isUpload: boolean): Set<Scene> {
  // An uploaded library is a copy of the file that an absolute link names.
  const keyOf = ({ absolute, bytes }: SelectedFile): string => (isUpload ? `${basename(absolute)}/${bytes}` : absolute);
  const links = new Map(scenes.map((scene) => [scene, new Set(librariesOf(scene).map(keyOf))]));
  const uses = (user: Scene, used: Scene): boolean => links.get(user)?.has(keyOf(used.file)) === true;
  const rendered = scenes.filter(({ report }) => report?.hasPicture);
  const lenders = new Set(
    rendered.flatMap(({ references }) =>
      references.flatMap(({ hasObjects, files }) => (hasObjects ? files.map(keyOf) : [])),
    ),
  );
  const isShot = ({ report, file }: Scene): boolean => report?.hasOutputPath === true && !lenders.has(keyOf(file));
  return new Set(
    scenes.filter((scene) => !isShot(scene) && rendered.some((other) => uses(other, scene) && !uses(scene, other))),
  );
}

/** Why one task has to render all frames; null if there is no reason. */
export function whyInOrder(scene: Scene, format: string): Text | null {
  const { report } = scene;
  if (report === null) return null;
  const unbaked = report.simulations.filter(
    ({ bake }) =>
      !bake ||
      !filesOf(scene).some(
        ({ path }) => path.startsWith(`${bake}/meta/`) && Number.parseInt(basename(path), 10) >= report.frames.last,
      ),
  );
  if (unbaked.length > 0)
    return msg('blender.notBaked', {
      scene: nameOf(scene),
      names: formatNameList([...new Set(unbaked.map(({ name }) => name))]),
    });
  const isVideo = format === ownFormat ? report.isVideo : /MPEG|^AVI/.test(format);
  return isVideo ? msg('blender.video', { scene: nameOf(scene) }) : null;
}

export function remarksOn(scene: Scene, format: string): Text[] {
  const { layers = [], hasScripts, runsScripts, computesPaths, stampsPath } = scene.report ?? {};
  const losesLayers = layers.length > 0 && format !== ownFormat && !format.endsWith('MULTILAYER');
  return [
    whyInOrder(scene, format),
    losesLayers && msg('blender.losesLayers', { scene: nameOf(scene), format, layers: joined(layers, '; ') }),
    computesPaths && msg('blender.computedPaths', { scene: nameOf(scene) }),
    stampsPath && msg('blender.stamp', { scene: nameOf(scene) }),
    hasScripts && !runsScripts && msg('blender.scriptsOff', { scene: nameOf(scene) }),
  ].flatMap((remark) => remark || []);
}
