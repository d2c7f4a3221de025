import { performance } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

/** Between looks at how busy the program is. */
const lookMs = 3_000;
/** Share of the time in which the event loop works, from which on the engine hurries. */
const busyShare = 0.1;

/**
 * Calls after which V8 compiles a function well (Maglev) and very well (Turbofan), which costs ten times as much. Its own
 * numbers are 400 and 3,000. An idle program would go on paying for Turbofan for hours, and gain nothing. What is compiled
 * meanwhile has to count its calls all the same, or it would never get there.
 */
const patient = ['--invocation-count-for-maglev=400', '--force-emit-interrupt-budget-checks', '--no-turbofan'];
const hasty = ['--invocation-count-for-maglev=100', '--invocation-count-for-turbofan=500', '--turbofan'];
/** Tasks run through much code, and through each part of it seldom: to compile all that very well costs them a tenth of their time. */
const measured = ['--invocation-count-for-maglev=100', '--invocation-count-for-turbofan=5000', '--turbofan'];

/**
 * The part of the time since the last call in which the event loop worked. By processor time: on a computer that is busy with
 * something else an idle loop waits for its turn, which Node's own measure counts as work.
 */
export function loopMeter(): () => number {
  let before = { at: performance.now(), used: process.threadCpuUsage() };
  return () => {
    const { user, system } = process.threadCpuUsage(before.used);
    const passedMs = performance.now() - before.at;
    before = { at: performance.now(), used: process.threadCpuUsage() };
    return (user + system) / 1_000 / passedMs;
  };
}

/**
 * Lets the engine compile what is called often sooner while there is work. A node is idle most of the day, and its functions
 * would reach the usual numbers of calls only when the work is done; but to compile early what hardly runs costs an idle
 * machine more than it gives. The numbers are looked up with every decision of the engine, so they may change while it runs.
 */
export function hurryEngineWhenBusy(
  hasTasks: () => boolean,
  setFlag: (flag: string) => void = setFlagsFromString,
  busy = loopMeter(),
): void {
  let set: readonly string[] = [];
  setInterval(() => {
    const flags = busy() < busyShare ? patient : hasTasks() ? measured : hasty;
    if (flags === set) return;
    set = flags;
    for (const flag of flags) setFlag(flag);
  }, lookMs).unref();
}
