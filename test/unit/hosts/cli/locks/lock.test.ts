import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { SkeinServices } from '../../../../../src-main/api/service-interfaces.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { stayOpen } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

type HoldEvent =
  | { type: 'waiting'; position: number }
  | { type: 'granted'; token: number; leaseMs: number }
  | { type: 'lost'; reason: string };
const granted: HoldEvent = { type: 'granted', token: 55, leaseMs: 20_000 };

interface World {
  readonly released: Promise<void>;
  /** Process groups registered with the node. */
  readonly guarded: number[];
  /** Process groups reported to the node as having exited on their own. */
  readonly over: number[];
  lose(reason: string): void;
}

async function start(
  events: readonly HoldEvent[],
  /** Returns whether the lock is being released from now on. */
  guard: (pid: number, lose: (reason: string) => void) => boolean = () => false,
): Promise<World> {
  let isEnding = false;
  const released = Promise.withResolvers<void>();
  const loss = Promise.withResolvers<string>();
  const guarded: number[] = [];
  const over: number[] = [];
  const hold: SkeinServices['locks']['hold'] = async function* (_input, call) {
    try {
      yield* events;
      const gone = new Promise<null>((resolve) =>
        call.signal.addEventListener('abort', () => resolve(null), { once: true }),
      );
      const reason = await Promise.race([loss.promise, gone]);
      if (reason !== null) yield { type: 'lost', reason };
    } finally {
      released.resolve();
    }
  };
  cli = await cliHarness({
    locks: {
      hold,
      guard: async ({ pid, isOver }) => {
        if (pid === undefined) return { guarded: true };
        if (isOver) {
          over.push(pid);
          return { guarded: false };
        }
        if (isEnding) throw failureError('precondition-failed', 'it is not held here');
        guarded.push(pid);
        isEnding = guard(pid, loss.resolve);
        return { guarded: true };
      },
    },
  });
  return { released: released.promise, guarded, over, lose: loss.resolve };
}

const script = (code: string): string[] => [process.execPath, '-e', code];
const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

describe('skein lock NAME -- COMMAND', () => {
  it('passes on the exit code and releases the lock', async () => {
    const { released, guarded, over } = await start([{ type: 'waiting', position: 1 }, granted]);
    const { code, err } = await cli.skein(['lock', 'gpu', '--', ...script('process.exit(9)')]);
    expect(code).toBe(9);
    expect(err).toContain('place 1');
    expect(over).toHaveLength(1);
    // The second call confirms that the lock has lasted until the end.
    expect(guarded).toEqual([...over, ...over]);
    await released;
  });

  it('passes the fencing token to the process', async () => {
    await start([granted]);
    const path = join(cli.home, 'token');
    const save = `require('fs').writeFileSync(${JSON.stringify(path)}, process.env.SKEIN_FENCING_TOKEN)`;
    expect((await cli.skein(['lock', 'gpu', '--', ...script(save)])).code).toBe(0);
    expect(await readFile(path, 'utf8')).toBe('55');
  });

  it('exits with 127 for an executable that does not exist', async () => {
    await start([granted]);
    expect((await cli.skein(['lock', 'gpu', '--', 'skein-no-such-program'])).code).toBe(127);
  });

  it('kills the process and exits with 5 when the lease may have expired', async () => {
    const world = await start([granted]);
    const running = cli.start(['lock', 'gpu', '--', ...script('setInterval(() => {}, 1000)')]);
    await expect.poll(() => world.guarded.length, { timeout: 5_000 }).toBe(1);
    const [pid = 0] = world.guarded;
    expect(isAlive(pid)).toBe(true);
    world.lose('its session could not be renewed');
    const { code, err } = await running.result;
    expect(code).toBe(5);
    expect(err).toContain('its session could not be renewed');
    expect(isAlive(pid)).toBe(false);
  });

  it('exits with 5 when the node kills the process before reporting the lost lock', async () => {
    await start([granted], (pid, lose) => {
      process.kill(-pid, 'SIGTERM');
      setTimeout(() => lose('taken by force'), 50);
      return true;
    });
    const { code, err } = await cli.skein(['lock', 'gpu', '--', ...script('setInterval(() => {}, 1000)')]);
    expect(code).toBe(5);
    expect(err).toContain('taken by force');
  });

  it('passes on the exit status at once when a third party kills the process', async () => {
    const { over } = await start([granted]);
    const { code, err } = await cli.skein(['lock', 'gpu', '--', 'sh', '-c', 'kill -TERM $$']);
    expect(code).toBe(143);
    expect(over).toEqual([]);
    expect(err).not.toContain('lost');
  });

  it('kills the process and exits with 5 when the node is gone', async () => {
    const world = await start([granted]);
    const running = cli.start(['lock', 'gpu', '--', ...script('setInterval(() => {}, 1000)')]);
    await expect.poll(() => world.guarded.length, { timeout: 5_000 }).toBe(1);
    await cli.host?.stop();
    expect((await running.result).code).toBe(5);
    expect(isAlive(world.guarded[0] ?? 0)).toBe(false);
  });

  it('stops waiting at Ctrl+C', async () => {
    const { released } = await start([{ type: 'waiting', position: 2 }]);
    const running = cli.start(['lock', 'gpu', '--', 'true']);
    await expect.poll(() => running.err()).toContain('place 2');
    running.interrupt();
    expect((await running.result).code).toBe(130);
    await released;
  });

  it('reports why the lock could not be acquired', async () => {
    cli = await cliHarness({
      locks: {
        hold: (_input, call) => refused(call.signal),
      },
    });
    const { code, err } = await cli.skein(['lock', 'gpu', '--no-wait', '--', 'true']);
    expect(code).toBe(8);
    expect(err).toContain('berta holds it');
  });
});

describe('skein lock show', () => {
  it('shows the holder, the waiters and the reserved queue positions', async () => {
    cli = await cliHarness({});
    const { code, out } = await cli.skein(['lock', 'show', 'gpu']);
    expect(code).toBe(0);
    expect(out).toContain('held by berta (exclusive) with token 55');
    expect(out).toMatch(/^1\. anna \(exclusive\) waits for .*: make$/m);
    expect(out).toContain('berta reserves 3 places for its clients');
  });
});

function refused(signal: AbortSignal): AsyncIterable<HoldEvent> {
  const failure = failureError('timed-out', 'berta holds it');
  const none = stayOpen<HoldEvent>([], { signal });
  return {
    [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(failure), return: () => none.return(undefined) }),
  };
}
