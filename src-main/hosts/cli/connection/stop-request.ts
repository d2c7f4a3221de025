import { setTimeout as sleep } from 'node:timers/promises';
import { anySignal, unlessAborted } from '../../operations/cancellation.ts';
import { writeAndFlush, type CliContext } from '../cli-context.ts';
import { connectTimeoutMs } from './control-socket-path.ts';

const probeMs = 1_000;
/** Enough for an election, or for a worker that is slow to reach. */
const confirmationMs = 15_000;

/**
 * A command that has been told to stop asks its node to end its work, and waits for that. But a supervisor sends only one
 * signal, so it must not wait through an outage. This resolves once the node is stopped or silent, or has not confirmed
 * `request` in time, or nobody reads the output. It never resolves after `signal` has aborted.
 */
export function untilUnanswered(context: CliContext, request: Promise<unknown>, signal: AbortSignal): Promise<null> {
  return new Promise((resolve) => {
    const giveUp = (): void => void (signal.aborted || resolve(null));
    const overdue = setTimeout(giveUp, confirmationMs).unref();
    const confirmed = (): void => clearTimeout(overdue);
    request.then(confirmed, confirmed);
    untilStuck(context, signal).then(giveUp, giveUp);
  });
}

async function untilStuck(context: CliContext, signal: AbortSignal): Promise<void> {
  while ((await isAnswering(context, signal)) && (await isOutputRead(context, signal)))
    await sleep(probeMs, null, { signal, ref: false });
}

function isOutputRead({ world }: CliContext, stop: AbortSignal): Promise<boolean> {
  // An empty write completes once all earlier ones have.
  const flushed = writeAndFlush(world.stdout, '').then(() => true);
  return unlessAborted(flushed, anySignal(AbortSignal.timeout(connectTimeoutMs), stop)).catch(() => false);
}

async function isAnswering(context: CliContext, stop: AbortSignal): Promise<boolean> {
  const signal = anySignal(AbortSignal.timeout(connectTimeoutMs), stop);
  try {
    const { client } = await unlessAborted(context.node(), signal);
    await client.host.process(undefined, { signal });
    return true;
  } catch (error) {
    // A failure that the node has sent is an answer too.
    return !signal.aborted && context.failureOf(error).code !== 'not-running';
  }
}
