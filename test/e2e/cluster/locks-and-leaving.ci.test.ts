import { spawn, spawnSync } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { failureOf, joinSwarm } from '../../../shared/contract/client.ts';
import { eventually, overviewOf, ThreeNodeCluster, type ClusterNode } from './node-processes.ts';
import { canOpenTerminal, openTerminal, type Terminal } from './terminal.ts';
import { readProcessInfo } from '../../../src-main/adapters/process/process-tree.ts';
import { launcher } from '../../launcher.ts';

const ttlMs = 4_000;
const flags = ['--session-ttl-ms', String(ttlMs)];

describe('locks, lost machines and leaving, with three node processes', () => {
  let three: ThreeNodeCluster;

  beforeAll(async () => {
    three = await ThreeNodeCluster.found(flags);
  }, 90_000);

  afterAll(async () => {
    await three.processes.dispose();
  }, 30_000);

  const job = async (node: ClusterNode, id: number) =>
    (await node.connection.client.tasks.show({ selector: String(id), limit: 1_000 })).view;

  it('grants a released lock to the next waiter, with a larger fencing token', async () => {
    const first = await hold(three.of(0), 'store');
    expect(first.events[0]?.type).toBe('granted');
    const second = await hold(three.of(1), 'store');
    expect(second.events[0]?.type).toBe('waiting');
    first.release();
    const granted = await second.granted(15_000);
    expect(granted.token).toBeGreaterThan((await first.granted(1_000)).token);
    second.release();
    await eventually('the lock is free', 15_000, async () => {
      const { view } = await three.of(2).connection.client.locks.list();
      return view.locks.find((lock) => lock.name === 'store')?.state === 'free' ? true : null;
    });
  }, 60_000);

  it('refuses a second holder that does not want to wait', async () => {
    const first = await hold(three.of(0), 'busy');
    await first.granted(15_000);
    const refused = await three
      .of(1)
      .connection.client.locks.hold({ name: 'busy', wait: false })
      .then((events) => events.next())
      .then(
        () => 'granted',
        (error: unknown) => failureOf(error).code,
      );
    expect(refused).toBe('precondition-failed');
    first.release();
  }, 60_000);

  describe.skipIf(!canOpenTerminal)('skein lock in a terminal', { timeout: 60_000 }, () => {
    let terminal: Terminal;

    beforeAll(async () => {
      const { folder } = three.processes;
      const scripts = {
        sk: 'exec "$NODE" "$SKEIN" --home "$NODE_HOME" "$@"',
        ask: 'echo "asking $$"; read -r word </dev/tty; echo "got $word"; exit 7',
        signals: `n=0; trap 'n=$((n+1)); echo "interrupt $n"' INT; trap 'echo "size $(stty size)"' WINCH
          echo "ready $PPID $(tty)"; until [ -e enough ]; do sleep 0.05; done; echo "$n in all"`,
        // All three processes survive SIGTERM. The orphan has neither a parent nor an environment, and the daemon has
        // its own session.
        family: `trap '' TERM HUP; (env -i sleep 600 & echo "orphan $!"); setsid sleep 600 & echo "daemon $!"
          echo "command $$ under $PPID"; wait`,
        leaver: `(env -i sleep 600 & echo "orphan $!"); setsid sh -c 'echo "daemon $$"; : >up; exec sleep 600' &
          until [ -e up ]; do sleep 0.05; done`,
      };
      for (const [name, text] of Object.entries(scripts))
        await writeFile(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
      terminal = openTerminal(folder, { NODE: process.execPath, SKEIN: launcher, NODE_HOME: three.of(0).home });
    });

    afterAll(() => terminal.close());

    const shownPid = async (label: string): Promise<number> =>
      Number((await terminal.shows(new RegExp(`${label} (\\d+)\\s`)))[1]);

    it('lets the command read /dev/tty, also in a pipeline and after Ctrl+Z and fg', async () => {
      terminal.type('set -o pipefail; ./sk lock tty -- ./ask </dev/null | cat\n');
      await shownPid('asking');
      terminal.type('\x1a');
      await terminal.shows(/Stopped/);
      terminal.type('fg; echo "code $?"\nsesame\n');
      const [, code] = await terminal.shows(/got sesame\s+code (\d+)/);
      expect(code).toBe('7');
    });

    it('delivers Ctrl+C, a SIGINT sent only to skein, and a window resize exactly once each', async () => {
      terminal.type('./sk lock tty -- ./signals; echo "code $?"\n');
      const [, cli, device = ''] = await terminal.shows(/ready (\d+) (\S+)\s/);
      terminal.type('\x03');
      await terminal.shows(/interrupt 1/);
      spawnSync('stty', ['-F', device, 'rows', '31', 'cols', '97']);
      await terminal.shows(/size 31 97/);
      process.kill(Number(cli), 'SIGINT');
      await terminal.shows(/interrupt 2/);
      await writeFile(join(three.processes.folder, 'enough'), '');
      const [, interrupts, code] = await terminal.shows(/(\d+) in all\s+code (\d+)/);
      expect({ interrupts, code }).toEqual({ interrupts: '2', code: '0' });
    });

    it('kills the whole process tree of the command, but not the calling script, before a killed skein loses the lock', async () => {
      terminal.type(`sh -c './sk lock tty -- ./family; read -r word; echo "script got $word"'\n`);
      const family = [await shownPid('orphan'), await shownPid('daemon'), await shownPid('command')];
      const cli = await shownPid('under');
      const next = await hold(three.of(1), 'tty');
      process.kill(cli, 'SIGKILL');
      await next.granted(30_000);
      expect(family.map(readProcessInfo)).toEqual([null, null, null]);
      next.release();
      terminal.type('sesame\n');
      await terminal.shows(/script got sesame/);
    });

    it('kills the background processes of a finished command, except its daemons', async () => {
      terminal.type('./sk lock tty -- ./leaver; echo "code $?"\n');
      const orphan = await shownPid('orphan');
      const daemon = await shownPid('daemon');
      await terminal.shows(/code 0/);
      expect([readProcessInfo(orphan), readProcessInfo(daemon)?.pid]).toEqual([null, daemon]);
      process.kill(daemon, 'SIGKILL');
    });
  });

  it('does not pass on the lock of a stopping machine until the guarded process has exited', async () => {
    const stopping = three.of(2);
    const first = await hold(stopping, 'press');
    const { token } = await first.granted(15_000);
    const stubborn = spawn('sh', ['-c', "trap '' TERM; while :; do sleep 0.05; done"], { detached: true });
    try {
      await stopping.connection.client.locks.guard({ name: 'press', token, pid: stubborn.pid ?? 0 });
      stopping.child.kill('SIGTERM');
      for await (const event of await three.of(0).connection.client.locks.hold({ name: 'press' })) {
        if (event.type !== 'granted') continue;
        expect(stubborn.signalCode).toBe('SIGKILL');
        break;
      }
    } finally {
      stubborn.kill('SIGKILL');
    }
    three.nodes[2] = await three.processes.start(stopping.name, flags);
    await three.waitUntilHealthy(three.of(0), 3, 3);
  }, 90_000);

  it('retains outputs until their folder is writable, and reports what blocks the delivery', async () => {
    const folder = join(three.processes.folder, 'blocked');
    await mkdir(folder);
    await writeFile(join(folder, 'in.txt'), 'words\n');
    const out = join(folder, 'out');
    const submission = {
      argv: ['sh', '-c', 'until [ -e "$0" ]; do sleep 0.1; done; cat in.txt > made.txt', `/.${out}`],
      cwd: folder,
      inputs: ['in.txt'],
      outputs: ['made.txt'],
      outputFolder: 'out',
    };
    const { job: id } = await three.of(1).connection.client.tasks.submit(submission);
    await writeFile(out, 'a file where a folder should be\n');
    await expect(three.of(1).connection.client.tasks.submit(submission)).rejects.toThrow('out is not a folder');
    const stuck = await eventually(
      'the delivery says what is in the way',
      30_000,
      async () => {
        const shown = await job(three.of(1), id);
        return shown.job.delivery !== null && shown.job.delivery.error !== '' ? shown.job : null;
      },
      () => job(three.of(1), id),
    );
    expect(stuck.state).toBe('succeeded');
    expect(stuck.delivery).toMatchObject({ delivered: 0, pending: 1 });
    await rm(out);
    await eventually('the outputs arrive', 30_000, async () => {
      const { delivery } = (await job(three.of(1), id)).job;
      return delivery?.delivered === 1 && delivery.error === '' ? true : null;
    });
    expect(await readFile(join(out, 'made.txt'), 'utf8')).toBe('words\n');
  }, 90_000);

  it('reruns a task elsewhere when its machine is suspended until its session expires', async () => {
    const folder = join(three.processes.folder, 'frozen');
    await mkdir(folder);
    const go = join(three.processes.folder, 'go');
    const { job: id } = await three.of(0).connection.client.tasks.submit({
      argv: ['sh', '-c', 'until [ -e "$0" ]; do sleep 0.1; done; echo done > made.txt', `/.${go}`],
      cwd: folder,
      outputs: ['made.txt'],
      each: { type: 'range', from: 0, to: 5 },
    });
    const frozen = three.of(2);
    await eventually('the machine runs something', 30_000, async () => {
      const shown = await job(three.of(0), id);
      const states = shown.tasks.flatMap((task) =>
        task.attempts.filter((attempt) => attempt.node.name === frozen.name),
      );
      return states.some((attempt) => attempt.state === 'running') ? true : null;
    });
    frozen.child.kill('SIGSTOP');
    await writeFile(go, '');
    const ended = await eventually(
      'the job ends without that machine',
      60_000,
      async () => {
        const shown = await job(three.of(0), id);
        return shown.job.endedAt !== null && shown.job.delivery?.pending === 0 ? shown : null;
      },
      () => job(three.of(0), id),
    );
    frozen.child.kill('SIGCONT');
    expect(ended.job.counts.succeeded).toBe(6);
    expect(ended.job.extraAttempts).toBeGreaterThan(0);
    expect(await readFile(join(folder, '5', 'made.txt'), 'utf8')).toBe('done\n');
    await eventually(
      'the machine is back with a new session',
      40_000,
      async () => {
        const { view } = await three.of(0).connection.client.peers.list();
        return view.peers.find((peer) => peer.name === frozen.name)?.slots === 2 ? true : null;
      },
      () => three.of(0).connection.client.peers.list(),
    );
  }, 150_000);

  it('shrinks to one voter when a machine leaves, and readmits the machine with a new invitation', async () => {
    await three.waitUntilHealthy(three.of(0), 3, 3);
    expect(await three.of(2).connection.client.swarm.leave()).toEqual({ left: true });
    expect((await overviewOf(three.of(2))).state).toBe('none');
    await three.waitUntilHealthy(three.of(0), 1, 2);
    const { link } = await three.of(0).connection.client.swarm.invite({ autoApprove: true });
    await joinSwarm(three.of(2).connection.client, link);
    await three.waitUntilHealthy(three.of(2), 3, 3);
  }, 120_000);

  it('does not let the only admin leave while other members remain', async () => {
    const refusal = await three
      .of(0)
      .connection.client.swarm.leave()
      .catch((error: unknown) => failureOf(error));
    expect(refusal).toMatchObject({ code: 'precondition-failed' });
  });

  interface Hold {
    readonly events: { type: string; token?: number }[];
    granted(withinMs: number): Promise<{ token: number }>;
    release(): void;
  }

  /** Requests a lock through the client API, and resolves once the first event has arrived. */
  async function hold(node: ClusterNode, name: string): Promise<Hold> {
    const ending = new AbortController();
    const events: Hold['events'] = [];
    const iterator = await node.connection.client.locks.hold({ name }, { signal: ending.signal });
    const reading = (async () => {
      for await (const event of iterator) events.push(event);
    })();
    // Releasing the lock aborts the call, which makes the event iterator throw.
    reading.catch(() => undefined);
    await eventually('the first event of a hold', 15_000, async () => events[0] ?? null);
    return {
      events,
      granted: (withinMs) =>
        eventually('the lock is granted', withinMs, async () => {
          const token = events.find((event) => event.type === 'granted')?.token;
          return token === undefined ? null : { token };
        }),
      release: () => ending.abort(),
    };
  }
});
