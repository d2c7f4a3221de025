import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const patiently = { timeout: 60_000 };

describe.skipIf(!hasChromium)('the command line of the window, where carla has no shell', () => {
  let home: string;
  let browser: Browser;
  let swarm: LocalSwarm;
  let window: RealWindow;
  const nodeOf = (name: string) => swarm.nodes.find((node) => node.name === name) as NodeProcess;
  const region = (name: string) => window.page.getByRole('region', { name, exact: true });

  async function type(machine: string, line: string, folder = ''): Promise<void> {
    await window.go('#/tasks/start');
    await window.page.getByLabel('Folder to send along', { exact: true }).fill(folder);
    await window.page.getByRole('radio', { name: machine }).click();
    await window.press('Control+a');
    await window.page.keyboard.insertText(line);
  }

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'skein-line-'));
    const flags = ['--slots', '2', '--ui', await buildRenderer()];
    const build = (name: string, folder: string) =>
      new NodeProcess({
        name,
        home: folder,
        flags,
        environment: { HOME: home, ...(name === 'carla' && { PATH: home }) },
      });
    swarm = await LocalSwarm.found({ name: 'Home', machines: ['anna', 'boris', 'carla'], build });
    browser = await openBrowser();
    window = await RealWindow.open(browser, nodeOf('anna').address);
    await window.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  });

  it('runs a shell line on another machine by keyboard alone', async () => {
    await window.page.getByRole('button', { name: 'New job' }).waitFor();
    await window.press('n');
    await window.page.getByRole('radio', { name: 'boris' }).waitFor();
    await window.page.keyboard.type('echo hello > hello.txt');
    await window.press('Tab', 'Tab', 'Tab', 'ArrowRight', 'ArrowRight', 'ArrowRight');
    await window.sees('Can run on boris');
    await window.inspect('command-line');
    await window.press('Enter');
    await expect.poll(() => readFile(join(home, 'hello.txt'), 'utf8'), patiently).toBe('hello\n');
    expect((await nodeOf('anna').api.tasks.show({ selector: 'last' })).view.job.where).toMatchObject([
      { name: 'boris' },
    ]);
  });

  it('is reached from the details of a machine and from the palette', async () => {
    const chosen = () => window.page.locator('label:has(:checked)').innerText();
    await window.go(`#/peers/${(await nodeOf('carla').api.swarm.overview()).view.self.id}`);
    await window.click('Run a command');
    expect(await chosen()).toBe('carla');
    await window.press('Control+k');
    await window.page.getByRole('dialog').getByRole('combobox').fill('command on anna');
    await window.page.getByRole('option', { name: 'Run a command on anna' }).click();
    await expect.poll(chosen).toBe('anna');
    await window.page.keyboard.type('go');
    expect(await window.page.getByRole('textbox', { name: 'Command' }).inputValue()).toBe('go');
  });

  it('groups the equal answers of the machines that have the shell', async () => {
    const answers = () => region('Answers').getByRole('group').allInnerTexts();
    await type('All', 'echo {} | cat');
    await window.press('Enter');
    await window.sees('Left out, because bash is not installed there: carla.');
    await expect.poll(answers, patiently).toEqual([expect.stringMatching(/succeeded\s+anna, boris \(2\)[^]*\{\}/)]);
    await window.sees('Not run on carla.');
    await type('All', 'echo same; test {machine} = anna');
    await window.press('Enter');
    await expect
      .poll(answers, patiently)
      .toEqual([
        expect.stringMatching(/succeeded\s+anna[^]*same/),
        expect.stringMatching(/failed\s+boris\s+exit code 1[^]*same/),
      ]);
    await window.inspect('answers');
  });

  it('leaves braces to the command, except for the machine’s name', async () => {
    await type('All', 'echo {name} {line} {index} {} {{stem}} ${file}end');
    await window.press('Enter');
    await expect
      .poll(() => region('Answers').innerText(), patiently)
      .toContain('{name} {line} {index} {} {{stem}} end');
    await type('boris', "echo '{name} {index}' {}");
    await window.press('Enter');
    await expect.poll(() => window.page.getByRole('log').innerText(), patiently).toContain('{name} {index} {}');
  });

  it('runs pasted lines one after the other, and recalls them', async () => {
    await type('boris', 'echo one\necho two');
    await window.press('Enter');
    await expect.poll(() => window.page.getByRole('log').innerText(), patiently).toMatch(/one\s+2\s+two/);
    await window.go('#/tasks/start');
    const field = window.page.getByRole('textbox', { name: 'Command' });
    await field.press('ArrowUp');
    expect(await field.inputValue()).toBe('echo one\necho two');
  });

  it('moves a line into a fresh long form, where it means the same', async () => {
    await window.go('#/tasks/new');
    await window.click('Add option');
    await window.page.getByRole('option', { name: 'Numbers', exact: true }).click();
    await type('boris', 'echo row {index} | cat');
    await window.click(/^More$/);
    await window.sees('1 task');
    await window.press('Control+Enter');
    await expect.poll(() => window.page.getByRole('log').innerText(), patiently).toContain('row {index}');
    expect((await nodeOf('anna').api.tasks.show({ selector: 'last' })).view.job).toMatchObject({
      name: 'echo row {index} | cat',
      taskCount: 1,
    });
  });

  it('keeps a plain command out of the shell, which an owner may not allow', async () => {
    const { policy } = nodeOf('boris').api;
    await policy.set({ only: ['uname'] });
    await type('boris', 'uname | cat');
    await window.sees('It would wait');
    await type('boris', 'uname');
    await window.sees('Can run on boris');
    await policy.set({ only: [] });
  });

  it('says that a mistyped program is missing, and asks no owner for it', async () => {
    const { api } = nodeOf('anna');
    await nodeOf('boris').api.policy.set({ asks: true });
    await nodeOf('carla').api.policy.set({ accepts: { from: 'nobody' } });
    const obstacleOn = (on: string) => async () =>
      (await api.tasks.preview({ argv: ['uname'], cwd: home, on })).obstacle;
    await expect.poll(obstacleOn('boris'), patiently).toBe('it waits for approval from the owner of boris');
    await expect.poll(obstacleOn('carla'), patiently).toContain('does not accept work');
    await type('Any', 'unmae');
    await window.sees('It would fail: none of anna, boris has unmae. Check the spelling');
    expect((await api.tasks.preview({ argv: ['unmae'], cwd: home, onlyNamed: true })).advice).toBeUndefined();
    const { job } = await api.tasks.submit({ argv: ['unmae'], cwd: home, onlyNamed: true });
    const state = async () => (await api.tasks.show({ selector: String(job) })).view.job.state;
    await expect.poll(state, patiently).toBe('failed');
    await nodeOf('boris').api.policy.set({ asks: false });
    await nodeOf('carla').api.policy.set({ accepts: { from: 'everyone' } });
  });

  it('sends a chosen folder without its parent, and undoes its changes', async () => {
    const folder = join(home, 'repository/notes');
    for (const made of ['../.git', 'build']) await mkdir(join(folder, made), { recursive: true });
    const files = { '../parent.txt': '', 'a.txt': 'a\n', 'old.log': 'old', '.env': 'KEY=1', '.gitignore': 'build' };
    for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
    await type('boris', 'ls', home);
    await window.sees('all of your files would be sent');
    await type('boris', 'test ! -e $PWD/../parent.txt && echo b > a.txt && mv old.log new.log', folder);
    await window.click('Send none');
    await window.sees('Sent along: .gitignore, a.txt, old.log');
    await window.sees('Left out: .env');
    await window.page.getByRole('textbox', { name: 'Command' }).press('Enter');
    const changes = region('Changes to your files');
    const rows = async (within = changes) =>
      (await within.getByRole('listitem').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());
    await expect.poll(() => rows(), patiently).toEqual(['changed a.txt', 'renamed old.log → new.log']);
    await window.inspect('job-changes');
    const dialog = window.page.getByRole('dialog');
    await writeFile(join(folder, 'a.txt'), 'mine\n');
    await window.click('Undo', changes);
    await expect
      .poll(() => rows(dialog))
      .toEqual(['restore new.log → old.log', 'stays a.txt The file here has changed since.']);
    expect(await readdir(folder)).not.toContain('old.log');
    await window.click('Undo', dialog);
    await window.sees('1 change undone.');
    expect(await readdir(folder)).toEqual(['.env', '.gitignore', 'a.txt', 'build', 'old.log']);
    expect(await readFile(join(folder, 'a.txt'), 'utf8')).toBe('mine\n');
  });

  it('copies and saves all lines of an output, in their last state', async () => {
    const { page } = window;
    const whole = `${Array.from({ length: 500 }, (_, at) => at + 1).join('\n')}\ndone\n`;
    // Skein’s pages may not read the clipboard.
    const editor = await page.context().newPage();
    await editor.setContent('<textarea></textarea>');
    const clipboard = async () => {
      await editor.locator('textarea').fill('');
      await editor.keyboard.press('Control+v');
      await page.bringToFront();
      return editor.locator('textarea').inputValue();
    };
    await type('boris', String.raw`seq 500; printf 'one\rtwo\rdone\n'`);
    await window.press('Enter');
    await page.getByRole('log').getByText('done').click();
    await window.press('Control+a', 'Control+c');
    expect(await clipboard()).toBe(whole);
    await page.evaluate(() => navigator.clipboard.writeText('other'));
    await window.click('Copy the whole output');
    await expect.poll(clipboard).toBe(whole);
    const [download] = await Promise.all([page.waitForEvent('download'), window.click('Save…')]);
    expect(await readFile(await download.path(), 'utf8')).toBe(whole);
  });

  it('saves the output of all tasks in their order', async () => {
    const each = { type: 'range', from: 1, to: 3 } as const;
    const { job } = await nodeOf('anna').api.tasks.submit({ argv: ['echo', '{index}'], cwd: home, on: 'boris', each });
    await expect
      .poll(async () => (await nodeOf('anna').api.tasks.show({ selector: String(job) })).view.job.state, patiently)
      .toBe('succeeded');
    await window.go(`#/tasks/${job}?tab=output`);
    const [download] = await Promise.all([window.page.waitForEvent('download'), window.click('Save all tasks…')]);
    expect(await readFile(await download.path(), 'utf8')).toBe('1\n2\n3\n');
  });

  it('opens a running job on a lane for each machine, above its failed and running tasks', async () => {
    const { tasks } = nodeOf('boris').api;
    const argv = ['sh', '-c', 'case {index} in 58) exit 1;; 60) sleep 600;; esac'];
    const { job } = await tasks.submit({
      argv,
      cwd: home,
      onlyNamed: true,
      on: 'boris',
      each: { type: 'range', from: 1, to: 60 },
    });
    await window.go(`#/tasks/${job}`);
    await expect
      .poll(() => region('Timeline').innerText(), patiently)
      .toMatch(/boris\s+1 under way, 58 done, 1 failed/);
    const rows = async () => (await region('Table of tasks').locator('tbody tr').allInnerTexts()).slice(0, 3);
    await expect
      .poll(rows, patiently)
      .toEqual(
        [/^Task 58\s+failed\s+exit code 1\s+boris/, /^Task 60\s+running\s+boris/, /^Task 1\s+succeeded\s+boris/].map(
          (row) => expect.stringMatching(row),
        ),
      );
    await window.inspect('lanes');

    await tasks.cancel({ selector: String(job) });
  });

  it('duplicates the job of another machine without taking its status for an option', async () => {
    await window.click('Duplicate and edit');
    await window.sees('The same on the command line');
    expect(await window.page.locator('pre.code-block').innerText()).toMatch(
      /^skein submit --array 1-60 --name '[^']+' --cwd \S+ --on boris -- sh -c 'case/,
    );
    expect(window.consoleErrors).toEqual([]);
  });
});
