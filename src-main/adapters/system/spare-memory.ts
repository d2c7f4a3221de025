import { createRequire } from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { loopMeter } from './engine-haste.ts';

const lookMs = 30_000;
/** A program that works for a larger share of the time wants its memory again soon. */
const calmShare = 0.1;
const megabyte = 1_024 * 1_024;

interface Keepers {
  /** Has the C library of Linux give back what the program has freed. Null where nobody can tell it so. */
  readonly library: (() => void) | null;
  /** Has the engine give back the pages of its heap, which it keeps until it is told that memory is short. */
  readonly engine: () => Promise<void>;
}

/**
 * What a keeper has taken since the last time must be worth the work: a few milliseconds for the library, hundreds for the engine.
 * A coordinator of fifty machines needs 8 MB again at once, and 9 more until its engine collects by itself.
 */
const worthBytes = { library: 4 * megabyte, engine: 20 * megabyte };
/** The same for the engine where work has just ended: most of that is garbage. What an idle program takes anew, it needs. */
const worthAfterWorkBytes = 12 * megabyte;
/** An idle program that holds less is within its goal of 150 MB, and is spared that work. */
const idleBytesEnough = 145_000_000;
/** When the engine of an idle program collects by itself, it takes more for a while. To follow it would make the next time come sooner. */
const lastingLooks = 4;
/** What is freed shows in no figure, and the engine frees buffers some time after it has collected: the library is told this often anyway. */
const looksUntilTold = 4;

/** What the library that calls functions of C offers of itself. */
interface Native {
  load(path: null): { func(prototype: string): (...numbers: number[]) => number };
}

/** Null where it does not work: on other systems, with other C libraries, and where npm left out the library that calls it. */
function libraryOfLinux(): Keepers['library'] {
  if (process.platform !== 'linux') return null;
  try {
    const native = (createRequire(import.meta.url)(`@koromix/koffi-linux-${process.arch}`) as Native).load(null);
    const trim = native.func('int malloc_trim(size_t kept)');
    return () => void trim(0);
  } catch {
    return null;
  }
}

/** As a debugger asks for it: the function `gc` would need a flag. A program without an inspector keeps its memory. */
async function collectAll(): Promise<void> {
  try {
    const { Session } = await import('node:inspector/promises');
    const session = new Session();
    session.connect();
    await session.post('HeapProfiler.collectGarbage').finally(() => session.disconnect());
  } catch {
    // Nobody waits for it, and it is no reason to end.
  }
}

/**
 * Node cuts small buffers out of larger ones, and each that lives on, as the id or the address of a peer does, keeps all of that.
 * With its 64 KiB these are ten megabytes among fifty machines.
 */
export function keepBufferPoolsSmall(): void {
  Buffer.poolSize = 8 * 1_024;
}

/**
 * Where most of what one line of the program made has lasted, the engine takes all that it makes from then on for old. So after
 * one job, whose entries stay, each heartbeat would be garbage that only a collection of everything finds.
 */
export function keepNewObjectsYoung(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}

/** Gives memory back that is kept in case it is wanted again: where many machines have connected, a quarter of what an idle node holds. */
export function giveBackMemoryWhenCalm(
  { library, engine }: Keepers = { library: libraryOfLinux(), engine: collectAll },
  busy = loopMeter(),
  held: () => number = process.memoryUsage.rss,
): void {
  const before = { library: 0, engine: 0 };
  let worked = true;
  let largeLooks = 0;
  let untoldLooks = 0;
  const look = async (): Promise<void> => {
    const hasWorked = worked;
    worked = busy() > calmShare;
    largeLooks = held() >= Math.max(idleBytesEnough, before.engine + worthBytes.engine) ? largeLooks + 1 : 0;
    const isWhole = hasWorked ? held() >= before.engine + worthAfterWorkBytes : largeLooks >= lastingLooks;
    const isDue = ++untoldLooks >= looksUntilTold || held() >= before.library + worthBytes.library;
    if (worked || (!isWhole && !isDue)) return;
    if (isWhole) await engine();
    library?.();
    [before.library, untoldLooks] = [held(), 0];
    before.engine = isWhole ? held() : Math.min(before.engine, held());
    if (isWhole) largeLooks = 0;
  };
  setInterval(() => void look(), lookMs).unref();
}
