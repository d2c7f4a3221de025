/** Builds the part of a manifest from which a worker sets up a task's view. */
import { dirname } from 'node:path';
import { jobId } from '../../../../../shared/domain/ids.ts';
import type { ViewDetails } from '../../../../../shared/domain/view.ts';
import { composed } from '../../../../os/composed-names.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import { realFolder, resolveExisting } from '../../../files/paths/real-path.ts';
import type { RememberedAnswers } from '../../../files/projects/remembered-answers.ts';
import type { Questioner } from '../../../files/view/file-questions.ts';
import { JobConsent } from '../../../files/view/job-consent.ts';
import { jobScopeOf, machineFoldersOf } from '../../../files/view/job-scope.ts';
import { hashNames, hashPaths } from '../../../files/view/name-hashes.ts';
import type { Places } from '../../../files/view/places.ts';
import { findUnsentEntries } from '../../../files/view/sent-project.ts';
import { isInSystemFolder, isSystemsOwn } from '../../../files/view/system-paths.ts';
import { temporaryFoldersOf } from '../../../files/view/temporary-folders.ts';
import { childOf, lineageOf, parentOf, toViewPath } from '../../../files/view/view-paths.ts';
import type { ViewPlan } from '../plan/submission-plan.ts';
import { hiddenEntriesOf } from './hidden-entries.ts';

export interface ViewDetailsDependencies {
  readonly runTool: RunTool;
  readonly nodeHome: string;
  readonly answers: Pick<RememberedAnswers, 'pathsOf'>;
}

/** A longer list of paths is replaced by their folders. */
const listedMax = 100;

/** A name is hashed if it may exist for a task, as a settings file does while somebody is there. */
const attentiveUser: Omit<Questioner, 'remembered'> = {
  remember: async () => undefined,
  isSomebodyThere: () => true,
  ask: async () => 'no',
};

/** `project` has the entries of a project whose tasks should go on without this machine. Throws a FailureError. */
export async function viewDetailsOf(
  peer: ViewDetailsDependencies,
  { scope, spellings }: ViewPlan,
  project?: readonly SelectedEntry[],
): Promise<ViewDetails> {
  const machine = machineFoldersOf(peer.nodeHome);
  // The job has no number yet, and neither that nor its size decides whether a name exists.
  const jobScope = await jobScopeOf({ id: jobId(0), taskCount: 1 }, scope, peer);
  // A no may be taken back while the job runs.
  const remembered = (await peer.answers.pathsOf(scope.root)).filter(({ travels }) => travels);
  const consent = await JobConsent.of(jobScope, machine, { ...attentiveUser, remembered });
  const { places } = consent;
  const folder = await realFolder(scope.exclude.base);
  const always = [scope.exclude.base, folder, machine.home, await realFolder(machine.home)];
  const tops = topsOf([...always, ...spellings].filter(isBelowRoot), dirname, toViewPath);
  const listed = new Set([...always.filter(isBelowRoot), ...tops]);
  const typed = await Promise.all(
    listed.values().map(async (spelling) => ({
      spelling,
      path: toViewPath(await resolveExisting(spelling).catch(() => spelling)),
    })),
  );
  return {
    folder: toViewPath(folder),
    home: places.home,
    typed,
    reached: reachedIn(places, toViewPath(scope.root)),
    fonts: places.fonts,
    hidden: hashPaths([
      ...(await hiddenEntriesOf(consent, scope.hasOwnDependencies === true)),
      ...(await temporaryFoldersOf(consent)),
    ]),
    ...(scope.isCurrent !== true && {
      names: await hashNames(consent),
      unsent: project && (await unsentBeside(project, toViewPath(folder), consent, scope)),
    }),
  };
}

async function unsentBeside(
  entries: readonly SelectedEntry[],
  top: string,
  consent: JobConsent,
  { hasOwnDependencies }: ViewPlan['scope'],
): Promise<ViewDetails['unsent']> {
  const inView = (path: string): string => childOf(top, composed(path));
  const parents = parentsOf(entries.map(({ type, path }) => (type === 'folder' ? `${path}/` : path)));
  const folders = [...parents].map(inView);
  const paths = new Set([...folders, ...entries.map(({ path }) => inView(path))]);
  const worker = { isSubmitter: false, sharesDependencies: hasOwnDependencies !== true };
  return (await findUnsentEntries(consent, { paths, folders: [top, ...folders] }, worker)) ?? undefined;
}

const isBelowRoot = (path: string): boolean => path !== dirname(path);

function reachedIn(places: Places, root: string): string[] {
  const isIn = (folder: string, path: string): boolean => lineageOf(path).includes(folder);
  // A typed link may lead to an installed program, as `.venv/bin/python` does.
  const isUsers = (path: string): boolean => !isSystemsOwn(path) || isIn(root, path) || isIn(places.home, path);
  const reached = [...places.localPaths.map((local) => toViewPath(local)), ...places.fonts].filter(
    (path) => !isIn(path, places.home) && isUsers(path) && (isInSystemFolder(path) || places.isInPrivatePlace(path)),
  );
  return topsOf(reached, parentOf, (path) => path);
}

/** The paths that lie in none of the others. If they are too many, the deepest give way to their folders, but not to one at the top. */
function topsOf(
  paths: readonly string[],
  folderOf: (path: string) => string,
  inView: (path: string) => string,
): string[] {
  const all = new Set(paths.map((path) => inView(path)));
  const isTop = (path: string): boolean => !lineageOf(inView(path)).some((above, at) => at > 0 && all.has(above));
  const tops = [...new Set(paths)].filter(isTop);
  const depthOf = (path: string): number => lineageOf(inView(path)).length - 1;
  const deepest = tops.reduce((depth, path) => Math.max(depth, depthOf(path)), 0);
  if (tops.length <= listedMax || deepest <= 2) return tops;
  const shorter = tops.map((path) => (depthOf(path) === deepest ? folderOf(path) : path));
  return topsOf(shorter, folderOf, inView);
}
