import { spawnSync } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { joinSwarm } from '../../../shared/contract/client.ts';
import { household } from './household.ts';

const hasSandbox = spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;
const patiently = { timeout: 60_000 };

describe.skipIf(!hasSandbox)('machines whose owners have only said yes', () => {
  const toolsOf = (home: string) => `${home}-tools`;
  const build = (name: string, home: string) => {
    const environment = { PATH: `${toolsOf(home)}:${process.env['PATH']}` };
    return new NodeProcess({ name, home, flags: ['--slots', '2'], environment });
  };
  const { machine, folder } = household(['desk', 'nas', 'laptop'], { keepsSandbox: true, build });
  const on = (name: string) => `skein --home '${machine(name).home}'`;

  async function seesFiles(submitter: string, worker: string): Promise<boolean> {
    const { sh } = await folder();
    const probe = `--env FILE='/.${join(machine(worker).home, 'policy.json')}' -- sh -c 'test -e "$FILE"; echo $?'`;
    return (await sh(`${on(submitter)} run --on ${worker} ${probe}`)) === '0';
  }

  it('show their files only to a machine with full rights, whatever it is called later', async () => {
    const { sh } = await folder();
    expect(await seesFiles('desk', 'nas')).toBe(false);
    await sh(`${on('nas')} accept commands --full-rights desk`);
    expect([await seesFiles('desk', 'nas'), await seesFiles('laptop', 'nas')]).toEqual([true, false]);
    await sh('skein peer rename study');
    await expect.poll(() => sh(`${on('nas')} status`), patiently).toContain('on, but full rights for study');
    await sh(`skein peer rename desk; ${on('nas')} accept commands --full-rights none`);
    expect(await seesFiles('desk', 'nas')).toBe(false);
  });

  it('run a task and its set-up at the submitter’s path, so that even binary results and links are right', async () => {
    const { sh } = await folder({
      'task.sh': 'mkdir -p out; printf "\\0%s" "$PWD" > out/path; ln -sf "$PWD/out/path" out/link; cat .set-up',
    });
    const path = await sh('pwd');
    for (const command of ['here', 'run --only-named --output out']) {
      expect(await sh(`skein ${command} --on nas --setup 'pwd > .set-up' -- sh task.sh`)).toBe(path);
      expect(await sh('tr -d "\\0" < out/link; rm -r out')).toBe(path);
    }
  });

  it('keep the inputs that a script moves to a place that does not come back, but not those that it deletes', async () => {
    const { sh } = await folder({
      a: 'a',
      b: 'b',
      c: 'c',
      'move.sh': 'mv a $TMPDIR; echo log > a.log',
      'memory.sh': 'mv b /dev/shm',
      'pack.sh': 'mkdir ~/.backup; tar czf ~/.backup/x.tgz c; rm c',
      'clean.sh': 'echo x > ~/.cache/x; gzip a; rm b',
    });
    const failureOf = (script: string) => sh(`! skein here --on nas -- sh ${script} 2>&1`);
    expect(await failureOf('move.sh')).toContain('may have moved them to /tmp/.tmp/a');
    expect(await failureOf('memory.sh')).toContain('may have moved them to /dev/shm/b');
    expect(await failureOf('pack.sh')).toContain('may have moved them to ~/.backup/x.tgz');
    expect(await sh('cat a b c')).toBe('abc');
    await sh('skein apply last; test ! -e c; skein here --on nas -- sh clean.sh; test ! -e a; test ! -e b');
  });

  it('fail a task whose result stays in /tmp, but not one that leaves scratch files there', async () => {
    const { sh } = await folder({ a: 'a' });
    expect(await sh('! skein run --on nas -- cp a /tmp/result 2>&1')).toContain('the command wrote /tmp/result');
    await sh('echo "sort a > /tmp/report" > report.sh');
    expect(await sh('! skein here --on nas -- sh report.sh 2>&1')).toContain('the command wrote /tmp/report');
    expect(await sh(`skein run --only-named --on nas -- sh -c 'cp a $(mktemp); cat a > /tmp/x; cat < /tmp/x'`)).toBe(
      'a',
    );
  });

  it('run a task once although a hidden file vanishes while its sandbox starts, and fail it if none can start', async () => {
    const { sh } = await folder();
    const tools = toolsOf(machine('nas').home);
    const lock = join(tools, '.lock');
    onTestFinished(() => rm(tools, { recursive: true }));
    const real = await sh('command -v bwrap');
    const beforeMasking = async (code: string) => {
      await mkdir(tools, { recursive: true });
      await writeFile(lock, '');
      const script = `#!/bin/sh\ncase "$*" in *${lock}*) ${code};; esac\nexec ${real} "$@"\n`;
      await writeFile(join(tools, 'bwrap'), script, { mode: 0o755 });
    };

    await beforeMasking(`rm ${lock}`);
    expect(await sh(`echo in | skein run --on nas -- sh -c 'cat; exit 1' || echo $?`)).toBe('in\n1');
    await sh(`test ! -e ${lock}`);
    await beforeMasking('exit 1');
    expect(await sh('! skein run --on nas -- true 2>&1')).toContain('its sandbox could not be set up');
  });

  it('do not run a job that needs the real home, and give --each-machine a home of its own', async () => {
    const { sh } = await folder();
    const refusal = await sh('if skein run --on nas --real-home -- true 2>&1; then echo succeeded; fi');
    expect(refusal).toMatch(/failed: .*hides the home folder/);
    const said = await sh(`skein submit --wait --each-machine -- printenv HOME 2>&1 > /dev/null`);
    expect(said.match(/^On .* the command runs in a sandbox/gm)).toEqual([
      'On laptop, nas the command runs in a sandbox',
    ]);
    expect(await sh('skein logs last')).toContain(join(machine('nas').home, 'workspaces'));
  });

  it('offer the port of a server, until the sandbox loses its network', async () => {
    const { sh } = await folder({
      'server.cjs': `require('http').createServer((_, reply) => reply.end('hello')).listen(18753, '127.0.0.1')`,
    });
    onTestFinished(async () => void (await sh(`skein cancel last; ${on('nas')} sandbox --network`)));
    await sh('skein submit --only-named --name site --on nas --keep-running --port 18753 -- node server.cjs');
    await expect.poll(() => sh('skein call site || true'), patiently).toBe('hello');
    await sh(`${on('nas')} sandbox --no-network`);
    await expect.poll(async () => (await machine().api.services.list()).view.services, patiently).toEqual([]);
  });

  it('give full rights to a machine that is admitted with them', async () => {
    const { api } = machine('laptop');
    await api.swarm.leave({ force: true });
    const { link } = await machine().api.swarm.invite({ role: 'worker', autoApprove: false });
    const joined = joinSwarm(machine('laptop').api, link);
    await expect.poll(() => machine().api.swarm.requests(), patiently).toHaveLength(1);
    for (const { id } of await machine().api.swarm.requests())
      await machine().api.swarm.decide({ id, admit: true, fullRights: true });
    await joined;
    await machine('laptop').api.policy.set({ accepts: { from: 'everyone' } });
    expect([await seesFiles('laptop', 'desk'), await seesFiles('nas', 'desk')]).toEqual([true, false]);
  });

  it('keep running tasks with full rights if the yes is from before the sandbox was the default', async () => {
    await machine('nas').stop();
    await rm(join(machine('nas').home, 'sandbox.json'));
    await machine('nas').start();
    await machine('nas').api.policy.set({ accepts: { from: 'everyone' } });
    expect(await seesFiles('desk', 'nas')).toBe(true);
  });
});
