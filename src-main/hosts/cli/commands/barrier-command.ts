import { randomUUID } from 'node:crypto';
import type { Command } from 'commander';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { startGroup } from '../process-group.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { setLongTimeout } from '../../../../shared/domain/long-timer.ts';

interface BarrierFlags {
  readonly parties: string;
  readonly timeout?: string;
}

const nameCharsMax = 200;

/**
 * Adds `skein lock barrier`, a barrier on the key-value store: no party proceeds until all have arrived, and none
 * leaves until all are done.
 */
export function addBarrierCommand(lock: Command, run: ActionFactory): void {
  lock
    .command('barrier')
    .argument('<name>', 'barrier name')
    .description('wait until --parties participants arrive; with a command, run it and wait until all have finished')
    .usage('NAME --parties N [-- COMMAND…]')
    .requiredOption('--parties <n>', 'number of participants; all must use the same number')
    .action(
      run((context, flags: BarrierFlags, name: string) =>
        runBarrier(context, { ...flags, ...lock.opts<Pick<BarrierFlags, 'timeout'>>() }, name),
      ),
    );
}

async function runBarrier(context: CliContext, flags: BarrierFlags, name: string): Promise<number> {
  const parties = parseIntegerOption('--parties', flags.parties, 1, 1_000) ?? 1;
  if (name.length > nameCharsMax) throw usage('the name is too long', `Use at most ${nameCharsMax} characters.`);
  const timeoutMs = flags.timeout === undefined ? null : parseDuration(flags.timeout, '--timeout');
  const stop = new AbortController();
  const unhook = context.world.onInterrupt(() => stop.abort());
  const cancelTimeout = timeoutMs === null ? null : setLongTimeout(() => stop.abort('timed-out'), timeoutMs);
  const barrier = new Barrier(context, name, stop.signal);
  try {
    await barrier.enter(parties);
    const code = context.command === null ? exitCodes.done : await runCommand(context, context.command);
    await barrier.leave();
    return code;
  } catch (error) {
    await barrier.withdraw();
    if (stop.signal.reason === 'timed-out') throw new FailureError(timeoutFailure(name, parties));
    if (stop.signal.aborted) return exitCodes.interrupted;
    throw error;
  } finally {
    cancelTimeout?.();
    unhook();
    stop.abort();
  }
}

async function runCommand(context: CliContext, argv: readonly string[]): Promise<number> {
  const group = startGroup({ argv, cwd: context.world.cwd, env: context.world.env });
  const unhook = context.world.onInterrupt(() => group.interrupt());
  const { code, problem } = await group.exit;
  unhook();
  if (problem !== '') context.note(`skein: ${problem}`);
  return code;
}

/**
 * ZooKeeper's double barrier (see its recipes page): one key per party that has arrived, and one that marks the barrier
 * as open.
 */
class Barrier {
  readonly #context: CliContext;
  readonly #signal: AbortSignal;
  readonly #prefix: string;
  readonly #ownKey: string;
  readonly #openKey: string;
  #hasEntered = false;
  /** The revision at which the barrier opened, which uniquely identifies this round. */
  #round: number | null = null;

  constructor(context: CliContext, name: string, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
    this.#prefix = `barrier/${name}/in/`;
    this.#ownKey = `${this.#prefix}${randomUUID()}`;
    this.#openKey = `barrier/${name}/open`;
  }

  async enter(parties: number): Promise<void> {
    const { client } = await this.#context.node();
    await this.#waitUntil(async () => {
      // This fails while parties of the previous round are still leaving; the next round starts after them.
      const done = await client.kv.transact({
        compares: [{ type: 'version', key: this.#openKey, version: 0 }],
        thenOperations: [{ type: 'put', key: this.#ownKey, value: '', withSession: true }],
      });
      this.#hasEntered = done.succeeded;
      return done.succeeded;
    });
    await this.#waitUntil(async () => {
      const { total } = await client.kv.range({ prefix: this.#prefix, limit: 1, keysOnly: true });
      if (total >= parties) {
        await client.kv.transact({
          compares: [{ type: 'version', key: this.#openKey, version: 0 }],
          thenOperations: [{ type: 'put', key: this.#openKey, value: String(parties) }],
        });
      }
      this.#round = await this.#openRevision();
      if (this.#round === null) this.#context.note(`${total} of ${parties} have arrived.`);
      return this.#round !== null;
    });
  }

  async leave(): Promise<void> {
    const { client } = await this.#context.node();
    await client.kv.delete({ key: this.#ownKey });
    this.#hasEntered = false;
    await this.#waitUntil(async () => {
      // If the barrier has closed, the other parties may already have started another round.
      if ((await this.#openRevision()) !== this.#round) return true;
      const { total } = await client.kv.range({ prefix: this.#prefix, limit: 1, keysOnly: true });
      if (total > 0 || this.#round === null) return false;
      await client.kv.transact({
        compares: [{ type: 'revision', key: this.#openKey, revision: this.#round }],
        thenOperations: [{ type: 'delete', key: this.#openKey }],
      });
      return true;
    });
  }

  /** Removes this party's key so that the others do not wait for a party that gave up. */
  async withdraw(): Promise<void> {
    if (!this.#hasEntered) return;
    const { client } = await this.#context.node();
    await client.kv.delete({ key: this.#ownKey }).catch((error: unknown) => {
      this.#context.note(
        `skein: ${english(this.#context.failureOf(error).message)}; this participant leaves the barrier when the node stops`,
      );
    });
  }

  async #openRevision(): Promise<number | null> {
    const { client } = await this.#context.node();
    return (await client.kv.get({ key: this.#openKey })).entry?.revision ?? null;
  }

  /** Checks `condition` now and after every change to the barrier's keys, until it holds. */
  async #waitUntil(condition: () => Promise<boolean>): Promise<void> {
    const { client } = await this.#context.node();
    const prefix = this.#prefix.slice(0, -'in/'.length);
    for await (const _frame of await client.kv.watch({ prefix }, { signal: this.#signal })) {
      if (await condition()) return;
    }
    throw new FailureError({ code: 'cancelled', message: 'Stopped waiting at the barrier.' });
  }
}

const timeoutFailure = (name: string, parties: number) => ({
  code: 'timed-out' as const,
  message: `Timed out waiting for ${parties} participants at the barrier ${name}.`,
  hint: `See who has arrived: skein kv range barrier/${name}/`,
});
