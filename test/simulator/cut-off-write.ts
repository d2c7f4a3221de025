import { kvKey } from '../../shared/domain/ids.ts';
import { proposeTimeoutMs } from '../../src-main/runtime/request-tracker.ts';
import type { World } from './world.ts';

/** Enough for a machine to give up its coordinator, or to find it again. */
const noticeMs = 10_000;

/**
 * A machine writes as it is cut off and again once it has noticed, and returns after both writes have timed out. Random
 * faults rarely last that long, so they hardly ever make a node withdraw a request. The request checker judges the outcome.
 */
export function writeWhileCutOff(world: World): void {
  const wait = (forMs: number): void => world.runUntil(world.queue.now + forMs);
  const writer = world.nodes.find(
    ({ id, up, clock, machine }) => up && !clock.asleep && machine?.coordinator?.node !== id,
  );
  if (writer === undefined) return;
  const others = world.nodes.filter((node) => node !== writer).map(({ id }) => id);
  const write = (value: string): void => {
    const thenOperations = [{ type: 'put', key: kvKey('cut-off'), value, session: null }] as const;
    writer.client?.submit({ type: 'kv-transacted', by: writer.id, compares: [], thenOperations, elseOperations: [] });
  };
  world.network.partition(others, [writer.id], true);
  write('arrives, but gets no answer');
  wait(1_000);
  world.network.partition([writer.id], others, false);
  wait(noticeMs);
  write('is never sent');
  wait(proposeTimeoutMs + 1_000);
  world.network.heal();
  wait(noticeMs);
}
