import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, realpath, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const patiently = { timeout: 60_000 };

describe.skipIf(!hasChromium)('the window asks which files travel', () => {
  let home: string;
  let browser: Browser;
  let swarm: LocalSwarm;
  let window: RealWindow;

  /** A repository whose script lists, in `seen.txt`, the files that a task gets. */
  async function newProject(name: string): Promise<string> {
    const files = {
      '.gitignore': 'data/\n*.log\n',
      'list.sh': 'ls -A . data 2> /dev/null > seen.txt; true\n',
      'notes.txt': 'notes\n',
      'data/samples.csv': '1,2\n',
      'old.log': 'old\n',
      '.env': 'TOKEN=made-up\n',
    };
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(home, name, path)), { recursive: true });
      await writeFile(join(home, name, path), text);
    }
    execFileSync('git', ['init', '-q'], { cwd: join(home, name) });
    return join(home, name);
  }

  async function fillForm(folder: string): Promise<void> {
    await window.go('#/tasks/new');
    await window.page.getByLabel('Folder on this machine', { exact: true }).fill(folder);
    await window.page.getByRole('textbox', { name: 'Command' }).fill('sh list.sh');
  }

  const seenIn = async (folder: string) => (await readFile(join(folder, 'seen.txt'), 'utf8')).split('\n');

  beforeAll(async () => {
    home = await realpath(await mkdtemp(join(tmpdir(), 'skein-questions-')));
    const flags = ['--ui', await buildRenderer()];
    const build = (name: string, folder: string) =>
      new NodeProcess({ name, home: folder, flags, environment: { HOME: home } });
    swarm = await LocalSwarm.found({ name: 'Home', machines: ['anna'], build });
    browser = await openBrowser();
    window = await RealWindow.open(browser, swarm.nodes[0]!.address);
    await window.page.getByRole('button', { name: 'New job' }).waitFor();
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  });

  it('in the form, and sends what the user chose', async () => {
    const folder = await newProject('form');
    await fillForm(folder);
    await window.sees('Send the project?');
    await window.inspect('question-folder');
    await window.click(/^Send the project$/);
    await window.page.getByRole('checkbox', { name: /^data\// }).check();
    await window.inspect('question-ignored');
    await window.click('Send this one');
    await window.sees('Which secrets do the tasks need?');
    await window.click('Send none');
    await window.sees('Can run on anna');
    await window.sees('data/, which git ignores');
    await window.inspect('question-answered');
    await window.press('Control+Enter');
    await expect.poll(() => seenIn(folder), patiently).toContain('samples.csv');
    expect((await seenIn(folder)).filter((name) => ['notes.txt', 'old.log', '.env'].includes(name))).toEqual([
      'notes.txt',
    ]);
  });

  it.each(['form/data', 'form/'])('and shows the answers for the repository in %s', async (folder) => {
    await window.go('#/tasks');
    await fillForm(join(home, folder));
    await window.sees('.env, which looks like a secret');
  });

  it('again, once the answer is taken back', async () => {
    await fillForm(join(home, 'form'));
    await window.click('Take back: The whole project');
    await window.sees('Send the project?');
  });

  it('and takes answers back in Settings, also for a folder that is gone or has become a link', async () => {
    const { files } = swarm.nodes[0]!.api;
    const gone = await newProject('gone');
    const moved = await newProject('moved');
    const answers = [{ subject: { type: 'git' }, travels: true } as const];
    for (const folder of [gone, moved]) await files.storeAnswers({ folder, answers });
    await rm(gone, { recursive: true });
    await rename(moved, `${moved}-here`);
    await symlink(`${moved}-here`, moved);
    await window.go('#/settings/files');
    await window.sees('This folder no longer exists');
    await window.inspect('settings-answers');
    for (const name of ['~/gone', '~/moved'])
      await window.click(/^Take back/, window.page.getByRole('group', { name }));
    await window.click('Take all back: ~/form');
    await window.click('Take all back', window.page.getByRole('dialog'));
    await window.sees('No answers yet');
    expect(await files.answers()).toEqual({ folders: [] });
  });

  it('without a size in the home folder, which is never sent', async () => {
    await writeFile(join(home, 'list.sh'), 'true\n');
    await fillForm(home);
    await window.sees('Skein never sends your home folder');
    await window.click(/^Run/);
    const dialog = window.page.getByRole('dialog', { name: 'Send only the named files?' });
    expect(await dialog.innerText()).not.toContain('0 files');
    await window.inspect('question-home');
    await window.click('Cancel', dialog);
  });

  it.each(['schedule', 'watch', 'workflow'])('for a %s whose folder has gained a file, on any page', async (kind) => {
    const { plans } = swarm.nodes[0]!.api;
    const cwd = join(home, kind);
    await mkdir(cwd);
    await writeFile(join(cwd, 'list.sh'), 'ls > seen.txt\n');
    const submission = { argv: ['sh', 'list.sh'], cwd, name: kind };
    const nightly = { type: 'every', text: 'day at 02:00', timeZone: 'UTC' } as const;
    const { plan } =
      kind === 'workflow'
        ? await plans.addWorkflow({ name: kind, steps: [{ name: 'list', submission }], when: nightly })
        : await plans.add({
            submission,
            when: kind === 'watch' ? { ...nightly, type: 'watch', text: '*.in' } : nightly,
          });
    const selector = String(plan.id);
    await writeFile(join(cwd, 'notes.txt'), 'notes\n');
    if (kind === 'watch') await writeFile(join(cwd, 'a.in'), 'a\n');
    else if (kind === 'workflow') await plans.now({ selector });
    else await expect(plans.now({ selector })).rejects.toThrow();

    await window.go(kind === 'schedule' ? '#/tasks' : '#/locks');
    await window.sees(new RegExp(`“${kind}.*” waits for your answer`));
    if (kind === 'schedule') await window.inspect('plan-asks');
    await window.click('Answer…', kind === 'schedule' ? window.page.getByRole('main') : window.page);
    await window.click(/^Send the project$/, window.page.getByRole('dialog', { name: `“${kind}` }));
    if (kind === 'schedule') await window.sees('Last run skipped');
    // Its run was given up, so the user decides whether to make up for it.
    if (kind === 'schedule') await window.click('Run now');
    await expect.poll(() => seenIn(cwd), patiently).toContain('notes.txt');
    await window.page.getByRole('button', { name: 'Answer…' }).waitFor({ state: 'detached' });
    await plans.remove({ selector });
  });

  it('in a dialog if the job is run without an answer, and keeps the form if that is closed', async () => {
    const folder = await newProject('dialog');
    const dialog = window.page.getByRole('dialog', { name: 'Send the project?' });
    await fillForm(folder);
    await window.press('Control+Enter');
    await dialog.waitFor();
    await window.inspect('question-dialog');
    await window.press('Escape');
    expect(await window.page.getByRole('textbox', { name: 'Command' }).inputValue()).toBe('sh list.sh');
    await window.click(/^Run/);
    await window.click('Only the named files', dialog);
    await expect.poll(() => seenIn(folder), patiently).toContain('list.sh');
    expect(await seenIn(folder)).not.toContain('notes.txt');
    await fillForm(folder);
    await window.sees('./list.sh gets only the named files');
  });

  it.each(['form', 'dialog'])('for each job in a wide folder, in the %s', async (place) => {
    const folder = join(home, `wide-${place}`, 'Downloads');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'list.sh'), 'ls > seen.txt\n');
    await writeFile(join(folder, 'letter.txt'), 'private\n');
    await fillForm(folder);
    await window.sees('it is sent whole only for this job');
    if (place === 'form') {
      await window.click(/^Send the project$/);
      await window.sees('Can run on anna');
      await window.click(/^Run/);
    } else {
      await window.click(/^Run/);
      await window.click(/^Send the project$/, window.page.getByRole('dialog'));
    }
    await expect.poll(() => seenIn(folder), patiently).toContain('letter.txt');
    await fillForm(folder);
    await window.sees('it is sent whole only for this job');
  });
});
