/** The questions of running tasks that fetch files on demand, as the user meets them in the window. */
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasFuse } from '../../integration/view/has-fuse.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const patiently = { timeout: 60_000 };
const files = {
  '.profile': 'export PAPER_STYLE=plain\n',
  '.paperrc': 'setting\n',
  'notes/refs.bib': 'refs\n',
  'data/a.csv': 'a\n',
  'data/b.csv': 'b\n',
  'drafts/old.txt': 'old\n',
  'paper/job.sh': '',
};

describe.skipIf(!hasChromium || !hasFuse())('a task on another machine', () => {
  let home: string;
  let browser: Browser;
  let swarm: LocalSwarm;
  let window: RealWindow;
  const api = () => swarm.nodes[0]!.api;
  const question = () => window.page.getByRole('region', { name: /waits for your answer/ });
  const read = (path: string) => readFile(join(home, path), 'utf8');

  async function submit(script: string): Promise<string> {
    const cwd = join(home, 'paper');
    await writeFile(join(cwd, 'job.sh'), script);
    return String((await api().tasks.submit({ argv: ['sh', 'job.sh'], cwd, on: 'boris' })).job);
  }

  beforeAll(async () => {
    home = await realpath(await mkdtemp(join(tmpdir(), 'skein-permissions-')));
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(home, path)), { recursive: true });
      await writeFile(join(home, path), text);
    }
    const flags = ['--ui', await buildRenderer()];
    const build = (name: string, folder: string) => {
      const user = name === 'anna' && { HOME: home, SHELL: '/bin/sh' };
      return new NodeProcess({ name, home: folder, flags, environment: { SKEIN_VIEW: 'on', ...user } });
    };
    swarm = await LocalSwarm.found({ name: 'Home', machines: ['anna', 'boris'], build });
    browser = await openBrowser();
    window = await RealWindow.open(browser, swarm.nodes[0]!.address);
    await window.page.getByRole('button', { name: 'New job' }).waitFor();
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  });

  it('asks on the open page, takes no keys, and gets the file, the folder or nothing', async () => {
    await window.go('#/tasks/new');
    const field = window.page.getByLabel('Folder on this machine', { exact: true });
    await field.focus();
    await submit('cat ../notes/refs.bib ../data/a.csv ../data/b.csv ../drafts/old.txt > read.txt; true');
    await window.sees('Allow “cat” on boris to read refs.bib?');
    await window.sees('In ~/notes · Remembered for jobs in ~/paper');
    await window.press('Enter');
    expect(await field.evaluate((element) => element === document.activeElement)).toBe(true);
    expect((await api().files.questions()).questions).toHaveLength(1);
    await window.go('#/tasks');
    await window.inspect('task-asks');
    await window.click('Allow this file');
    await window.sees('Allow “cat” on boris to read a.csv?');
    await window.click('Allow all of “data”');
    await window.sees('Allow “cat” on boris to read old.txt?');
    await window.click('Don’t allow');
    await expect.poll(() => read('paper/read.txt'), patiently).toBe('refs\na\nb\n');
  });

  it('says on the page of a later job what a no has kept from it, and takes that answer back', async () => {
    const script = 'cat ../drafts/old.txt 2> /dev/null; echo done';
    await window.go(`#/tasks/${await submit(script)}`);
    await window.page
      .getByText(/^\s*Not sent, because you said no: \S+old\.txt\. The command ran without it\.$/)
      .waitFor();
    await window.inspect('job-without-refused-file');
    await window.click('Take my answer back');
    await window.page.getByRole('button', { name: 'Take my answer back' }).waitFor({ state: 'detached' });
    const selector = await submit(script);
    await window.sees('Allow “cat” on boris to read old.txt?');
    await api().tasks.cancel({ selector });
    await question().waitFor({ state: 'detached' });
  });

  it('asks again once the answer is taken back, until the job ends', async () => {
    await window.go('#/settings/files');
    await window.click('Take back: ~/notes/refs.bib');
    await window.page.getByText('~/notes/refs.bib').waitFor({ state: 'detached' });
    const selector = await submit('cat ../notes/refs.bib');
    await window.sees('Allow “cat” on boris to read refs.bib?');
    await api().tasks.cancel({ selector });
    await question().waitFor({ state: 'detached' });
  });

  it('asks for a settings file, and before it changes a file outside the project', async () => {
    const job = await submit('cat ~/.paperrc > ../notes/new.txt');
    await window.sees('Allow “cat” on boris to read .paperrc?');
    await window.click('Allow this file');
    await window.sees('Allow “sh” on boris to write to new.txt?');
    await window.go(`#/tasks/${job}`);
    await window.sees('Keep this machine on: a task waits for your answer');
    await window.inspect('task-asks-to-write');
    await window.click('Allow this file');
    await expect.poll(() => read('notes/new.txt'), patiently).toBe('setting\n');
    await window.go('#/settings/files');
    const rows = window.page.getByRole('listitem');
    await rows.filter({ hasText: '~/.paperrc' }).getByText('May read', { exact: true }).waitFor();
    await rows.filter({ hasText: '~/notes/new.txt' }).getByText('May read and change').waitFor();
  });

  it('gets a variable of the profile once the user has agreed', async () => {
    await writeFile(join(home, 'paper/job.sh'), 'env | grep ^PAPER_ > env.txt');
    await window.go('#/tasks/new');
    await window.page.getByLabel('Folder on this machine', { exact: true }).fill(join(home, 'paper'));
    await window.page.getByRole('textbox', { name: 'Command' }).fill('sh job.sh');
    await window.page.getByRole('radio', { name: 'boris' }).check();
    await window.click(/^Run/);
    const dialog = window.page.getByRole('dialog', { name: 'Which settings may other machines get?' });
    await dialog.getByRole('checkbox', { name: '$PAPER_STYLE' }).check();
    expect(await dialog.innerText()).toMatch(/Tick those that other machines may get\.\n/);
    await window.inspect('question-profile');
    await window.click('Send this one', dialog);
    await expect.poll(() => read('paper/env.txt'), patiently).toBe('PAPER_STYLE=plain\n');
    await window.go('#/settings/files');
    await window.sees('The setting PAPER_STYLE from your account');
    await window.inspect('settings-permissions');
    await window.click('Take back: The setting PAPER_STYLE');
    await window.page.getByRole('group', { name: 'All your jobs' }).waitFor({ state: 'detached' });
  });
});
