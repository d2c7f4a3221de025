/** Restarts machines one at a time, for the command line and the window. */
import { failureError, makeFailure, type Failure } from '../domain/failure.ts';
import { isSameText, sentences, type Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';
import { failureOf, type SkeinClient } from './client.ts';
import { dependentPrograms } from './dependent-programs.ts';
import { programWaitMsMax, tasksLeft, waitWhile, type MachineRef, type Waiting } from './drain-machine.ts';
import { managedClient } from './managed-client.ts';
import type { Peer } from './peers.ts';
import { RestartPause, restartPauseMinutes } from './restart-pause.ts';

/** Stopping waits for tasks to save their state. */
const returnMsMax = 180_000;
/** Limits the wait for other machines, since one of them may have gone to sleep during the restart. */
const reconnectMsMax = 10_000;
const pollMs = 250;

type Machine = MachineRef & { readonly self: boolean };

export interface RestartOptions extends Omit<Waiting, 'onProgress'> {
  /** The client of the local node. It is asked for at each step, because that node may restart too. */
  readonly connect: () => Promise<SkeinClient>;
  /** Loads the version that is installed on each machine. */
  readonly installed: boolean;
  /** Waits for each machine's tasks and dependent programs instead of interrupting them. */
  readonly drain: boolean;
  readonly onProgress: (machine: Machine, text: Text) => void;
  /** Names the programs that a restart without `drain` is about to interrupt. */
  readonly onWarning?: (text: Text) => void;
  /** Reports when the local node is about to restart, and when it is no longer waited for. */
  readonly onOwnRestart?: (isUnderWay: boolean) => void;
}

interface Restarted {
  readonly text: Text;
  readonly version: string;
  /** Whether it has kept running a version that is no longer the installed one. */
  readonly isReplaced: boolean;
}

export type RestartOutcome = { readonly machine: Machine } & (Restarted | { readonly failure: Failure });

/**
 * Yields an outcome for each machine, with the caller's own last. One that cannot be restarted is left running and the series
 * continues; it stops if one does not return. After an abort, the current machine is still resumed.
 */
export async function* restartMachines(
  machines: readonly Machine[],
  options: RestartOptions,
): AsyncGenerator<RestartOutcome> {
  let stop: Failure | null = null;
  for (const machine of machines.toSorted((a, b) => Number(a.self) - Number(b.self))) {
    if (options.signal.aborted) stop ??= makeFailure('cancelled', msg('restart.notStarted'));
    if (stop !== null) {
      yield { machine, failure: stop };
      continue;
    }
    const restart = new MachineRestart(machine, options, machines.length > 1);
    yield await restart.run();
    if (restart.isMissing) stop = makeFailure('cancelled', msg('restart.seriesStopped', { name: machine.name }));
  }
}

/** A pause that is about to end, such as that of a killed series, needs nobody to resume the machine. */
function describePause(until: number | null): Text {
  const minutes = restartPauseMinutes;
  const endsSoon = until !== null && until - Date.now() <= minutes * 60_000;
  return endsSoon ? msg('restart.staysPausedBriefly', { minutes }) : msg('restart.staysPaused');
}

class MachineRestart {
  /** The machine was told to restart, and has not returned as it should. */
  isMissing = false;
  readonly #machine: Machine;
  readonly #options: RestartOptions;
  readonly #pause = new RestartPause(() => this.#target());
  readonly #mustRejoin: boolean;
  #progress: Text = '';
  /** What matters only if the machine does not return. */
  readonly #remarks: Text[] = [];

  constructor(machine: Machine, options: RestartOptions, isOneOfSeveral: boolean) {
    this.#mustRejoin = isOneOfSeveral || options.drain || options.installed;
    this.#machine = machine;
    this.#options = options;
  }

  async run(): Promise<RestartOutcome> {
    const machine = this.#machine;
    try {
      const { version, isReplaced } = await this.#restart();
      const paused = this.#options.drain ? await this.#pause.release() : null;
      const text = sentences(
        isReplaced ? msg('restart.keptVersion', { version }) : msg('restart.done', { version }),
        paused === null ? '' : describePause(paused.until),
      );
      return { machine, text, version, isReplaced };
    } catch (error) {
      const failure = failureOf(error);
      if (this.#pause.isHeld) await this.#pause.release().catch(() => undefined);
      if (!this.#pause.isHeld) return { machine, failure };
      const hint = sentences(msg('restart.pauseEnds', { minutes: restartPauseMinutes }), failure.hint);
      return { machine, failure: { ...failure, hint } };
    } finally {
      if (machine.self) this.#options.onOwnRestart?.(false);
    }
  }

  async #restart(): Promise<Omit<Restarted, 'text'>> {
    const { installed, drain } = this.#options;
    const { name } = this.#machine;
    if (installed) this.#report(msg('restart.checking', { name }));
    const { host } = await this.#target();
    await host.process({ checkInstalled: installed });
    await (drain ? this.#drain() : this.#warn());
    const wasInSwarm = await this.#isInSwarm();
    const wereOnline = await this.#onlinePeers();
    const { startedAt } = await host.process();
    this.#report(msg('restart.restarting', { name }));
    if (this.#machine.self) this.#options.onOwnRestart?.(true);
    await host.restart({ installed }).catch((error: unknown) => {
      // Only the answer may have been lost.
      if (!['peer-unreachable', 'not-running', 'unknown-outcome'].includes(failureOf(error).code)) throw error;
      this.#remarks.push(failureOf(error).message);
    });
    this.isMissing = true;
    const after = await this.#waitForReturn(startedAt, wasInSwarm && this.#mustRejoin);
    if (installed && after.isReplaced)
      throw failureError('internal', msg('restart.notLoaded', { name, version: after.version }));
    this.isMissing = false;
    if (this.#machine.self && this.#mustRejoin) await this.#waitForConnections(wereOnline);
    return after;
  }

  async #drain(): Promise<void> {
    const { name } = this.#machine;
    const client = await this.#target();
    const whilePaused = (reason: () => Promise<Text | null>) => this.#waitWhile(() => this.#pause.hold().then(reason));
    const tasks = () => tasksLeft(client, this.#machine, { withJobs: true });
    await whilePaused(tasks);
    // What cannot be handed over is available again after the restart.
    const handover = client.swarm
      .handOver(undefined, { signal: this.#options.signal })
      .then(
        ({ neededFor }) => this.#remarks.push(...neededFor),
        (error: unknown) => this.#remarks.push(failureOf(error).message),
      )
      .then(() => null);
    await whilePaused(() =>
      Promise.race([handover, this.#options.sleep(pollMs).then(() => msg('restart.handingOver', { name }))]),
    );
    const deadline = Date.now() + programWaitMsMax;
    await whilePaused(async () => {
      const programs = await dependentPrograms(client, this.#machine);
      if (programs === null) return tasks();
      if (Date.now() < deadline) return msg('restart.waitsForPrograms', { programs });
      throw failureError('timed-out', msg('restart.stillInUse', { programs }));
    });
  }

  async #warn(): Promise<void> {
    // A node without a swarm, or a faulty one, must still restart.
    const programs = await dependentPrograms(await this.#target(), this.#machine).catch(() => null);
    // Throws if the series has been interrupted.
    await this.#waitWhile(async () => null);
    if (programs !== null) this.#options.onWarning?.(msg('restart.interrupts', { programs }));
  }

  async #waitForReturn(startedAt: number, mustRejoin: boolean): Promise<Omit<Restarted, 'text'>> {
    const { name } = this.#machine;
    let hasAnswered = false;
    for (const deadline = Date.now() + returnMsMax; Date.now() < deadline;) {
      await this.#options.sleep(pollMs);
      const now = await this.#target()
        .then(({ host }) => host.process())
        .catch(() => null);
      hasAnswered = now !== null && now.startedAt !== startedAt;
      if (now !== null && hasAnswered && (!mustRejoin || (await this.#isInSwarm()))) return now;
    }
    const message = hasAnswered ? msg('restart.notRejoined', { name }) : msg('restart.notBack', { name });
    throw failureError('timed-out', message, sentences(...this.#remarks));
  }

  /** The local node can be in the swarm before it reaches every member, and the caller's next command may need them. */
  async #waitForConnections(peers: readonly Peer[]): Promise<void> {
    const deadline = Date.now() + reconnectMsMax;
    while (Date.now() < deadline) {
      const online = new Set((await this.#onlinePeers()).map(({ id }) => id));
      if (peers.every(({ id }) => online.has(id))) return;
      await this.#options.sleep(pollMs);
    }
  }

  /** The members that the local node reaches; none while it does not answer. */
  async #onlinePeers(): Promise<readonly Peer[]> {
    const frame = await this.#options
      .connect()
      .then(({ peers }) => peers.list())
      .catch(() => null);
    return frame?.view.peers.filter(({ state }) => state === 'online') ?? [];
  }

  /** Whether the swarm has a coordinator and the machine has a session. */
  async #isInSwarm(): Promise<boolean> {
    const online = await this.#onlinePeers();
    return (
      online.some(({ coordinator }) => coordinator) &&
      online.some(({ id, slots }) => id === this.#machine.id && slots !== null)
    );
  }

  async #target(): Promise<SkeinClient> {
    const local = await this.#options.connect();
    return this.#machine.self ? local : managedClient(local, this.#machine.id);
  }

  #waitWhile(reason: () => Promise<Text | null>): Promise<void> {
    return waitWhile(reason, { ...this.#options, onProgress: (text) => this.#report(text) });
  }

  #report(text: Text): void {
    if (!isSameText(text, this.#progress)) this.#options.onProgress(this.#machine, text);
    this.#progress = text;
  }
}
