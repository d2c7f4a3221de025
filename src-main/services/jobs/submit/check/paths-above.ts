/**
 * Refuses a command that names something above the folder that travels, as in `../data`. A task finds nothing there,
 * and most commands carry on all the same.
 */
import { readdir } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import { usageError, type FailureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { pathKey } from '../../../files/ledger/runs.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { relativeMentionsInCommand, type RelativeMention } from '../guess/relative-mentions.ts';
import { wordsOfTasks } from '../../../common/command-words/task-words.ts';
import { valuesOfItem, type ResolvedJob } from '../plan/submission-plan.ts';
import { pathInRoots } from '../resolve/job-folder.ts';

interface PathAbove {
  readonly path: string;
  /** The folder to which its `../` lead. */
  readonly folder: string;
}

/** `project` is the real path of the folder that could travel, if that is not decided yet. Throws `bad-input`. */
export async function refusePathsAbove(
  job: ResolvedJob,
  items: readonly PlannedItem[],
  project?: string,
): Promise<void> {
  if (!job.rules.mapsPaths) return;
  const root = await realFolder(job.folder.root);
  const cwd = join(root, job.folder.workdir);
  // Other members write the messages of a queue.
  const tasks = job.messages === null ? items.map(valuesOfItem) : [];
  for (const words of wordsOfTasks(job.template.argv, tasks)) {
    const found = await findPathAbove(relativeMentionsInCommand(words), cwd, project ?? root);
    if (found !== null) throw refusalOf(found);
  }
}

/** A path counts only if it leaves `root` from every folder in which the command may be by then. */
async function findPathAbove(
  mentions: Iterable<RelativeMention>,
  cwd: string,
  root: string,
): Promise<PathAbove | null> {
  const bases = [cwd];
  for (const mention of mentions) {
    if (mention.type === 'cd') {
      if (mention.folder === null) return null;
      // A subshell may undo a `cd`, so the earlier folders stay possible.
      bases.push(resolve(bases.at(-1) ?? root, mention.folder));
      continue;
    }
    const text = mention.path.replaceAll('\\ ', ' ').replace(/\\+/g, '/');
    const [ups = ''] = /^(\.\.?\/)+/.exec(text) ?? [];
    const folders = bases.map((base) => resolve(base, ups));
    if (folders.some((folder) => pathInRoots([root], folder) !== null)) continue;
    for (const folder of new Set(folders)) {
      const path = await existingPath(folder, text.slice(ups.length));
      if (path !== null) return { path: ups + path, folder };
    }
  }
  return null;
}

/** The path with which `rest` starts, if its first name is in `folder`. A worker notices a new file there by itself. */
async function existingPath(folder: string, rest: string): Promise<string | null> {
  const names = await readdir(toFsPath(folder)).catch(() => []);
  // Only the listing tells where a name with spaces ends.
  const name = names.find((each) => startsWithPath(rest, each)) ?? '';
  const path = name + rest.slice(name.length).replace(/[\s"'`;&|<>(),:].*/, '');
  const [first = ''] = path.split('/', 1);
  return name !== '' || (/[*?]/.test(first) && names.some(compileGlobMatcher(first))) ? path : null;
}

function startsWithPath(text: string, path: string): boolean {
  const keyOf = (each: string): string => pathKey(each.replaceAll('/', sep));
  return keyOf(text.slice(0, path.length)) === keyOf(path) && !/^[\p{L}\p{N}_.-]/u.test(text.slice(path.length));
}

const refusalOf = ({ path, folder }: PathAbove): FailureError =>
  usageError(msg('submit.pathAbove', { path }), msg('submit.pathAboveHint', { folder: readableName(folder) }));
