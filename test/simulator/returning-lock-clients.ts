import { lockName, type LockName, type SessionId } from '../../shared/domain/ids.ts';
import type { Result } from '../../shared/domain/failure.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { NodeEvent } from '../../src-main/core/node/messages.ts';
import type { NodeMachine } from '../../src-main/core/node/node.ts';
import type { Command, CommandResult } from '../../src-main/core/state-machine/command.ts';
import type { Clock } from '../../src-main/ports/clock.ts';
import { LockClaims } from '../../src-main/runtime/lock-claims.ts';
import type { LockClaim } from '../../src-main/runtime/lock-wait-queue.ts';
import { mixedLockPrefix } from './checkers/histories.ts';
import type { LockUseChecker } from './checkers/lock-uses.ts';
import { chance, exponential, pick } from './random-streams.ts';

export interface ReturningLockClientsOptions {
  readonly random: Random;
  readonly clock: Clock;
  readonly machine: NodeMachine;
  readonly uses: LockUseChecker;
  /** Returns the current session, or null unless this machine believes it to be open. */
  readonly session: () => SessionId | null;
  /** Submits a command without a timeout. */
  readonly ask: (command: Command, answer: (result: Result<CommandResult>) => void) => void;
  readonly isLive: () => boolean;
  /** Whether the workload has stopped, after which no client returns. */
  readonly isQuiet: () => boolean;
}

const names = ['desk', 'door', 'left'].map((name) => lockName(`${mixedLockPrefix}${name}`));

interface LockRequest {
  readonly name: LockName;
  readonly label: string;
  readonly delayMs: number;
}

/** Simulates clients on one machine that repeatedly acquire and release the same lock. */
export class ReturningLockClients {
  readonly #options: ReturningLockClientsOptions;
  readonly #claims: LockClaims;
  #owner = 0;
  #waiting = 0;

  constructor(options: ReturningLockClientsOptions) {
    this.#options = options;
    this.#claims = new LockClaims({
      clock: options.clock,
      state: () => options.machine.state,
      session: options.session,
      ask: options.ask,
      unique: () => String(++this.#owner),
    });
  }

  onEvent(event: NodeEvent): void {
    this.#claims.onEvent(event);
  }

  /** The number of clients waiting for a lock or for a reply. */
  get waitingCount(): number {
    return this.#waiting;
  }

  onTrusted(): void {
    this.#claims.onTrusted();
  }

  /** Starts one to four concurrent clients, each of which acquires the lock a few times. */
  startClients(): void {
    const { random } = this.#options;
    if (chance(random, 0.05)) return this.#forceRelease();
    const name = pick(random, names);
    const label = pick(random, ['reads', 'writes']);
    const delayMs = pick(random, [0, 2_000, 5_000]);
    for (let clients = 1 + random.below(4); clients > 0; clients--)
      this.#acquire({ name, label, delayMs }, 1 + random.below(8));
  }

  #acquire(request: LockRequest, times: number): void {
    const { name, label, delayMs } = request;
    const { random, clock, uses, isLive, isQuiet } = this.#options;
    const holdsMs = exponential(random, chance(random, 0.1) ? 3_000 : 20);
    const again = (): void => {
      if (times > 1 && !isQuiet()) clock.setTimer(exponential(random, 10), () => this.#acquire(request, times - 1));
    };
    let isOver = false;
    const over = (): void => {
      if (!isOver) this.#waiting -= 1;
      isOver = true;
    };
    this.#waiting += 1;
    const claim = this.#claims.take(name, {
      label,
      delayMs,
      wait: chance(random, 0.9),
      waiting: () => undefined,
      refused: over,
      lost: over,
      granted: (token, granted) => {
        uses.recordStart({ name, session: granted.session, owner: granted.owner, token, delayMs, isLive });
        clock.setTimer(holdsMs, () => {
          this.#release(granted);
          again();
        });
        over();
      },
    });
    // Some clients give up waiting.
    if (claim === null) return over();
    if (!chance(random, 0.1)) return;
    clock.setTimer(exponential(random, 500), () => {
      if (!isOver) this.#claims.leave(claim);
      over();
    });
  }

  #release(claim: LockClaim): void {
    this.#options.uses.recordEnd(claim.name, claim.session, claim.owner);
    this.#claims.leave(claim);
  }

  #forceRelease(): void {
    const { random, machine, ask } = this.#options;
    const name = pick(random, names);
    const token = machine.state.locks.get(name)?.holders[0]?.token;
    if (token === undefined) return;
    ask(
      { type: 'lock-force-released', name, expectedToken: token, by: 'someone', reason: 'it looks stuck' },
      () => undefined,
    );
  }
}
