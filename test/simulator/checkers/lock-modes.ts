import type { LockName } from '../../../shared/domain/ids.ts';
import type { LockCommand, LockMode } from '../../../src-main/core/locks/commands.ts';
import type { Command } from '../../../src-main/core/state-machine/command.ts';
import type { StateEvent } from '../../../src-main/core/state-machine/events.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';
import { mixedLockPrefix } from './histories.ts';
import { LockModel, type LockTransition } from './lock-model.ts';

interface Holder {
  readonly who: string;
  readonly token: number;
  mode: LockMode;
}

/**
 * Checks L1, L2 and L5 for all lock modes: each entry has the same effect as in a reference model, a writer is the only
 * holder, a semaphore has no more holders than permits, tokens never decrease, and no lock delay ends early. A release
 * has no delay: the model grants in the same entry.
 */
export class LockModeChecker implements Checker {
  readonly name = 'lock-kinds';
  readonly #fail: ReportViolation;
  readonly #drift: number;
  readonly #model = new LockModel();
  readonly #seen = new Set<string>();
  readonly #holders = new Map<LockName, Holder[]>();
  readonly #highest = new Map<LockName, number>();
  readonly #delays = new Map<string, { readonly from: number; readonly delayMs: number }>();

  constructor(fail: ReportViolation, drift: number) {
    this.#fail = fail;
    this.#drift = drift;
  }

  onAgreed({ slot, request, result, events }: AgreedEntry, now: number): void {
    const expected: LockTransition[] = [];
    if (request !== null && !this.#isRepeat(request)) {
      const { command } = request;
      const isRefused = result.type === 'refused';
      // Refusals because of a machine's role are left to the permission checker.
      const isBarred = isRefused && result.failure.code === 'not-authorised';
      if (isMixedLockCommand(command) && !isBarred) expected.push(...this.#command(slot, command, isRefused));
      for (const event of events) {
        if (event.type === 'session-ended')
          expected.push(...this.#model.endSession(slot, event.session, command.type !== 'session-closed'));
      }
    }
    const done = events.flatMap(transitionsOf).sort();
    if (done.join() !== expected.sort().join())
      this.#fail('locks as modelled', `slot ${slot} does ${done.join()}, not ${expected.join()}`);
    for (const event of events) this.#follow(slot, event, now);
  }

  #isRepeat({ client, sequence }: { readonly client: string; readonly sequence: number }): boolean {
    const name = `${client}/${sequence}`;
    if (sequence > 0 && this.#seen.has(name)) return true;
    this.#seen.add(name);
    return false;
  }

  /** A command refused because its session has ended changes nothing, whatever the model would do. */
  #command(slot: number, command: LockCommand, isRefused: boolean): LockTransition[] {
    if (isRefused && 'session' in command && !this.#mayAct(command)) return [];
    const transitions = this.#model.apply(slot, command);
    if ((transitions === null) !== isRefused)
      this.#fail('locks as modelled', `slot ${slot}: ${JSON.stringify(command)} is ${isRefused ? '' : 'not '}refused`);
    return transitions ?? [];
  }

  readonly #open = new Set<string>();
  #mayAct(command: { readonly session: string }): boolean {
    return this.#open.has(command.session);
  }

  #follow(slot: number, event: StateEvent, now: number): void {
    if (event.type === 'session-opened') this.#open.add(event.session);
    if (event.type === 'session-ended') this.#open.delete(event.session);
    if (event.type === 'lock-ended' && event.delayMs > 0) this.#recordDelay(slot, event, now);
    if (event.type === 'lock-delay-ended') this.#endDelay(event, now);
    if (!('name' in event) || !event.name.startsWith(mixedLockPrefix)) return;
    const holders = this.#holders.get(event.name) ?? [];
    this.#holders.set(event.name, holders);
    if (event.type === 'lock-granted') this.#enter(event, holders);
    else if (event.type === 'lock-ended')
      this.#holders.set(
        event.name,
        holders.filter((each) => each.who !== `${event.session}/${event.owner}`),
      );
    else if (event.type === 'lock-downgraded')
      for (const each of holders) if (each.who === `${event.session}/${event.owner}`) each.mode = { type: 'shared' };
  }

  #enter(event: Extract<StateEvent, { type: 'lock-granted' }>, holders: Holder[]): void {
    const { mode, name, token } = event;
    const isWrong =
      mode.type === 'exclusive'
        ? holders.length > 0
        : mode.type === 'shared'
          ? holders.some((each) => each.mode.type !== 'shared')
          : holders.length >= mode.permits;
    if (isWrong) this.#fail('lock exclusion', `${name} (${mode.type}) is granted beside ${JSON.stringify(holders)}`);
    const highest = this.#highest.get(name) ?? 0;
    if (token < highest || (token === highest && holders.every((each) => each.token !== token)))
      this.#fail('token growth', `${name} is granted with ${token} after ${highest}`);
    this.#highest.set(name, token);
    holders.push({ who: `${event.session}/${event.owner}`, token, mode });
  }

  #recordDelay(slot: number, event: Extract<StateEvent, { type: 'lock-ended' }>, now: number): void {
    const key = `${event.name}@${slot}`;
    const known = this.#delays.get(key);
    this.#delays.set(key, { from: now, delayMs: Math.max(event.delayMs, known?.delayMs ?? 0) });
  }

  #endDelay(event: Extract<StateEvent, { type: 'lock-delay-ended' }>, now: number): void {
    const delay = this.#delays.get(`${event.name}@${event.since}`);
    if (delay === undefined) this.#fail('lock delay', `${event.name} has no delay since ${event.since}`);
    else if (now - delay.from < delay.delayMs * (1 - 2 * this.#drift) - 1)
      this.#fail(
        'lock delay',
        `${event.name} is free ${now - delay.from} ms after its loss, before ${delay.delayMs} ms`,
      );
  }
}

function isMixedLockCommand(command: Command): command is LockCommand {
  if (command.type === 'locks-requested') return true;
  if (command.type === 'locks-released') return true;
  return 'name' in command && command.type.startsWith('lock-') && command.name.startsWith(mixedLockPrefix);
}

function transitionsOf(event: StateEvent): LockTransition[] {
  if ((event.type !== 'lock-granted' && event.type !== 'lock-ended') || !event.name.startsWith(mixedLockPrefix))
    return [];
  const verb = event.type === 'lock-granted' ? 'grant' : 'end';
  return [`${verb} ${event.name} ${event.session}/${event.owner}@${event.token}`];
}
