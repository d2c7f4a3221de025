import { createHash } from 'node:crypto';
import type { SavedChoice, SavedOffer } from '../../../shared/contract/peers.ts';
import { savedIn, type AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import { allowedCharsMax, allowedCommandsMax, type AllowedCommand } from '../../../shared/domain/allowed-commands.ts';
import { fail, FailureError } from '../../../shared/domain/failure.ts';
import { shellWords } from '../../../shared/domain/shell-words.ts';
import { startsOthers } from '../../../shared/domain/starter-programs.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { savedJobs } from '../job-files/saved-jobs.ts';
import type { Replica } from '../log/replica.ts';
import { commandsOf } from './saved-commands.ts';

/** A saved job that an owner allows as it is now. */
export interface AllowedAnew {
  readonly name: string;
  /** Stands for the commands that the owner has read. */
  readonly mark?: string | undefined;
}

export interface SavedChoicesDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/**
 * The commands of the saved jobs among these choices. Those that were chosen before stay as they were then, whatever has been saved
 * since, unless they are allowed anew. Throws a FailureError.
 */
export async function commandsAsked(
  peer: SavedChoicesDependencies,
  before: AcceptLimits,
  only: readonly string[],
  anew: readonly AllowedAnew[],
): Promise<readonly AllowedCommand[]> {
  const names = [...new Set(only.flatMap((choice) => savedIn(choice) ?? []))];
  const chosen = before.only.flatMap((choice) => savedIn(choice) ?? []);
  const odd = anew.find(({ name }) => !names.includes(name));
  if (odd !== undefined) refuse('bad-input', `“${odd.name}” is not chosen.`, 'Choose it as well: --only saved:NAME');
  const texts = new Map((await savedJobs(peer)).map(({ name, text }) => [name, text]));
  const commands: AllowedCommand[] = [];
  for (const name of names) {
    const wish = anew.find((each) => each.name === name);
    if (wish === undefined && chosen.includes(name)) {
      commands.push(...heldOf(before, name));
      continue;
    }
    const text = texts.get(name);
    if (text === undefined) refuse('not-found', `Nobody has saved a job as ${name}.`, 'See: skein saved');
    const now = await commandsOf(name, text);
    if (wish?.mark !== undefined && wish.mark !== markOf(now))
      refuse('precondition-failed', `Somebody has just saved another job as ${name}.`, 'Look at its command again.');
    commands.push(...now);
  }
  if (commands.length <= allowedCommandsMax && JSON.stringify(commands).length <= allowedCharsMax) return commands;
  refuse(
    'limit-reached',
    'The saved jobs have too many commands, or too long ones.',
    'Choose fewer, or their programs.',
  );
}

/** What an owner has allowed, and whether the saved jobs are still the same. */
export async function savedChoices(
  peer: SavedChoicesDependencies | null,
  limits: AcceptLimits,
): Promise<SavedChoice[]> {
  const names = limits.only.flatMap((choice) => savedIn(choice) ?? []);
  if (names.length === 0) return [];
  // Without a swarm nobody saves anything.
  const texts = new Map((peer === null ? [] : await savedJobs(peer)).map(({ name, text }) => [name, text]));
  return Promise.all(
    names.map(async (name) => {
      const held = heldOf(limits, name);
      const text = texts.get(name);
      const state = text === undefined ? 'gone' : (await isStill(held, name, text)) ? 'same' : 'changed';
      return { name, commands: held.map(shown), state };
    }),
  );
}

/** What there is to choose from. */
export async function savedOffers(peer: SavedChoicesDependencies): Promise<SavedOffer[]> {
  return Promise.all(
    (await savedJobs(peer)).map(async ({ name, text, about }) => {
      try {
        const commands = await commandsOf(name, text);
        return { name, about, commands: commands.map(shown), mark: markOf(commands), refusal: null };
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        return { name, about, commands: [], mark: '', refusal: error.failure.message };
      }
    }),
  );
}

const heldOf = ({ saved = [] }: AcceptLimits, name: string): readonly AllowedCommand[] =>
  saved.filter((command) => command.name === name);

/** A text that cannot be allowed any more is another one. */
const isStill = (held: readonly AllowedCommand[], name: string, text: string): Promise<boolean> =>
  commandsOf(name, text).then(
    (now) => markOf(now) === markOf(held),
    () => false,
  );

const markOf = (commands: readonly AllowedCommand[]): string =>
  createHash('sha256')
    .update(JSON.stringify(commands.map(({ argv, numbers, words, input }) => [argv, numbers, words, input])))
    .digest('hex');

const shown = ({ argv, numbers, words }: AllowedCommand): SavedChoice['commands'][number] => ({
  command: shellWords(argv),
  numbers: [...numbers],
  words: [...words],
  starter: startsOthers(argv[0] ?? '') ? (argv[0] ?? '') : null,
});

function refuse(...[code, message, hint]: Parameters<typeof fail>): never {
  throw new FailureError(fail(code, message, hint).failure);
}
