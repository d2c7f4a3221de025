import { createHash } from 'node:crypto';
import type { AllowedSavedJob, SavedJobOption } from '../../../shared/contract/peers.ts';
import { parseSavedJobEntry, type AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import { allowedCharsMax, allowedCommandsMax, type AllowedCommand } from '../../../shared/domain/allowed-commands.ts';
import { FailureError, failureError, usageError } from '../../../shared/domain/failure.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { listSavedJobs } from '../job-files/saved-jobs.ts';
import type { Replica } from '../replica/replica.ts';
import { deriveSavedJobCommands } from './saved-job-commands.ts';

/** A saved job that the owner approves in its current form. */
export interface SavedJobReapproval {
  readonly name: string;
  /** Hash of the commands that the owner reviewed. */
  readonly mark?: string | undefined;
}

export interface SavedChoicesDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/**
 * Returns the commands of the saved jobs in the allow list `only`. Jobs that were already allowed keep the commands
 * approved then, whatever has been saved since, unless they are in `anew`. Throws a FailureError.
 */
export async function resolveAllowedCommands(
  peer: SavedChoicesDependencies,
  before: AcceptLimits,
  only: readonly string[],
  anew: readonly SavedJobReapproval[],
): Promise<readonly AllowedCommand[]> {
  const names = [...new Set(only.flatMap((choice) => parseSavedJobEntry(choice) ?? []))];
  const chosen = before.only.flatMap((choice) => parseSavedJobEntry(choice) ?? []);
  const unchosen = anew.find(({ name }) => !names.includes(name));
  if (unchosen !== undefined)
    throw usageError(msg('swarm.savedJobNotAllowed', { name: unchosen.name }), msg('swarm.allowSavedJob'));
  const texts = new Map((await listSavedJobs(peer)).map(({ name, text }) => [name, text]));
  const commands: AllowedCommand[] = [];
  for (const name of names) {
    const reapproval = anew.find((each) => each.name === name);
    if (reapproval === undefined && chosen.includes(name)) {
      commands.push(...approvedCommands(before, name));
      continue;
    }
    const text = texts.get(name);
    if (text === undefined)
      throw failureError('not-found', msg('jobFile.noSuchSavedJob', { name }), msg('jobFile.listSavedJobs'));
    const now = await deriveSavedJobCommands(name, text);
    if (reapproval?.mark !== undefined && reapproval.mark !== hashCommands(now))
      throw failureError('precondition-failed', msg('swarm.savedJobReplaced', { name }), msg('swarm.reviewCommand'));
    commands.push(...now);
  }
  if (commands.length <= allowedCommandsMax && JSON.stringify(commands).length <= allowedCharsMax) return commands;
  throw failureError('limit-reached', msg('swarm.savedJobsTooLarge'), msg('swarm.chooseFewerSavedJobs'));
}

/** Lists the saved jobs that the owner has allowed, and whether each has changed since. */
export async function listAllowedSavedJobs(
  peer: SavedChoicesDependencies | null,
  limits: AcceptLimits,
): Promise<AllowedSavedJob[]> {
  const names = limits.only.flatMap((choice) => parseSavedJobEntry(choice) ?? []);
  if (names.length === 0) return [];
  // Outside a swarm there are no saved jobs.
  const texts = new Map((peer === null ? [] : await listSavedJobs(peer)).map(({ name, text }) => [name, text]));
  return Promise.all(
    names.map(async (name) => {
      const approved = approvedCommands(limits, name);
      const text = texts.get(name);
      const state = text === undefined ? 'gone' : (await isUnchanged(approved, name, text)) ? 'same' : 'changed';
      return { name, commands: approved.map(commandView), state };
    }),
  );
}

/** Lists all saved jobs, each with its commands or the reason why it cannot be allowed. */
export async function listAllowableSavedJobs(peer: SavedChoicesDependencies): Promise<Unrendered<SavedJobOption>[]> {
  return Promise.all(
    (await listSavedJobs(peer)).map(async ({ name, text, about }) => {
      try {
        const commands = await deriveSavedJobCommands(name, text);
        return { name, about, commands: commands.map(commandView), mark: hashCommands(commands), refusal: null };
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        return { name, about, commands: [], mark: '', refusal: error.failure.message };
      }
    }),
  );
}

const approvedCommands = ({ saved = [] }: AcceptLimits, name: string): readonly AllowedCommand[] =>
  saved.filter((command) => command.name === name);

/** A job file that can no longer be allowed counts as changed. */
const isUnchanged = (approved: readonly AllowedCommand[], name: string, text: string): Promise<boolean> =>
  deriveSavedJobCommands(name, text).then(
    (now) => hashCommands(now) === hashCommands(approved),
    () => false,
  );

const hashCommands = (commands: readonly AllowedCommand[]): string =>
  createHash('sha256')
    .update(JSON.stringify(commands.map(({ argv, numbers, words, input }) => [argv, numbers, words, input])))
    .digest('hex');

const commandView = ({ argv, numbers, words }: AllowedCommand): AllowedSavedJob['commands'][number] => ({
  command: quoteShellCommand(argv),
  numbers: [...numbers],
  words: [...words],
  starter: isCommandLauncher(argv[0] ?? '') ? (argv[0] ?? '') : null,
});
