import { describe, expect, it } from 'vitest';
import { fail, ok, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { DiskMonitor } from '../../../../src-main/services/disk/disk-monitor.ts';
import type { DiskSpace, SpaceReserve } from '../../../../src-main/ports/space-reserve.ts';
import { HeldClock, silent } from '../../runtime/fakes.ts';

const mebibyte = 1_024 * 1_024;

class FakeReserve implements SpaceReserve {
  readonly folder = '/home/of/skein';
  readonly bytes = 64 * mebibyte;
  held = true;
  freeBytes = 0;

  space(): Promise<Result<DiskSpace>> {
    return Promise.resolve(ok({ freeBytes: this.freeBytes, totalBytes: 1_000 * mebibyte }));
  }
  release(): Promise<boolean> {
    const had = this.held;
    this.held = false;
    return Promise.resolve(had);
  }
  build(): Promise<Result<null>> {
    this.held = true;
    return Promise.resolve(ok(null));
  }
}

function start() {
  const reserve = new FakeReserve();
  const clock = new HeldClock();
  const states: string[] = [];
  const restarts: (Failure | null)[] = [];
  const answers: Result<null>[] = [];
  const rubbish = { bytes: 0, asked: [] as number[] };
  const clean = (bytes: number): Promise<number> => {
    rubbish.asked.push(bytes);
    const freed = Math.min(bytes, rubbish.bytes);
    rubbish.bytes -= freed;
    reserve.freeBytes += freed;
    return Promise.resolve(freed);
  };
  const lastResort = { bytes: 0, asked: [] as number[] };
  const cleanLastResort = (bytes: number): Promise<number> => {
    lastResort.asked.push(bytes);
    const freed = Math.min(bytes, lastResort.bytes);
    reserve.freeBytes += freed;
    return Promise.resolve(freed);
  };
  const care = new DiskMonitor({
    reserve,
    clock,
    logger: silent,
    changed: () => undefined,
    clean,
    cleanLastResort,
    evictBlobs: clean,
    restart: (suspect) => {
      restarts.push(suspect);
      return Promise.resolve(answers.shift() ?? ok(null));
    },
  });
  care.onState((state) => states.push(state));
  care.start();
  const pass = async (ms: number): Promise<void> => {
    // Advances in small steps, because each poll takes a few event loop turns before it schedules the next.
    for (let left = ms; left > 0; left -= 100) {
      clock.pass(Math.min(left, 100));
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  return { reserve, care, states, restarts, answers, rubbish, lastResort, pass };
}

const full: Failure = { code: 'disk-full', message: 'no space left' };
const failed: Failure = { code: 'disk-failed', message: 'the disk answered EIO' };

describe('handling a full disk', () => {
  it('releases the reserve once, reports the folder and free space, and refuses non-essential work', async () => {
    const { care, reserve, states } = start();
    reserve.freeBytes = 3 * mebibyte;
    expect(await care.freeSpace()).toBe(true);
    expect(await care.freeSpace()).toBe(false);
    expect(states).toEqual(['low']);
    expect(english(care.notice(true))).toContain('/home/of/skein is full: 3.0 MiB free, 128.0 MiB needed');
    expect(care.refusal()?.code).toBe('disk-full');
  });

  it('believes a report of no space only if space is short, and remembers it for the tasks that were running', async () => {
    const { care, reserve } = start();
    reserve.freeBytes = 500 * mebibyte;
    expect([await care.reportNoSpace(), await care.wasFullSince(0), reserve.held]).toEqual([false, false, true]);
    reserve.freeBytes = 3 * mebibyte;
    expect([await care.reportNoSpace(), care.state, reserve.held]).toEqual([true, 'low', false]);
    reserve.freeBytes = 500 * mebibyte;
    expect([await care.wasFullSince(0), await care.wasFullSince(Infinity)]).toEqual([true, false]);
  });

  it('rebuilds the reserve and becomes ready once twice its size is free', async () => {
    const { care, reserve, states, pass } = start();
    await care.freeSpace();
    reserve.freeBytes = 127 * mebibyte;
    await pass(35_000);
    expect(care.state).toBe('low');
    reserve.freeBytes = 128 * mebibyte;
    await pass(35_000);
    expect(states).toEqual(['low', 'ready']);
    expect(reserve.held).toBe(true);
    expect(english(care.notice(true))).toBe('');
    expect(care.refusal()).toBeNull();
  });

  it('restarts a halted engine when space returns, as after a crash and without distrusting the disk', async () => {
    const { care, reserve, states, restarts, pass } = start();
    reserve.held = false;
    care.halted(full, false);
    await pass(5_000);
    expect(restarts).toEqual([]);
    expect(english(care.notice(true))).toContain('does not participate');
    reserve.freeBytes = 500 * mebibyte;
    await pass(5_000);
    expect(restarts).toEqual([null]);
    expect(states).toEqual(['full', 'low', 'ready']);
  });
});

describe('the last resort of a disk', () => {
  it('is not used while space is merely short', async () => {
    const { reserve, lastResort, pass } = start();
    reserve.freeBytes = 20 * mebibyte;
    await pass(120_000);
    expect(lastResort.asked).toEqual([]);
  });

  it('is not used if the disk is full only briefly', async () => {
    const { reserve, care, lastResort, pass } = start();
    await care.freeSpace();
    await pass(10_000);
    reserve.freeBytes = 500 * mebibyte;
    await pass(120_000);
    expect([lastResort.asked, care.state]).toEqual([[], 'ready']);
  });

  it('is used for what other data cannot free, if the disk stays full', async () => {
    const { care, rubbish, lastResort, pass } = start();
    rubbish.bytes = 28 * mebibyte;
    lastResort.bytes = 1_000 * mebibyte;
    await care.freeSpace();
    await pass(120_000);
    expect([lastResort.asked, care.state]).toEqual([[100 * mebibyte], 'ready']);
  });
});

describe('a disk that fills up with expendable data', () => {
  it('is cleaned before a write runs out of space', async () => {
    const { reserve, care, rubbish, pass } = start();
    reserve.freeBytes = 100 * mebibyte;
    rubbish.bytes = 1_000 * mebibyte;
    await pass(35_000);
    expect(rubbish.asked).toEqual([28 * mebibyte]);
    expect(care.state).toBe('ready');
  });

  it('is cleaned when the reserve is used up too, so that the write can continue', async () => {
    const { reserve, care, rubbish, states, pass } = start();
    expect(await care.freeSpace()).toBe(true);
    expect(rubbish.asked).toEqual([]);
    rubbish.bytes = 10 * mebibyte;
    expect(await care.freeSpace()).toBe(true);
    expect(reserve.freeBytes).toBe(10 * mebibyte);
    rubbish.bytes = 500 * mebibyte;
    await pass(1_100);
    expect(states).toEqual(['low', 'ready']);
  });

  it('is cleaned before a write that would leave too little space', async () => {
    const { reserve, care, rubbish } = start();
    reserve.freeBytes = 200 * mebibyte;
    rubbish.bytes = 1_000 * mebibyte;
    await care.ensureSpaceFor(72 * mebibyte);
    expect(rubbish.asked).toEqual([]);
    await care.ensureSpaceFor(100 * mebibyte);
    expect(rubbish.asked).toEqual([28 * mebibyte]);
    expect(care.state).toBe('ready');
  });

  it('accepts data from other machines down to the required free space, or a fraction of what is left below that', async () => {
    const { reserve, care, rubbish } = start();
    reserve.freeBytes = 1_000 * mebibyte;
    expect(await care.canAccept(872 * mebibyte)).toBe(true);
    expect(await care.canAccept(873 * mebibyte)).toBe(false);
    rubbish.bytes = 10 * mebibyte;
    expect(await care.canAccept(873 * mebibyte)).toBe(true);
    reserve.freeBytes = 100 * mebibyte;
    rubbish.bytes = 0;
    expect([await care.canAccept(50 * mebibyte), await care.canAccept(51 * mebibyte)]).toEqual([true, false]);
  });

  it('is left alone for a while after there was nothing to remove', async () => {
    const { care, rubbish, pass } = start();
    await care.freeSpace();
    await pass(20_000);
    expect(rubbish.asked).toHaveLength(1);
    await pass(20_000);
    expect(rubbish.asked).toHaveLength(2);
  });
});

describe('handling a failed disk', () => {
  it('restarts the engine without trusting the disk, and shows a notice until the machine is a voter again', async () => {
    const { care, restarts, pass } = start();
    care.halted(failed, false);
    expect(english(care.notice(true))).toContain('the disk answered EIO');
    expect(care.refusal()?.code).toBe('disk-failed');
    care.restartedAsSuspect(failed);
    await pass(1_000);
    expect(restarts).toEqual([failed]);
    expect(care.state).toBe('ready');
    expect(english(care.notice(false))).toContain('without its copy of the shared state');
    expect(english(care.notice(true))).toBe('');
  });

  it('never discards the only copy of the log: the machine restarts from its disk or not at all', async () => {
    const { care, restarts, pass } = start();
    care.halted(failed, true);
    await pass(1_000);
    expect(restarts).toEqual([null]);
  });

  it('retries with backoff while the disk cannot be opened', async () => {
    const { care, answers, restarts, pass } = start();
    answers.push(...Array.from({ length: 50 }, () => fail('disk-failed', 'read-only file system')));
    care.halted(failed, false);
    await pass(60_000);
    expect(restarts.length).toBeGreaterThan(4);
    expect(restarts.length).toBeLessThan(12);
    expect(english(care.notice(false))).toContain('read-only file system');
  });

  it('restarts the engine without trusting the disk when its state has diverged, and reports why', async () => {
    const { care, restarts, pass } = start();
    const differs: Failure = {
      code: 'corrupt',
      message: 'this machine has a different state than the others at slot 5000',
    };
    care.halted(differs, false);
    expect(english(care.notice(false))).toContain(
      'cannot be trusted: this machine has a different state than the others',
    );
    await pass(400);
    expect(restarts).toEqual([differs]);
    expect(care.state).toBe('ready');
  });

  it('ignores internal errors, which are not disk problems', async () => {
    const { care, restarts, pass } = start();
    care.halted({ code: 'internal', message: 'an assertion' }, false);
    await pass(10_000);
    expect(restarts).toEqual([]);
    expect(care.state).toBe('ready');
  });
});
