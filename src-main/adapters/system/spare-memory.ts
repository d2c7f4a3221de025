import { createRequire } from 'node:module';
import { loopMeter } from './engine-haste.ts';

const lookMs = 30_000;
/** A program that works for a larger share of the time wants its memory again soon. */
const calmShare = 0.1;
const megabyte = 1_024 * 1_024;

/** Both give memory back to the system that the program has freed. */
interface Keepers {
  /** The C library of Linux. Null where nobody can tell it to. */
  readonly library: (() => void) | null;
  /** The engine, which keeps whole pages of its heap until it is told that memory is short. */
  readonly engine: () => Promise<void>;
}

/** What a keeper has taken since the last time must be worth the work: a few milliseconds for the library, a hundred for the engine. */
const worthBytes = { library: 4 * megabyte, engine: 24 * megabyte };
/** The same for the engine where work has just ended: most of that is garbage. What an idle program takes anew, it needs. */
const worthAfterWorkBytes = 12 * megabyte;

/** What the library that calls functions of C offers of itself. */
interface Native {
  load(path: null): { func(prototype: string): (keptBytes: number) => number };
}

/** Null where it does not work: on other systems, with other C libraries, and where npm left out the library that calls it. */
function trimmer(): (() => void) | null {
  if (process.platform !== 'linux') return null;
  try {
    const native = createRequire(import.meta.url)(`@koromix/koffi-linux-${process.arch}`) as Native;
    const trim = native.load(null).func('int malloc_trim(size_t kept)');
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

/** Gives memory back that is kept in case it is wanted again: where many machines have connected, a quarter of what an idle node holds. */
export function giveBackMemoryWhenCalm(
  { library, engine }: Keepers = { library: trimmer(), engine: collectAll },
  busy = loopMeter(),
  held: () => number = process.memoryUsage.rss,
): void {
  const before = { library: 0, engine: 0 };
  let worked = true;
  const look = async (): Promise<void> => {
    const hasWorked = worked;
    worked = busy() > calmShare;
    if (worked || held() < before.library + worthBytes.library) return;
    const isWhole = held() >= before.engine + (hasWorked ? worthAfterWorkBytes : worthBytes.engine);
    if (isWhole) await engine();
    library?.();
    before.library = held();
    if (isWhole) before.engine = held();
  };
  setInterval(() => void look(), lookMs).unref();
}
