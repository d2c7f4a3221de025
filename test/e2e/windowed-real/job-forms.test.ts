import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const soon = { timeout: 60_000 };

describe.skipIf(!hasChromium)('the forms that start jobs do what they show', { timeout: 120_000 }, () => {
  let root: string;
  let person: string;
  let browser: Browser;
  let node: NodeProcess;
  let window: RealWindow;

  async function folderWith(name: string, files: Readonly<Record<string, string>>): Promise<string> {
    const folder = join(person, name);
    await mkdir(folder);
    for (const [file, text] of Object.entries(files)) await writeFile(join(folder, file), text);
    return folder;
  }

  const folderField = () => window.page.getByLabel('Folder on this machine', { exact: true });
  const shownJob = (): string | undefined => /#\/tasks\/(\d+)/.exec(window.page.url())?.[1];

  /** Waits until the window shows a job, and that job has ended. Returns its state. */
  async function outcomeOfShownJob(): Promise<string> {
    await expect.poll(shownJob, soon).toBeDefined();
    const job = async () => (await node.api.tasks.show({ selector: shownJob() ?? '' })).view.job;
    await expect.poll(async () => (await job()).status.kind, soon).toMatch(/succeeded|failed/);
    return (await job()).state;
  }

  async function fillLongForm(command: string, folder: string): Promise<void> {
    await window.go('#/tasks/new');
    await window.page.getByRole('textbox', { name: 'Command' }).fill(command);
    await folderField().fill(folder);
  }

  async function addOption(search: string): Promise<void> {
    await window.click('Add option');
    await window.page.keyboard.type(search);
    await window.press('Enter');
  }

  async function dropNote(text: string) {
    await window.go('#/tasks/start');
    const note = { name: 'note.memo', mimeType: 'text/plain', buffer: Buffer.from(text) };
    await window.page.getByLabel('Files for the job').setInputFiles(note);
    const card = window.page.getByRole('form', { name: 'stamp' });
    await card.getByText('1 file').waitFor();
    return card;
  }

  beforeAll(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-job-forms-'));
    person = join(root, 'person');
    await mkdir(person);
    const ui = await buildRenderer();
    const environment = { HOME: person, XDG_CONFIG_HOME: '' };
    node = new NodeProcess({ name: 'studio', home: join(root, 'studio'), environment, flags: ['--ui', ui] });
    [browser] = await Promise.all([openBrowser(), node.start()]);
    await node.api.swarm.create({ name: 'Workshop' });
    await node.api.jobFiles.save({ name: 'tidy', text: "command: rm {file}\neach-file: '*.tmp'\n" });
    await node.api.jobFiles.save({
      name: 'stamp',
      text: [
        "command: sh -c '(cat {file}; echo {word}) > {stem}.stamped'",
        "each-file: '*.memo'",
        "output: '{stem}.stamped'",
        'fields: { word: { default: draft } }',
      ].join('\n'),
    });
    window = await RealWindow.open(browser, node.address);
    await window.sees('Activity');
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await node?.stop();
    await rm(root, { recursive: true, force: true, maxRetries: 5 });
  });

  it('a saved job runs in the folder that was entered just before Enter', async () => {
    const earlier = await folderWith('earlier', { 'a.tmp': 'a' });
    const meant = await folderWith('meant', { 'b.tmp': 'b' });
    await window.go('#/tasks/saved?job=tidy');
    await folderField().fill(earlier);
    await window.sees('1 file');
    await folderField().fill('~/meant');
    await window.press('Enter');
    await expect.poll(() => readdir(meant), soon).toEqual([]);
    expect(await readdir(earlier)).toEqual(['a.tmp']);
  });

  const savedText = async (wanted: string) =>
    (await node.api.jobFiles.saved()).jobs.find(({ name }) => name === wanted)?.text;

  it('a saved job runs in the folder that is shown, whichever it was stored with', async () => {
    const stored = await folderWith('stored', { 'a.old': 'a' });
    const shown = await folderWith('shown', { 'a.old': 'a' });
    await node.api.jobFiles.save({ name: 'fixed', text: `command: rm {file}\neach-file: '*.old'\ncwd: ${stored}\n` });
    await window.go('#/tasks/saved?job=fixed');
    await folderField().fill(shown);
    await window.press('Enter');
    expect(await outcomeOfShownJob()).toBe('succeeded');
    await expect.poll(() => readdir(shown), soon).toEqual([]);
    expect(await readdir(stored)).toEqual(['a.old']);
  });

  it('a saved job shows where its relative folder leads', async () => {
    await node.api.jobFiles.save({ name: 'below', text: 'command: ls\ncwd: sub\n' });
    await window.go('#/tasks/saved?job=below');
    await folderField().fill(person);
    await window.sees(`This job runs in ${join(person, 'sub')}`);
    await window.inspect('saved-job-below');
  });

  it('a saved job has no folder of this machine, and replaces only the job that the question has shown', async () => {
    await node.api.jobFiles.save({ name: 'Pack', text: 'command: echo first' });
    await fillLongForm('echo mine', person);
    await window.click(/^File$/);
    const text = window.page.getByRole('textbox', { name: 'The job as a text' });
    await expect.poll(() => text.inputValue(), soon).toContain('echo mine');
    await text.fill(`name: Pack\ncommand: echo mine\ncwd: ${person}\n`);
    await window.click(/^Save for all machines$/);
    await window.sees('echo first');
    await window.inspect('replace-saved-job');
    await node.api.jobFiles.save({ name: 'Pack', text: 'command: echo second' });
    await window.click(/^Replace$/);
    await window.sees('echo second');
    expect(await savedText('Pack')).toBe('command: echo second');
    await window.click(/^Replace$/);
    await expect.poll(() => savedText('Pack'), soon).toContain('echo mine');
    expect(await savedText('Pack')).not.toContain(person);
    await window.page.reload();
  });

  it('a saved job says that it hides a built-in one, and which names it may have', async () => {
    const job = { name: 'compress', text: 'command: ls' };
    expect(await node.api.jobFiles.save({ ...job, askFirst: true })).toMatchObject({ inTheWay: { by: null } });
    expect(await node.api.jobFiles.save(job)).toMatchObject({ replaced: { name: 'compress', by: null } });
    await node.api.jobFiles.forget(job);
    await expect(node.api.jobFiles.save({ ...job, name: "Anna's Fotos 1/2" })).rejects.toThrow(/^A name can have/);
  });

  it('a recipe runs with the value that was entered just before Enter', async () => {
    const card = await dropNote('first\n');
    await card.getByLabel('word').fill('final');
    await window.press('Enter');
    expect(await outcomeOfShownJob()).toBe('succeeded');
    expect(await readFile(join(person, 'Downloads', 'Skein', 'note.stamped'), 'utf8')).toBe('first\nfinal\n');
  });

  it('a second drop with the same names keeps the results of the first', async () => {
    await window.click(/^Run$/, await dropNote('second\n'));
    expect(await outcomeOfShownJob()).toBe('succeeded');
    const results = join(person, 'Downloads', 'Skein');
    const texts = await Promise.all((await readdir(results)).map((name) => readFile(join(results, name), 'utf8')));
    expect(texts.toSorted()).toEqual(['first\nfinal\n', 'second\ndraft\n']);
    await window.sees(/note \(from job \d+\)\.stamped/);
    await window.inspect('second-drop');
  });

  it('a recipe starts nothing if the last change sends other files than its card has shown', async () => {
    await node.api.jobFiles.save({
      name: 'sign',
      text: "command: cat {file} {footer}\neach-file: '*.memo'\nfields: { footer: { default: short.txt } }\n",
    });
    const folder = await folderWith('letters', { 'a.memo': 'a', 'short.txt': 'b', 'long.txt': 'longer' });
    await window.go('#/tasks/start');
    await window.page
      .getByLabel('Files for the job')
      .setInputFiles((await readdir(folder)).map((name) => join(folder, name)));
    const card = window.page.getByRole('form', { name: 'sign' });
    await card.getByText('1 file, 2 B').waitFor();
    // In one turn of the page, so that no preview can come in between.
    await card.getByLabel('footer').evaluate((field: HTMLInputElement) => {
      field.value = 'long.txt';
      field.dispatchEvent(new Event('input', { bubbles: true }));
      field.form?.requestSubmit();
    });
    await window.sees('Nothing has started');
    await card.getByText('1 file, 7 B').waitFor();
    await window.inspect('recipe-changed');
    await window.click(/^Run$/, card);
    expect(await outcomeOfShownJob()).toBe('succeeded');
    expect((await node.api.tasks.show({ selector: 'last' })).view.argv).toContain('long.txt');
  });

  it('the long form runs the job file that was typed just before, and nothing if that has a mistake', async () => {
    const folder = await folderWith('typed', {});
    await fillLongForm('touch earlier', folder);
    await window.click(/^File$/);
    const text = window.page.getByRole('textbox', { name: 'The job as a text' });
    await expect.poll(() => text.inputValue(), soon).toContain('touch earlier');
    await text.fill('command: [');
    await window.press('Control+Enter');
    await window.sees('The job did not start');
    await text.fill('command: touch meant');
    await window.press('Control+Enter');
    expect(await outcomeOfShownJob()).toBe('succeeded');
    expect(await readdir(folder)).toEqual(['meant']);
  });

  it('“Keep my files as they are” holds for a whole folder, which may be given with ~', async () => {
    const folder = await folderWith('calc', { 'sum.txt': 'mine\n' });
    await fillLongForm('echo theirs > sum.txt', '~/calc');
    await addOption('project');
    await addOption('Keep my files');
    await window.click(/^Run$/);
    expect(await outcomeOfShownJob()).toBe('succeeded');
    expect(await readFile(join(folder, 'sum.txt'), 'utf8')).toBe('mine\n');
    expect((await readdir(folder)).toSorted()).toEqual([`sum (from job ${shownJob()}).txt`, 'sum.txt']);
  });

  it('takes machines and requirements as chips, in the order in which they are chosen', async () => {
    const { name } = (await node.api.swarm.overview()).view.self;
    const chip = (option: string, entry: string) =>
      window.page.getByRole('group', { name: option }).getByRole('checkbox', { name: entry });
    await fillLongForm('true', await folderWith('chips', {}));
    await addOption('Never on');
    await chip('Never on', name).check();
    await window.sees(`Cannot run on ${name}: the job excludes it`);
    await addOption('Prefer');
    await window.page.getByLabel('Prefer machines that have').fill('tag:fast');
    await window.press('Enter');
    await chip('Prefer', name).check();
    expect(await chip('Prefer', 'tag:fast').isChecked()).toBe(true);
    await window.inspect('machine-chips');
    await chip('Never on', name).uncheck();
    await window.click(/^Run$/);
    expect(await outcomeOfShownJob()).toBe('succeeded');
    const { prefer, notOn } = (await node.api.tasks.show({ selector: shownJob() ?? '' })).view;
    expect([prefer, notOn]).toEqual([['tag:fast', name], undefined]);
  });

  it('a trial says that the real run deletes the originals, and offers to keep them', async () => {
    const folder = await folderWith('logs', { 'a.txt': 'a', 'b.txt': 'b' });
    await fillLongForm('gzip {file}', folder);
    await window.page.getByRole('textbox', { name: 'Each file' }).fill('*.txt');
    await window.click('Try with one');
    await window.sees('“Run” will delete or rename your originals, as the trial did with its copy of a.txt.');
    const firstLine = window.page.getByRole('region', { name: 'Trial run' }).getByRole('status').first();
    expect(await firstLine.innerText()).toContain('your originals');
    await window.inspect('trial-deletes');
    await window.page.getByRole('region', { name: 'Trial run' }).getByText('Keep my files as they are').click();
    await window.sees('“Run” leaves your originals in place.');
    await window.click(/^Run$/);
    expect(await outcomeOfShownJob()).toBe('succeeded');
    expect((await readdir(folder)).toSorted()).toEqual(['a.txt', 'a.txt.gz', 'b.txt', 'b.txt.gz']);
  });

  it('offers a corrected script although the job’s results raise a question, and then links to the new job', async () => {
    const cwd = await folderWith('script', { 'check.sh': 'test $1 = good && echo ok > $1.out\n' });
    const submission = {
      argv: ['sh', 'check.sh', '{line}'],
      cwd,
      each: { type: 'lines' as const, lines: ['good', 'bad'] },
    };
    const { job } = await node.api.tasks.submit(submission);
    await window.go(`#/tasks/${job}`);
    await window.sees('Retry 1 task');
    await expect.poll(() => readdir(cwd), soon).toContain('good.out');
    expect((await node.api.tasks.questions({ ...submission, canAsk: true })).questions).toHaveLength(1);
    expect(await node.api.tasks.previewRetry({ selector: String(job) })).toEqual({});

    await writeFile(join(cwd, 'check.sh'), 'echo ok > $1.out\n');
    await window.page.evaluate(`dispatchEvent(new Event('focus'))`);
    await window.click('Run 1 with the current files');
    await window.click(/named files/, window.page.getByRole('dialog'));
    await expect.poll(() => readdir(cwd), soon).toContain('bad.out');
    const rerun = shownJob();
    await window.go(`#/tasks/${job}`);
    const link = window.page.getByRole('link', { name: `Continued in job ${rerun}` });
    expect(await link.getAttribute('href')).toBe(`#/tasks/${rerun}`);
    expect(await window.page.getByRole('button', { name: 'with the current files' }).count()).toBe(0);
    await window.inspect('continued-job');
  });

  it('caused no console error', () => {
    expect(window.consoleErrors).toEqual([]);
  });
});
