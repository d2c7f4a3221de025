import { once } from 'node:events';
import { cp, mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isUsable, programNames } from '../../../scripts/tools/example-tools.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until } from '../../../scripts/swarm/node-process.ts';
import { examples, jobFiles } from './doc-examples.ts';
import { functions, madeFiles, notRun, replacements, setups, standIns, textFiles, type Setup } from './doc-setups.ts';
import { UserShell, writeFiles } from './user-shell.ts';

const usable = programNames.filter(isUsable);
const runnable = examples.filter(({ command }) => !notRun.some(([commands]) => commands.test(command)));
const setupOf = (command: string): Setup | undefined => setups.find((setup) => setup.for.test(command));

it('every exception and setup is for a command that the docs still show', () => {
  expect(notRun.filter(([commands]) => !examples.some(({ command }) => commands.test(command)))).toEqual([]);
  expect(setups.filter((setup) => !runnable.some(({ command }) => setupOf(command) === setup))).toEqual([]);
});

/** Returns a shell script that runs the example command together with its setup. */
function scriptOf(command: string, setup: Setup | undefined): string {
  let typed = replacements.reduce((text, [from, to]) => text.replace(from, to), command);
  if (setup?.value !== undefined) {
    // Inside single quotes, close and reopen the quotes so that the variable is expanded.
    typed = typed.replace(new RegExp(setup.value), (_, at: number) =>
      typed.slice(0, at).split("'").length % 2 === 0 ? `'"$VALUE"'` : '"$VALUE"',
    );
  }
  const machine = setup?.on === undefined ? '' : `export SKEIN_HOME="$HOMES/${setup.on}"; `;
  const example = `(${machine}${typed}) > "$OUT" ${setup?.keepsRunning === true ? '&' : ''}`;
  return [functions, 'OUT=~/out', setup?.before, 'find . > ~/files-before', example, setup?.after].join('\n');
}

/** Returns the command followed by the text of the job files that it names. */
function withJobFiles(command: string): string {
  const words = command.split(/[\s/;()]/);
  const named = Object.keys(jobFiles).filter((name) => words.includes(name) || words.includes(basename(name, '.yaml')));
  return [command, ...named.map((name) => jobFiles[name])].join('\n');
}

const scriptsIn = (text: string): readonly string[] => [...text.matchAll(/(?<=\s\.\/)[\w.=-]+/g)].map(([name]) => name);

describe.skipIf(process.platform === 'win32')('the docs', () => {
  const web = createServer((_, response) => response.end('welcome\n'));
  let shell: UserShell;
  let swarm: LocalSwarm;
  let desk: NodeProcess;
  let tablet: NodeProcess;
  let fixtures: string;

  beforeAll(async () => {
    shell = await UserShell.create();
    const build = (name: string, home: string) =>
      new NodeProcess({ name, home, flags: ['--slots', '2'], environment: shell.environment });
    swarm = await LocalSwarm.found({ name: 'home', machines: ['desk', 'laptop', 'render-box'], build });
    desk = swarm.nodes[0] as NodeProcess;
    tablet = build('tablet', join(swarm.folder, 'tablet'));
    await Promise.all([tablet.start(), once(web.listen(0, '127.0.0.1'), 'listening')]);
    for (const folder of ['Downloads', '.local/share']) await mkdir(join(shell.home, folder), { recursive: true });
    await symlink(desk.home, join(shell.home, '.local', 'share', 'skein'));
    await writeFiles(join(shell.home, 'bin'), standIns);
    fixtures = await shell.folderWith({ ...textFiles, ...jobFiles });
    await shell.run(usable.map((name) => madeFiles[name] ?? '').join('\n'), fixtures, desk.home);
  }, 120_000);

  afterEach(async () => {
    shell.stopAll();
    for (const { id } of (await desk.api.plans.list()).view.plans)
      await desk.api.plans.remove({ selector: String(id) });
  });

  afterAll(async () => {
    web.close();
    await tablet.stop();
    await swarm.dispose();
    await rm(shell.home, { recursive: true, force: true });
  });

  const jobIds = async (): Promise<readonly number[]> => (await desk.api.tasks.list()).view.jobs.map(({ id }) => id);
  const linesOf = async (name: string): Promise<readonly string[]> =>
    (await readFile(join(shell.home, name), 'utf8')).split('\n');

  /** Triggers schedules immediately, and waits for the workflow steps to end. */
  async function finishPlans(): Promise<void> {
    for (const { id, step, runs } of (await desk.api.plans.list()).view.plans) {
      const selector = String(id);
      if (step === undefined && runs.length === 0) await desk.api.plans.now({ selector });
      // A step that only runs after a failure never starts, so do not wait for it.
      if (step === undefined || step.after.some(({ end }) => end === 'failed')) continue;
      const over = await until(`step ${id} to end`, 40_000, async () => {
        const { plan } = await desk.api.plans.show({ selector });
        return plan.state === 'over' && !['submitting', 'going'].includes(plan.runs[0]?.state ?? '') ? plan : null;
      });
      expect(over.runs.filter(({ state }) => state !== 'succeeded' && state !== 'left-out')).toEqual([]);
    }
  }

  it.for(runnable.map(({ page, command }) => [page, command] as const))('%s: %s', async ([, command], { skip }) => {
    expect(command, 'Only commands of Skein are run unasked: list this one in doc-setups.ts').toMatch(/\bskein\b/);
    const setup = setupOf(command);
    const script = scriptOf(command, setup);
    const all = withJobFiles(script);
    const needed = programNames.filter((name) => new RegExp(`\\b${name} `).test(all));
    if (/\.(png|jpg)\b/.test(all)) needed.push('convert');
    if (/\.mov\b/.test(all)) needed.push('ffmpeg');
    skip(!needed.every((name) => usable.includes(name)), `needs ${needed.join(', ')}`);

    const calls = join(shell.home, 'calls');
    const stub = `#!/bin/sh\necho "\${0##*/} $*" >> '${calls}'\n`;
    const folder = await shell.folderWith(Object.fromEntries(scriptsIn(all).map((name) => [name, stub])));
    await cp(fixtures, folder, { recursive: true });
    // On a terminal, the reader would be asked this once.
    await desk.api.files.storeAnswers({ folder, answers: [{ subject: { type: 'folder' }, travels: true }] });
    await Promise.all([writeFile(calls, ''), writeFile(join(shell.home, 'given-jobs'), '')]);
    const earlier = await jobIds();

    await shell.run(`WEB_PORT=${(web.address() as AddressInfo).port}\n${script}`, folder, desk.home);
    await finishPlans();
    const given = await linesOf('given-jobs');
    const jobs = (await jobIds()).filter((id) => !earlier.includes(id) && !given.includes(String(id)));
    for (const id of jobs)
      await shell.run(`skein wait ${id} || { skein show ${id}; skein logs ${id}; false; }`, folder, desk.home);

    if (command.includes('--dry-run')) return;
    const called = (await linesOf('calls')).map((line) => line.split(' ')[0]);
    expect(called).toEqual(expect.arrayContaining([...scriptsIn(command)]));
    const makesFiles = /--output|output:| -- (convert|montage|cwebp|ffmpeg|blender|make|gzip)\b/.test(
      withJobFiles(command),
    );
    if (jobs.length === 0 || !makesFiles) return;
    const before = await linesOf('files-before');
    const results = (await readdir(folder, { recursive: true })).filter((name) => !before.includes(`./${name}`));
    expect(results, 'results that came back').not.toEqual([]);
  });
});
