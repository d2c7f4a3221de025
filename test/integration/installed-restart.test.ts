import { cp, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildNodeBundle } from '../../scripts/build/build-desktop.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { defaultProgram, NodeProcess, sourceProgram } from '../../scripts/swarm/node-process.ts';
import { version } from '../../shared/domain/version.ts';
import { UserShell } from './docs/user-shell.ts';

describe.skipIf(process.platform === 'win32')('several machines', { timeout: 120_000 }, () => {
  let shell: UserShell;
  let swarm: LocalSwarm;
  let built: string;
  let folder: string;
  const machines = ['desk', 'nas', 'pc'];
  const sh = (script: string) => shell.run(script, folder, join(swarm.folder, 'desk'));
  const json = async (command: string) => JSON.parse(await sh(`skein --json ${command} || true`));
  const policies = async (): Promise<{ paused: unknown }[]> =>
    (await json('accept --machine all')).items.map(({ result }: { result: object }) => result);
  const entryIn = (name: string): string => join(shell.home, name, 'lib/out/node/main.js');

  /** Unpacks an archive of this version. */
  async function install(name: string, release: string): Promise<void> {
    await rm(join(shell.home, name), { recursive: true, force: true });
    await cp(dirname(built), dirname(entryIn(name)), { recursive: true });
    await writeFile(entryIn(name), (await readFile(built, 'utf8')).replaceAll(version, release));
    await writeFile(join(shell.home, name, 'lib/package.json'), '{"type":"module"}');
    await writeFile(join(shell.home, name, 'skein'), '');
    await symlink(process.execPath, join(shell.home, name, 'lib/node'));
  }

  beforeAll(async () => {
    shell = await UserShell.create();
    folder = await shell.folderWith();
    built = defaultProgram === sourceProgram ? await buildNodeBundle(join(shell.home, 'built')) : defaultProgram;
    for (const name of machines) await install(name, version);
    await mkdir(join(shell.home, 'links'));
    await symlink('../nas/skein', join(shell.home, 'links/skein'));
    const build = (name: string, home: string) => {
      const PATH = [join(shell.home, 'links'), process.env['PATH']].join(delimiter);
      // Like Windows, the PC has no exec.
      const NODE_OPTIONS = name === 'pc' ? '--import=data:text/javascript,process.execve=undefined' : '';
      return new NodeProcess({
        name,
        home,
        program: entryIn(name),
        flags: ['--slots', '2'],
        environment: { PATH, NODE_OPTIONS },
      });
    };
    swarm = await LocalSwarm.found({ name: 'home', machines, build });
    for (const { api } of swarm.nodes.slice(1)) await api.policy.set({ management: true, slots: 3 });
  }, 120_000);

  afterAll(async () => {
    shell.stopAll();
    await swarm.dispose();
    await rm(shell.home, { recursive: true, force: true });
  });

  it('each get an outcome, and none is changed if the selection is wrong', async () => {
    for (const [command, code] of [
      ['pause --machine nas --machine nobody', 3],
      ['pause --machine nas,tag:none', 3],
      ['peer rename x --machine nas --machine pc', 2],
    ])
      expect(await sh(`skein ${command} || echo $?`)).toBe(`${code}\n`);
    expect((await policies()).map(({ paused }) => paused)).toEqual([null, null, null]);
    expect(await sh('skein pause --machine nas --machine pc,NAS 2>&1')).toMatch(/^nas is paused.*\npc is paused.*\n$/);
    await sh('skein resume --machine all');
  });

  it('run their first tasks after the installation was broken or deleted', async () => {
    await writeFile(join(entryIn('nas'), '../spawn-helper.js'), 'cut off (');
    for (const name of ['desk', 'pc']) await rm(join(shell.home, name), { recursive: true });
    await sh('mkdir many; for n in $(seq 100); do echo $n > many/$n; done; seq 1000000 > many/large');
    for (const name of ['nas', 'pc']) expect(await sh(`skein run --on ${name} --input many -- cat many/7`)).toBe('7\n');
    expect(await sh('skein run --only-named -t --on pc -- tty < /dev/null')).toContain('/dev/');
    expect(await sh('skein saved')).toContain('pictures');
    for (const name of machines) await install(name, version);
  });

  it('checks at the same time share one trial start', async () => {
    const starts = join(folder, 'trials');
    const ends = join(folder, 'trial-ends');
    await writeFile(
      entryIn('nas'),
      `import fs from 'node:fs';
      fs.appendFileSync(${JSON.stringify(starts)}, 'x');
      setInterval(() => fs.existsSync(${JSON.stringify(ends)}) && process.exit(1), 20);`,
    );
    const host = swarm.nodes[1]?.api.host;
    const checks = Promise.allSettled([1, 2, 3].map(async () => host?.process({ checkInstalled: true })));
    await sh('eventually ls trials; touch trial-ends');
    expect((await checks).map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
    expect(await readFile(starts, 'utf8')).toBe('x');
    await install('nas', version);
  });

  it('a broken or older installation leaves the node alone, and a plain restart says that it keeps its version', async () => {
    const before = await swarm.nodes[1]?.api.host.process();
    const refusal = () => sh('! skein daemon restart --installed --machine nas 2>&1');
    await rm(join(entryIn('nas'), '../spawn-helper.js'));
    expect(await refusal()).toMatch(/does not start: .*spawn-helper/);
    for (const [program, reason] of [
      ['cut off (', 'does not start: SyntaxError'],
      ['', 'does not start'],
      ['(await import("node:util")).parseArgs({})', 'is older'],
      ['console.log(JSON.stringify({ version: "0.4.9", supports: 35 }))', 'is older'],
    ] as const) {
      await writeFile(entryIn('nas'), program);
      expect(await refusal()).toContain(reason);
    }
    expect(await swarm.nodes[1]?.api.host.process()).toEqual({ ...before, isReplaced: true });
    await install('nas', '8.0.0');
    expect(await sh('skein daemon restart --machine nas 2>&1')).toContain(`still with Skein ${version}`);
  });

  it('a series waits for tasks and locks, moves servers, and resumes the machine when interrupted', async () => {
    await sh(`wait_for() { echo "echo >> /.$PWD/$1-started; until [ -e /.$PWD/$1-ends ]; do sleep 0.1; done"; }
      site=$(skein submit --only-named --on nas --keep-running -- sh -c "$(wait_for site)")
      job=$(skein submit --only-named --name slow --on nas -- sh -c "$(wait_for task)")
      on nas skein lock deploy -- sh -c "$(wait_for lock)" & holder=$!
      on nas skein run --only-named --on pc -- sh -c "$(wait_for run)" & runner=$!
      eventually ls site-started task-started lock-started run-started
      # The NAS knows the job only once it has received it, which the start of its task proves.
      on nas skein wait $site & waiter=$!
      # Shows what the series was waiting for if a step fails.
      trap 'cat notes; jobs' ERR
      skein daemon restart --machine all 2> notes &
      eventually grep 'Waiting for 1 task on nas.*slow' notes; touch task-ends
      eventually grep 'locks: deploy.*waits for job.*waits for job' notes
      kill $!; wait $! || [ $? = 130 ]
      grep 'not done on 3 of 3' notes
      touch lock-ends run-ends; wait $holder; wait $runner; skein wait $job; skein cancel $site; ! wait $waiter`);
    expect((await policies()).map(({ paused }) => paused)).toEqual([null, null, null]);
  });

  it('load what is installed, the caller last, and keep their processes, settings and pauses', async () => {
    for (const name of ['desk', 'nas-9', 'pc']) await install(name, '9.0.0');
    await sh('ln -sf ../nas-9/skein ~/links/skein; skein pause 4m --machine nas; skein pause --machine pc');
    const before = await policies();
    expect((await json('daemon restart --installed --machine all')).items).toMatchObject(
      ['nas', 'pc', 'desk'].map((name) => ({ machine: { name }, exitCode: 0, result: { version: '9.0.0' } })),
    );
    expect(await policies()).toEqual(before);
    await install('pc', '9.0.1');
    expect(await json('daemon restart --installed --machine pc')).toMatchObject({ version: '9.0.1' });
    expect(swarm.running()).toHaveLength(3);
    await sh('skein resume --machine all');
    for (const name of ['nas', 'pc'])
      expect(await sh(`skein run --only-named --on ${name} -- printenv PATH`)).toContain('/links');
    await swarm.nodes[2]?.stop();
    await sh('[ ! -e "$HOMES/pc/node.lock" ]');
  });
});
