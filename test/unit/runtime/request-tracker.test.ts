import { describe, expect, it } from 'vitest';
import { sessionId, slot } from '../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../../src-main/core/node/messages.ts';
import type { Command, CommandResult, Request } from '../../../src-main/core/state-machine/command.ts';
import { RequestTracker } from '../../../src-main/runtime/request-tracker.ts';
import { HeldClock } from './fakes.ts';

const command: Command = { type: 'session-renewed', session: sessionId('a#i.1'), renewal: 1 };

function start(hasCoordinator = true) {
  const clock = new HeldClock();
  const sent: Request[] = [];
  const requests: RequestTracker = new RequestTracker({
    client: 'a#i.1',
    clock,
    submit: (request) => sent.push(request),
    withdraw({ sequence }, failure) {
      if (!hasCoordinator) requests.onEvent({ type: 'request-refused', sequence, failure });
    },
  });
  const apply = (request: Request | undefined, result: CommandResult = { type: 'done' }): void => {
    if (request === undefined) throw new Error('nothing was sent');
    const event: NodeEvent = { type: 'applied', slot: slot(1), request, result, events: [] };
    requests.onEvent(event);
  };
  return { clock, sent, requests, apply };
}

describe('requests of this machine', () => {
  it('are numbered from 1 and acknowledge the results received so far', () => {
    const { requests, sent, apply } = start();
    for (let turn = 0; turn < 3; turn++) void requests.propose(command);
    apply(sent[0]);
    apply(sent[2]);
    void requests.propose(command);
    expect(sent.map(({ sequence, answeredBelow }) => [sequence, answeredBelow])).toEqual([
      [1, 1],
      [2, 1],
      [3, 1],
      [4, 2],
    ]);
  });

  it('resolve with the result of applying them', async () => {
    const { requests, sent, apply } = start();
    const first = requests.propose(command);
    const second = requests.propose(command);
    apply(sent[1], { type: 'refused', failure: { code: 'precondition-failed', message: 'renewed already' } });
    apply(sent[0], { type: 'tasks-changed', count: 2 });
    expect(await first).toEqual({ ok: true, value: { type: 'tasks-changed', count: 2 } });
    expect(await second).toMatchObject({ ok: false, failure: { code: 'precondition-failed' } });
  });

  it('are not resolved by the result of another client', () => {
    const { requests, apply } = start();
    void requests.propose(command);
    apply({ client: 'a#i.0', sequence: 1, answeredBelow: 1, command });
    expect(requests.pendingCount).toBe(1);
  });

  it('have an unknown outcome after their timeout, and stay unacknowledged until they are applied', async () => {
    const { requests, sent, clock, apply } = start();
    const late = requests.propose(command, { timeoutMs: 1_000 });
    clock.pass(1_001);
    expect(await late).toMatchObject({ ok: false, failure: { code: 'unknown-outcome' } });
    void requests.propose(command);
    expect(sent[1]?.answeredBelow).toBe(1);
    apply(sent[0]);
    void requests.propose(command);
    expect(sent[2]?.answeredBelow).toBe(2);
  });

  it('fail with no-coordinator only if withdrawn, which the first one and a release never are', async () => {
    const { requests, clock } = start(false);
    const late = [true, true, false].map((isWithdrawable) =>
      requests.propose(command, { timeoutMs: 1_000, isWithdrawable }),
    );
    clock.pass(1_001);
    const codes = (await Promise.all(late)).map((result) => result.ok || result.failure.code);
    expect([codes, requests.pendingCount]).toEqual([['unknown-outcome', 'no-coordinator', 'unknown-outcome'], 2]);
  });

  it('keep the code of a cancellation when they are withdrawn', async () => {
    const { requests } = start(false);
    void requests.propose(command);
    const controller = new AbortController();
    const waiting = requests.propose(command, { signal: controller.signal, isWithdrawable: true });
    controller.abort();
    expect([await waiting, requests.pendingCount]).toMatchObject([{ failure: { code: 'cancelled' } }, 1]);
  });

  it('can be cancelled before and after they are sent', async () => {
    const { requests, sent } = start();
    const controller = new AbortController();
    const waiting = requests.propose(command, { signal: controller.signal });
    controller.abort();
    expect(await waiting).toMatchObject({ ok: false, failure: { code: 'cancelled' } });
    expect(await requests.propose(command, { signal: controller.signal })).toMatchObject({
      ok: false,
      failure: { code: 'cancelled' },
    });
    expect(sent.length).toBe(1);
  });

  it('fail immediately when out of bounds, without using a sequence number', async () => {
    const { requests, sent } = start();
    const wild: Command = { type: 'session-renewed', session: sessionId('x'.repeat(10_000)), renewal: 1 };
    const { signal } = new AbortController();
    expect(await requests.propose(wild, { signal })).toMatchObject({ ok: false, failure: { code: 'bad-input' } });
    void requests.propose(command);
    expect(sent.map(({ sequence }) => sequence)).toEqual([1]);
  });

  it('fail when the local node refuses them', async () => {
    const { requests } = start();
    const refused = requests.propose(command);
    requests.onEvent({ type: 'request-refused', sequence: 1, failure: { code: 'limit-reached', message: 'too many' } });
    expect(await refused).toMatchObject({ ok: false, failure: { code: 'limit-reached' } });
  });

  it('have an unknown outcome when the node halts, and later ones fail with its reason', async () => {
    const { requests } = start();
    const waiting = requests.propose(command);
    requests.end({ code: 'disk-failed', message: 'the disk is gone' });
    expect(await waiting).toMatchObject({ ok: false, failure: { code: 'unknown-outcome' } });
    expect(await requests.propose(command)).toMatchObject({ ok: false, failure: { code: 'disk-failed' } });
  });
});
