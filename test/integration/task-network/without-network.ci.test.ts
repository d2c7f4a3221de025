import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { localChannel } from '../environments/local-channel.ts';
import { household } from '../large-work/household.ts';

const tools = ['sh', 'bash', 'sleep', 'perl', 'bwrap', 'nsenter'];
const canRun =
  tools.every((tool) => findSystemTool(tool) !== null) &&
  spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;
const micromamba = findSystemTool('micromamba');

/** Like the real package, it needs a newer C library than the packages of jobs may. */
const channel = await localChannel([
  { name: 'passt', depends: ['__glibc >=2.29'], files: { 'bin/pasta': '#!/bin/sh\necho the downloaded one >&2\n' } },
]);
afterAll(() => channel.close());

/** Neither machine has `pasta`. */
function build(name: string, home: string) {
  const HOME = `${home}-owner`;
  const PATH = join(HOME, 'bin');
  mkdirSync(PATH, { recursive: true });
  writeFileSync(join(HOME, '.condarc'), `channel_alias: ${channel.address(name)}\n`);
  for (const tool of [...tools, 'micromamba']) {
    const file = findSystemTool(tool);
    if (file !== null) symlinkSync(file, join(PATH, tool));
  }
  return new NodeProcess({ name, home, flags: ['--slots', '2'], environment: { HOME, PATH } });
}

describe.skipIf(!canRun)('a worker whose sandbox has no network', () => {
  const { machine, folder, tasksOf } = household(['desk', 'nas'], { keepsSandbox: true, build });
  const connect = (address: string) => `perl -MIO::Socket -e 'IO::Socket::INET->new("${address}") or print "$ARGV[0]"'`;
  /** It tries an address only in a sandbox, where no packet can leave. */
  const download = () => `[ -e '${machine().home}' ] && echo whole || ${connect('192.0.2.1:80')} "$1"`;
  const run = 'skein run --only-named --on nas';

  it('passes a task that tolerates a failed download on to another machine', async () => {
    const { sh } = await folder({ 'task.sh': `sleep 0.3; ${download()}` });
    await sh('skein submit --only-named --wait --array 1-6 -- sh task.sh incomplete');
    const attempts = (await tasksOf('last')).flatMap((task) => task.attempts);
    expect(new Set(attempts.map(({ node, state }) => `${node.name} ${state}`))).toEqual(
      new Set(['nas rejected', 'desk succeeded']),
    );
  });

  it('fails it, and its set-up, if no other machine may run it or its output has been shown', async () => {
    const { sh } = await folder({ 'task.sh': download() });
    const reason = 'tried to use the network, but its sandbox has none';
    expect(await sh(`! ${run} -- sh task.sh 2>&1`)).toContain(reason);
    expect(await sh(`! ${run} -- sh task.sh incomplete 2>&1`)).toMatch(new RegExp(`failed: the task ${reason}`));
    expect(await sh(`! skein here --on nas --setup 'sh task.sh' -- sh -c : 2>&1`)).toContain(reason);
  });

  it('says once that localhost has refused tasks that succeed, apart from their output', async () => {
    const { sh } = await folder({ 'task.sh': `${connect('localhost:5432')} skipped` });
    expect(await sh(`${run} -- sh task.sh 2> /dev/null`)).toBe('skipped');
    for (const flags of ['', '--no-output']) {
      const said = await sh(`skein submit --only-named --on nas --wait --array 1-2 ${flags} -- sh task.sh 2>&1`);
      expect(said.match(/may have skipped something/g)).toHaveLength(1);
    }
    expect(await sh('skein logs last 2>&1')).not.toContain('localhost');
  });

  it('does not blame the sandbox in which other tasks of the job succeed', async () => {
    const { sh } = await folder({ 'task.sh': '[ $1 = 1 ] || { echo no >&2; exit 3; }' });
    const said = (range: string) =>
      sh(`! skein submit --only-named --on nas --wait --array ${range} -- sh task.sh {} 2>&1`);
    expect(await said('1-2')).not.toContain('failed in the sandbox');
    expect(await said('2-3')).toContain('failed in the sandbox');
  });

  it.skipIf(micromamba === null)('downloads pasta only when its owner says so', async () => {
    const { sh } = await folder();
    const sandbox = `skein --home '${machine('nas').home}' sandbox`;
    expect(await sh(sandbox)).toContain('skein sandbox --download');
    expect(await machine('nas').api.sandbox.get()).toMatchObject({ pastaNeed: 'missing' });
    expect(await sh(`${sandbox} --download`)).not.toContain('needs pasta');
    expect(await sh(`'${machine('nas').home}/pasta' 2>&1`)).toBe('the downloaded one');
  });
});
