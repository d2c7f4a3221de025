import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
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
    const build = (name: string, folder: string) => new NodeProcess({ name, home: folder, flags });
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
    await window.sees(/Your answers for this folder:\s+Send the project\. Send data\/\./);
    await window.inspect('question-answered');
    await window.press('Control+Enter');
    await expect.poll(() => seenIn(folder), patiently).toContain('samples.csv');
    expect((await seenIn(folder)).filter((name) => ['notes.txt', 'old.log', '.env'].includes(name))).toEqual([
      'notes.txt',
    ]);
  });

  it('again, once the answers are forgotten', async () => {
    await fillForm(join(home, 'form'));
    await window.click('Ask me again');
    await window.sees('Send the project?');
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
    await window.sees('Send only the named files for ./list.sh.');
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
