/**
 * Refuses a command that names a path in the user's home folder, outside the folder that travels. Another machine has nothing
 * there, or somebody else's files.
 */
import { homedir } from 'node:os';
import { join, parse, sep } from 'node:path';
import { usageError } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { PlaceholderValues } from '../../../common/placeholders.ts';
import { pathKey } from '../../../files/ledger/runs.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { candidatePaths, homeVariable } from '../../../common/command-words/command-tokenizer.ts';
import { withoutPrinted, wordsOfTasks } from '../../../common/command-words/task-words.ts';
import { isWorkersCache } from '../guess/home-caches.ts';
import { valuesOfItem, type ResolvedJob } from '../plan/submission-plan.ts';
import { pathInRoots } from '../resolve/job-folder.ts';

/** Throws `bad-input`. */
export async function refuseHomePaths(job: ResolvedJob, items: readonly PlannedItem[], self: NodeId): Promise<void> {
  const { submission, requestedSpec, rules, selecting, template, messages } = job;
  const getsRealHome = submission.realHome === true || submission.each.type === 'machines' || requestedSpec.on === self;
  if (getsRealHome || !rules.mapsPaths) return;
  // Other members write the messages of a queue.
  const tasks = messages === null ? items.map(valuesOfItem) : [];
  const folders = { home: homedir(), roots: selecting.roots ?? [] };
  const path = await findHomePath(template.argv, tasks, folders);
  if (path !== null) throw usageError(msg('submit.pathInHome', { path }), msg('submit.pathInHomeHint'));
}

interface Folders {
  readonly home: string;
  /** The spellings of the folder that travels. */
  readonly roots: readonly string[];
}

/** The first such path, as it is written. */
export async function findHomePath(
  argv: readonly string[],
  tasks: readonly PlaceholderValues[],
  folders: Folders,
): Promise<string | null> {
  for (const words of wordsOfTasks(argv, tasks))
    // Programs are the worker's own.
    for (const text of withoutPrinted(words).flatMap((word) => (word.role === 'program' ? [] : candidatePaths(word))))
      if (mayBeInHome(text, folders) && !(await isCache(text, folders.home))) return text;
  return null;
}

function mayBeInHome(text: string, { home, roots }: Folders): boolean {
  // A shell would have expanded a lone tilde. No variable is replaced by the task's copy, even if it leads into the folder.
  if (homeVariable.test(text)) return text !== '~';
  const isInHome = pathKey(`${text.replaceAll('/', sep)}${sep}`).startsWith(pathKey(`${home}${sep}`));
  return isInHome && home !== parse(home).root && pathInRoots(roots, text) === null;
}

async function isCache(text: string, home: string): Promise<boolean> {
  const inHome = text.replace(homeVariable, '');
  return inHome !== text && isWorkersCache(join(home, inHome), home);
}
