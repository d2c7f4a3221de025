import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { SmallMemory } from '../../../scripts/swarm/small-memory.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { root, UserShell } from '../docs/user-shell.ts';

/** Grows to so many megabytes, by 100 a second. */
const grow = 'for (1 .. $ARGV[0] / 10) { vec($held[$_], 10 * 2**20, 8) = 1; select undef, undef, undef, .1 }';

describe.runIf(spawnSync('unshare', ['-rm', 'perl', '-e', '1']).status === 0)('16 slots and 1.2 GB', () => {
  let shell: UserShell;
  let memory: SmallMemory;
  let cwd: string;
  /** Outside the home, since a command that names a path there is refused. */
  let signals: string;
  const sh = (script: string) => shell.run(script, cwd, join(shell.home, 'small'));
  beforeAll(async () => {
    shell = await UserShell.create();
    cwd = await shell.folderWith({ 'grow.pl': grow });
    signals = await mkdtemp(join(tmpdir(), 'skein-signals-'));
    memory = new SmallMemory(join(shell.home, 'meminfo'), 1_200);
    await sh(
      `${quoteShellCommand(memory.inside)} skein daemon start --name anna --slots 16 --listen 127.0.0.1 --no-mdns; skein init own`,
    );
    await memory.watch(join(shell.home, 'small'));
  });
  afterAll(async () => {
    await sh('skein daemon stop');
    memory[Symbol.dispose]();
    for (const folder of [shell.home, signals]) await rm(folder, { recursive: true, force: true });
  });

  /** Runs a command whose first attempt waits, and lets the owner's programs take nearly all that is left meanwhile. */
  async function displaced(command: string, code: string): Promise<string> {
    const ready = join(signals, 'ready');
    const waits = `if ($ENV{SKEIN_ATTEMPT} == 1) { sleep 1; open R, ">", "${ready}"; sleep 100; exit 1 }`;
    await rm(ready, { force: true });
    const output = sh(
      `skein ${command} --only-named -- perl -e '$| = 1; ${code}; ${grow} ${waits} print "end\\n"' 200 2>/dev/null || echo "exit $?"`,
    );
    await sh(`until [ -e "${ready}" ]; do sleep .1; done`);
    memory.availableMegabytesMax = 10;
    await expect.poll(() => sh('skein show last'), { timeout: 60_000 }).toContain('went back to the queue');
    memory.availableMegabytesMax = Infinity;
    return output;
  }

  it('run tasks of 300 MB a few at a time, and say why', async () => {
    const output = await sh('skein submit --wait --array 1-6 -- perl grow.pl 300; skein explain last');
    expect(output).toMatch(/Memory allows [23] at a time on anna\./);
  });

  it('divide the cores among tasks that run together, unless the job has chosen', async () => {
    const threads = (flags: string) =>
      sh(
        `skein submit --wait ${flags} -- sh -c 'echo "\${OMP_NUM_THREADS:-$MKL_NUM_THREADS}."; sleep 1' >/dev/null; skein logs last.0`,
      );
    expect(await threads('--array 1-2')).toBe(`${Math.max(1, availableParallelism() >> 1)}.\n`);
    expect([await threads(''), await threads('--array 1-2 --env MKL_NUM_THREADS=3')]).toEqual(['.\n', '3.\n']);
  });

  it('give the figures for a task that does not fit', async () => {
    const output = await sh('skein run --repeatable -- perl grow.pl 2000 2>&1 || true');
    expect(output).toMatch(/ran out of memory at [\d.]+ [MG]iB\. The machine has 1\.2 GiB/);
  });

  it('report no success if the system killed part of a pipeline', async () => {
    const ready = join(signals, 'grown');
    const output = sh(
      `skein run --once -- sh -c '(perl -e "vec(\\$held, 2e8, 8) = 1; sleep 1; open F, q(>${ready}); print F \\$\\$; close F; sleep 100") | wc -l' 2>&1 || echo "exit $?"`,
    );
    await sh(`until [ -s "${ready}" ]; do sleep .1; done`);
    memory.availableMegabytesMax = 0;
    await sh(`sleep .5; kill -9 $(cat "${ready}")`);
    await expect(output.finally(() => (memory.availableMegabytesMax = Infinity))).resolves.toMatch(
      /ran out of memory at .*exit 125/s,
    );
  });

  it('print the output of a requeued command once', async () => {
    expect(await displaced('run --repeatable', 'print "start\\n"')).toBe('start\nend\n');
  });

  it('report no success if it printed something else the first time', async () => {
    expect(await displaced('run --repeatable', 'print "$ENV{SKEIN_ATTEMPT}\\n"')).toBe('1\n2\nend\nexit 125\n');
  });

  describe.runIf(isUsable('/usr/bin/python3'))('with a Python pool', () => {
    const python = (program: string) =>
      sh(`PYTHONPATH=${root}/python /usr/bin/python3 -B -c 'import os, skein, time\n${program}'`);

    it('requeue a call for the owner’s programs, without using one of its tries', async () => {
      const ready = join(signals, 'called');
      const output = python(`
skein._remote.CRASHES_MAX = 1
def call(data):
    held = data * 100
    if os.environ["SKEIN_ATTEMPT"] == "1": time.sleep(1); os.mkdir("${ready}"); time.sleep(100)
    return len(held)
with skein.Executor() as pool: print(pool.submit(call, b"x" * 10**6).result())`);
      await sh(`until [ -e "${ready}" ]; do sleep .1; done`);
      memory.availableMegabytesMax = 10;
      await expect.poll(() => sh('skein show last'), { timeout: 60_000 }).toContain('went back to the queue');
      memory.availableMegabytesMax = Infinity;
      expect(await output).toBe('100000000\n');
    });

    it('give the figures for a call that does not fit, and run the others', async () => {
      const output = await python(`
def call(count): return len([time.sleep(0.05) or b"x" * 10**7 for _ in range(count)])
with skein.Executor(2) as pool:
    for each in [pool.submit(call, count) for count in (1, 200, 2)]: print(each.exception() or each.result())`);
      expect(output).toMatch(/^1\nNo machine has enough memory.* The machine has 1\.2 GiB.*\n2\n$/s);
    });
  });

  it('let a task save its state first', async () => {
    const saves =
      'mkdir "s"; print -e "s/saved" ? "resumed\\n" : ""; $SIG{TERM} = sub { open S, ">", "s/saved"; exit 0 }';
    await displaced('submit --wait --state s', saves);
    expect(await sh('skein logs last')).toContain('resumed\nend');
  });
});
