/** Plans a job with `uses: blender[project]`: each scene's task becomes chunks of frames, with the files that the scene needs. */
import { dirname, join, relative, resolve } from 'node:path';
import { usageError, failureError } from '../../../../shared/domain/failure.ts';
import { flagsFor, formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { joined, english, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { refuseTogether } from '../../common/refuse-together.ts';
import { Exclusions } from '../../files/inputs/exclusions.ts';
import type { SelectedFile } from '../../files/inputs/folder-walk.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../files/paths/real-path.ts';
import type { PlanningContext, TaskPlan, Submitting } from '../planning.ts';
import { findInstallations, leastVersionFor, pinVersion } from './blender-version.ts';
import { findColourConfig } from './colour-config.ts';
import { chunksOf, frameCount, framesPerChunk } from './frame-chunks.ts';
import { fromPortable, ProjectLayout, scriptFiles, toPortable, taskScripts } from './project-paths.ts';
import { readScenes } from './read-scenes.ts';
import { SceneFiles, type FoundReference } from './scene-files.ts';
import type { SceneReader, SceneQuestion } from './scene-reader.ts';
import {
  filesOf,
  gapsIn,
  librariesOf,
  linkedScenes,
  missingOf,
  nameOf,
  ownFormat,
  remarksOn,
  whyInOrder,
  type Scene,
} from './scene.ts';

/** Throws a FailureError. */
export async function planScenes(reader: SceneReader, plan: TaskPlan, context: PlanningContext): Promise<TaskPlan> {
  const { submission, stats, machines, submitting } = context;
  const isUpload = context.isUpload(submission.cwd);
  refuseTogether('blender', { '--batch': submission.batch !== undefined, '--split': submission.split !== undefined });
  const folder = await realFolder(resolve(submission.cwd));
  const files = new SceneFiles({
    stats,
    folder,
    isUpload,
    allowed: await Promise.all(submission.inputs.map((path) => realFolder(resolve(folder, path)))),
    exclusions: new Exclusions(folder, { exclude: submission.exclude, gitignore: context.gitignore }),
  });
  const installations = await findInstallations(machines, plan.spec);
  const selected = await Promise.all(
    plan.items.flatMap((item) =>
      item.file === null ? [] : asPortable(item.file, folder).then((file) => ({ item, file })),
    ),
  );
  const all = await readScenes({ self: machines.self, scenes: reader }, selected, {
    files,
    installations,
    signal: submitting?.signal,
    ask: submitting && ((questions, version) => askMember(questions, version, stats, submitting)),
  });
  const linked = linkedScenes(all, isUpload);
  const blank = all.filter((scene) => scene.report?.hasPicture === false && !linked.has(scene));
  const scenes = all.filter((scene) => !linked.has(scene) && !blank.includes(scene));
  if (scenes.length === 0)
    throw usageError(msg('blender.noCamera', { names: formatNameList(blank.map(nameOf)) }), msg('blender.addCamera'));

  const least = await leastVersionFor(scenes.flatMap((scene) => [scene.file, ...librariesOf(scene)]));
  const pinned = pinVersion(machines, plan.spec, least, installations);
  const colours = await findColourConfig({ ...process.env, ...submission.env }, pinned.version, folder, files);
  const { remarks, withheld } = reviewFiles(scenes, colours.references, folder, context);
  const { argv } = plan.spec;
  const formatAt = argv.indexOf('-F');
  const format = (formatAt < 0 ? undefined : argv[formatAt + 1]) ?? ownFormat;
  const spec = {
    ...pinned.spec,
    argv: formatAt >= 0 && format === ownFormat ? argv.toSpliced(formatAt, 2) : argv,
  };
  const unread = scenes.filter(({ report }) => report === null).map(nameOf);
  const notices = [
    ...remarks,
    ...listed(colours.unreadable, (names) => msg('blender.coloursUnreadable', { names })),
    ...listed(unread, (names) => msg(submitting ? 'blender.unread' : 'blender.readLater', { names })),
    ...pinned.remarks,
    ...listed([...linked].map(nameOf), (names) => msg('blender.libraries', { names })),
    ...listed(blank.map(nameOf), (names) => msg('blender.noCamera', { names })),
    ...scenes.flatMap((scene) => remarksOn(scene, format)),
  ];
  const inputs = await Promise.all(
    plan.shared.filter((entry) => entry.type === 'file').map((file) => asPortable(file, folder)),
  );
  const { shared, items, layout } = tasksOf(scenes, [...inputs, ...filesOf(colours)], format, pinned.slots);
  const env = { ...spec.env, ...colours.envIn(layout) };
  return {
    spec: { ...spec, env },
    items,
    shared: [...(await scriptFiles(stats)), ...shared],
    withheld,
    isPerTask: false,
    remarks: [...notices, ...plan.remarks],
  };
}

const listed = (names: readonly string[], remark: (names: Text) => Text): Text[] =>
  names.length === 0 ? [] : [remark(formatNameList(names))];

/** Blender resolves relative paths from where a link is, not from its target. */
async function asPortable(file: SelectedFile, folder: string): Promise<SelectedFile> {
  const named = join(folder, file.path);
  return { ...file, path: toPortable((await realPath(named)) === file.absolute ? named : file.absolute) };
}

/** Throws if the frames would lack a file that the user has. */
function reviewFiles(
  scenes: readonly Scene[],
  others: readonly FoundReference[],
  folder: string,
  { submission: { cwd }, isUpload, submitting }: PlanningContext,
): { readonly remarks: readonly Text[]; readonly withheld: string[] } {
  const pathsOf = (references: readonly FoundReference[]): string[] => [
    ...new Set(references.map(({ path }) => fromPortable(path))),
  ];
  const namesOf = (references: readonly FoundReference[]): string[] => [
    ...new Set(
      references.map(({ path, members }) => {
        const local = join(fromPortable(path), members.length <= 2 ? members.join(' + ') : '');
        return pathWithin(folder, local) ?? local;
      }),
    ),
  ];
  const references = [...scenes.flatMap((scene) => scene.references), ...others];
  const missing = scenes.flatMap(missingOf);
  if (isUpload(cwd)) {
    const isFolder = isUpload(dirname(cwd));
    const notDropped = pathsOf(missing.filter(({ isRelative, isOutside }) => isRelative && (isOutside || !isFolder)));
    const names = formatNameList(notDropped.map((path) => relative(folder, path)));
    if (notDropped.length > 0) throw usageError(msg('blender.notDropped', { names }), msg('blender.dropFolder'));
  }
  const withheld = [...new Set(references.flatMap((each) => each.withheld))];
  if (withheld.length > 0 && submitting)
    throw usageError(
      msg('blender.withheld', { names: joined(withheld, ', ') }),
      msg('blender.allowOutside', { flags: flagsFor('--input', withheld) }),
    );
  const outside = namesOf(references.filter(({ isOutside, files }) => isOutside && files.length > 0));
  const absent = [...namesOf(missing), ...listed(namesOf(references.flatMap(gapsIn)), (names) => names)];
  const remarks = [
    ...(absent.length === 0 ? [] : [msg('blender.missing', { names: joined(absent, ', ') })]),
    ...(outside.length === 0 ? [] : [msg('blender.outside', { names: joined(outside, ', ') })]),
  ];
  return { remarks, withheld };
}

function tasksOf(
  scenes: readonly Scene[],
  inputs: readonly SelectedFile[],
  format: string,
  slots: number,
): Pick<TaskPlan, 'shared' | 'items'> & { readonly layout: ProjectLayout } {
  const layout = new ProjectLayout(
    [...inputs, ...scenes.flatMap((scene) => [scene.file, ...filesOf(scene)])].map(({ path }) => path),
  );
  const needed = scenes.map((scene) => layout.place([...inputs, ...filesOf(scene)]));
  const users = Map.groupBy(needed.flat(), ({ path }) => path);
  const isShared = ({ path }: SelectedFile): boolean => users.get(path)?.length === scenes.length;
  const size = framesPerChunk(
    scenes.reduce((sum, { report }) => sum + (report === null ? 0 : frameCount(report.frames)), 0),
    slots,
  );
  const items = scenes.flatMap((scene, at) => {
    const { item, file, report } = scene;
    const project = JSON.stringify({
      scene: file.path,
      root: layout.root,
      engine: report?.engine,
      runsScripts: report?.runsScripts,
      missing: new Set(missingOf(scene).map(({ path }) => path)).size,
    });
    const namedFiles = needed[at]?.filter((each) => !isShared(each)) ?? [];
    const chunks = report === null || whyInOrder(scene, format) !== null ? ['all'] : chunksOf(report.frames, size);
    return chunks.map((frames) => ({
      ...item,
      namedFiles,
      named: {
        ...item.named,
        frames,
        _project: project,
        _label: `${nameOf(scene)}${frames === 'all' ? '' : ` (${frames})`}`,
      },
    }));
  });
  return { layout, shared: needed[0]?.filter(isShared) ?? [], items: items.map((item, index) => ({ ...item, index })) };
}

/** Has a member with this version describe the scenes, and returns what it has printed. Throws a FailureError. */
async function askMember(
  questions: readonly SceneQuestion[],
  version: string,
  stats: FileStatReader,
  { runHelperJob }: Submitting,
): Promise<string> {
  const layout = new ProjectLayout(
    questions.flatMap(({ scene, libraries }) => [scene, ...libraries].map(({ path }) => path)),
  );
  const items = questions.map(({ scene, libraries }, index) => ({
    file: null,
    line: scene.path.replace(/.*\//, ''),
    index,
    named: { project: JSON.stringify({ scene: scene.path, root: layout.root }) },
    namedFiles: layout.place([scene, ...libraries]),
  }));
  const output = await runHelperJob({
    name: english(msg('blender.readingJob')),
    argv: ['blender', '-b', '--python', `${taskScripts}/describe.py`, '--', '{project}'],
    uses: ['blender'],
    needs: `blender=${version}`,
    shared: await scriptFiles(stats),
    items,
  });
  if (output === null) throw failureError('cancelled', msg('blender.readingCancelled'));
  return output;
}
