import { mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess, until } from '../../../scripts/swarm/node-process.ts';
import { joinSwarm } from '../../../shared/contract/client.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const longTimeout = { timeout: 60_000 };
/** A one-pixel PNG, in base64. */
const onePixel = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';

describe.skipIf(!hasChromium)('the job pages, on one real node', () => {
  let folder: string;
  let work: string;
  let browser: Browser;
  let node: NodeProcess;
  let window: RealWindow;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-jobs-'));
    work = join(folder, 'work');
    await mkdir(work);
    const ui = await buildRenderer();
    node = new NodeProcess({ name: 'studio', home: join(folder, 'studio'), flags: ['--slots', '2', '--ui', ui] });
    [browser] = await Promise.all([openBrowser(), node.start()]);
    await node.api.swarm.create({ name: 'Workshop' });
    for (const name of ['a.csv', 'b.csv']) await writeFile(join(work, name), name);
    window = await RealWindow.open(browser, node.address);
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await node?.stop();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  it('name the failed items by their cause', async () => {
    const argv = ['sh', '-c', 'echo "the column total is missing" >&2; test ! -e {file}'];
    const { job } = await node.api.tasks.submit({
      argv,
      cwd: work,
      onlyNamed: true,
      each: { type: 'files', globs: ['*.csv'] },
    });
    await window.go(`#/tasks/${job}`);
    await window.sees('Retry 2 tasks');
    const failure = window.page.getByRole('region', { name: 'Failed' });
    await expect.poll(() => failure.innerText(), longTimeout).toMatch(/Failed: a.csv and b.csv\s+on studio/);
    expect((await failure.innerText()).match(/the column total is missing/g)).toHaveLength(1);
    expect.soft(await window.screenshot('failed-items')).toEqual([]);
  });

  it('show the results of a job, with thumbnails and text previews, and let the browser download them', async () => {
    const { page } = window;
    const script = `mkdir -p out; printf %s ${onePixel} | base64 -d > out/dot.png; echo '<b>5 rows</b>' > out/report.html`;
    const { job } = await node.api.tasks.submit({
      argv: ['sh', '-c', script],
      cwd: work,
      onlyNamed: true,
      outputs: ['out'],
    });
    await until('the results', 60_000, async () => {
      const { view } = await node.api.tasks.show({ selector: String(job) });
      return view.job.delivery?.delivered === 1 ? view : null;
    });
    await window.go(`#/tasks/${job}`);
    await window.sees('2 files in');
    await expect.poll(() => page.locator('canvas:visible').count(), longTimeout).toBe(1);
    expect.soft(await window.screenshot('results')).toEqual([]);
    await page.getByRole('button', { name: 'out/report.html', exact: true }).click();
    await expect.poll(() => page.locator('.whole pre').innerText(), longTimeout).toContain('<b>5 rows</b>');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Download out/report.html' }).click(),
    ]);
    expect(download.suggestedFilename()).toBe('report.html');
    expect(await readFile(await download.path(), 'utf8')).toBe('<b>5 rows</b>\n');
    const saved = await fetch(download.url());
    expect(Object.fromEntries(saved.headers)).toMatchObject({
      'content-type': 'application/octet-stream',
      'content-disposition': "attachment; filename*=UTF-8''report.html",
      'x-content-type-options': 'nosniff',
    });
    expect((await fetch(`${download.url()}x`)).status).toBe(404);
    const [all] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Download all' }).click(),
    ]);
    expect(all.suggestedFilename()).toBe(`job-${job}.zip`);
    const archive = await readFile(await all.path());
    expect(['out/dot.png', 'out/report.html', '<b>5 rows</b>'].every((text) => archive.includes(text))).toBe(true);
  });

  it('do not follow symlinks out of the results folder, and mark files that no longer exist', async () => {
    const elsewhere = join(folder, 'elsewhere');
    await mkdir(elsewhere);
    await writeFile(join(elsewhere, 'report.html'), 'private');
    await rename(join(work, 'out'), join(work, 'kept'));
    const { view } = await node.api.tasks.list();
    const selector = String(view.jobs[0]?.id);
    const { files } = await node.api.results.list({ selector });
    expect(files.map(({ name, state }) => [name, state])).toEqual([
      ['out/dot.png', 'gone'],
      ['out/report.html', 'gone'],
    ]);
    await symlink(elsewhere, join(work, 'out'));
    const read = node.api.results.read({ selector, task: 0, path: 'out/report.html' });
    await expect(read).rejects.toMatchObject({ message: expect.stringContaining('a link that leads out') });
    await expect(node.api.results.read({ selector, task: 0, path: '../a.csv' })).rejects.toThrow('is not in');
  });

  it('summarise test reports in the list, and name the failed tests when a report is opened', async () => {
    const { page } = window;
    const reports = fileURLToPath(new URL('../../fixtures/test-reports', import.meta.url));
    const { job } = await node.api.tasks.submit({
      argv: ['cp', '-r', reports, 'reports'],
      cwd: work,
      outputs: ['reports'],
    });
    await window.go(`#/tasks/${job}?tab=results`);
    const beside = async (name: string): Promise<string> => {
      const row = page.locator('li.file-row', { hasText: `reports/${name}.xml` });
      await row.scrollIntoViewIfNeeded();
      return row.locator('.hint').first().innerText();
    };
    for (const [name, summary] of [
      ['cut-off', ' B'],
      ['go', '2 tests, 2 failed, 4 ms'],
      ['maven', '3 tests, 1 failed, 1 flaky, 18 min 3 s'],
      ['nextest', '3 tests, 1 flaky, 840 ms'],
      ['node', '4 tests, 1 failed, 1 skipped, 7 ms'],
      ['phpunit', '4 tests, 2 failed, 1 skipped, 20 ms'],
      ['playwright', '2 tests, 3.5 s'],
      ['pytest', '4 tests, 2 failed, 1 skipped, 105 ms'],
      ['vitest', '4 tests, 1 failed, 1 skipped, 20 ms'],
    ] as const)
      await expect.poll(() => beside(name), longTimeout).toMatch(new RegExp(`${summary}$`));
    await page.getByRole('button', { name: 'reports/pytest.xml', exact: true }).click();
    const whole = page.locator('.whole');
    await expect.poll(() => whole.getByRole('listitem').count(), longTimeout).toBe(2);
    expect(await whole.innerText()).toMatch(/test_discount.*assert 17\.99 == 18\.0.*test_receipt.*no printer red/s);
    await whole.scrollIntoViewIfNeeded();
    expect.soft(await window.screenshot('test-reports')).toEqual([]);
  });

  it('show frames of a video with their timestamps, or explain why there are none', async () => {
    const { page } = window;
    const videos = fileURLToPath(new URL('../../fixtures/videos', import.meta.url));
    const script = `cp -r "$0" videos; cd videos; head -c 3000 vp9.webm > cut-off.webm; head -c 3000 h265.mp4 > cut-off.mp4`;
    const { job } = await node.api.tasks.submit({
      argv: ['sh', '-c', script, videos],
      cwd: work,
      onlyNamed: true,
      outputs: ['videos'],
    });
    await window.go(`#/tasks/${job}?tab=results`);
    await page.locator('li.file-row', { hasText: 'videos/vp9.webm' }).scrollIntoViewIfNeeded();
    await expect.poll(() => page.locator('canvas:visible').count(), longTimeout).toBe(2);
    const opened = async (name: string, last: string): Promise<string> => {
      if (await page.getByRole('dialog').isVisible()) await page.keyboard.press('Escape');
      await page.getByRole('button', { name: `videos/${name}`, exact: true }).click();
      const whole = page.getByRole('dialog').locator('.preview');
      await whole.getByText(last).waitFor();
      return (await whole.innerText()).replaceAll(/\s+/g, ' ');
    };
    const times = '1.0 s 3.0 s 5.0 s 7.0 s 9.0 s 11 s 13 s 15 s';
    expect(await opened('vp9.webm', '15 s')).toBe(`16 s · 160 × 90 pixels ${times}`);
    expect.soft(await window.screenshot('video')).toEqual([]);
    const cutOff = 'This video seems to be damaged or cut off.';
    expect(await opened('cut-off.webm', cutOff)).toBe(`16 s · 160 × 90 pixels 1.0 s 2.0 s ${cutOff}`);
    expect(await opened('cut-off.mp4', cutOff)).toBe(cutOff);
    const unknown = 'Videos in H.265 cannot be decoded here.';
    expect(await opened('h265.mp4', unknown)).toBe(`16 s · 160 × 90 pixels ${unknown}`);
    await page.keyboard.press('Escape');
  });

  it('list uncollected files, and offer a rerun that collects them', async () => {
    const { page } = window;
    const each = { type: 'files' as const, globs: ['a.csv', 'b.csv'] };
    const { job } = await node.api.tasks.submit({
      argv: ['gzip', '-k', '{file}'],
      each,
      cwd: work,
      createdFiles: false,
    });
    await window.go(`#/tasks/${job}`);
    await window.sees('a.csv.gz and b.csv.gz');
    await page.getByRole('button', { name: 'Run again and bring back {file}.gz' }).click();
    await expect
      .poll(() => page.getByRole('textbox', { name: 'Bring back' }).inputValue(), longTimeout)
      .toBe('{file}.gz');
    await expect.poll(() => page.getByRole('textbox', { name: 'Command' }).inputValue()).toBe('gzip -k {file}');
  });

  it('explain why a job is waiting, and link to the setting', async () => {
    const { page } = window;
    await node.api.policy.set({ slots: 1 });
    const { job } = await node.api.tasks.submit({ argv: ['true'], cwd: work, slots: 2 });
    await page.setViewportSize({ width: 360, height: 780 });
    await window.go('#/tasks');
    // The click is forced because the job's name link covers the whole row.
    await page
      .getByText('studio may not run it: runs 1 at a time, and a task of this job counts as 2')
      .click({ force: true });
    await expect.poll(() => page.evaluate(() => location.hash), longTimeout).toBe(`#/tasks/${job}`);
    await node.api.policy.pause({ forMs: null });
    await window.sees('Resume studio. Let studio run 2 tasks at a time.');
    expect.soft(await window.screenshot('advice')).toEqual([]);
    await page.getByRole('button', { name: 'Resume studio' }).click();
    await expect.poll(async () => (await node.api.policy.get()).paused, longTimeout).toBeNull();
    await page.getByRole('button', { name: 'Change what may run here' }).click();
    await window.sees('Run work from');
  });

  it('follow task output to its last line, however fast it is written, until the user scrolls up', async () => {
    const { page } = window;
    const script = `let at = 0;
    const say = (lines) => console.log(Array.from({ length: lines }, () => 'this is line ' + ++at).join('\\n'));
    say(60_000);
    const more = setInterval(() => { say(50); if (at === 70_000) clearInterval(more); }, 10);`;
    const { job } = await node.api.tasks.submit({ argv: [process.execPath, '-e', script], cwd: work, onlyNamed: true });
    const follow = page.getByRole('button', { name: 'Follow' });
    // The Follow button appears whenever the view stops following, even briefly, so count its appearances.
    const stops = await page.evaluateHandle(() => {
      const seen = { count: 0 };
      const look = (): void => void (seen.count += document.querySelector('button.follow') === null ? 0 : 1);
      new MutationObserver(look).observe(document.body, { childList: true, subtree: true });
      return seen;
    });
    await window.go(`#/tasks/${job}?tab=output`);
    await window.sees('this is line 70000');
    expect(await stops.evaluate(({ count }) => count)).toBe(0);

    const endless = `setInterval(() => console.log(Array(50).fill('and so on').join('\\n')), 10)`;
    const { job: longer } = await node.api.tasks.submit({
      argv: [process.execPath, '-e', endless],
      cwd: work,
      onlyNamed: true,
    });
    await window.go(`#/tasks/${longer}?tab=output`);
    await window.sees('and so on');
    await page.getByRole('log').hover();
    await page.waitForTimeout(1_000);
    for (let time = 0; time < 10; time++) {
      await page.mouse.wheel(0, -300);
      await follow.waitFor();
      await follow.click();
      await follow.waitFor({ state: 'detached' });
    }
    await page.mouse.wheel(0, -300);
    await follow.waitFor();
    // New lines keep arriving, but must not change the scroll position.
    const offset = (): Promise<number> => page.getByRole('log').evaluate(({ scrollTop }) => scrollTop);
    const before = await offset();
    await page.getByRole('button', { name: /^Follow · [\d,]+ new$/ }).waitFor();
    await page.waitForTimeout(1_000);
    expect(await offset()).toBe(before);
    await follow.click();
    await follow.waitFor({ state: 'detached' });
    await node.api.tasks.cancel({ selector: String(longer) });
  }, 120_000);

  it('fetch large results that stayed on another machine', async () => {
    const attic = new NodeProcess({ name: 'attic', home: join(folder, 'attic') });
    await attic.start();
    try {
      await joinSwarm(attic.api, (await node.api.swarm.invite({ autoApprove: true })).link);
      await attic.api.policy.set({ accepts: { from: 'everyone' } });
      const script = 'echo done > report.txt; seq 10000 | xargs mkdir';
      const asked = { argv: ['sh', '-c', script], cwd: work, onlyNamed: true, outputFolder: 'large', on: 'attic' };
      // Only the results of a job from before 0.9 are deferred.
      const { job } = await node.api.tasks.submit({
        ...asked,
        onlyNamed: true,
        fixedInputs: true,
        delivery: { defersLargeResults: true },
      });
      await window.page.setViewportSize({ width: 1_360, height: 860 });
      await window.go(`#/tasks/${job}`);
      await window.sees('are still on attic');
      expect(await window.screenshot('deferred-results')).toEqual([]);
      await window.page.getByRole('button', { name: 'Fetch results' }).click();
      await window.page.getByRole('tab', { name: 'Details' }).click();
      await window.sees('The results of 1 task are in');
      expect(await readFile(join(work, 'large', 'report.txt'), 'utf8')).toBe('done\n');
    } finally {
      await attic.stop();
    }
  });

  it('page through an output that is too long to show at once', async () => {
    const { job } = await node.api.tasks.submit({ argv: ['seq', '450000'], cwd: work });
    const lastLine = () => window.page.locator('.log .line .text').last().innerText();
    await window.go(`#/tasks/${job}`);
    await window.sees('Lines 250,001 to 450,000');
    for (const [button, first, last] of [
      ['Earlier', '50,001', 250],
      ['Earlier', '1', 50],
      ['Later', '50,001', 250],
      ['Later', '250,001', 450],
    ] as const) {
      await window.click(button);
      await window.sees(`Lines ${first} to ${last},000`);
      await expect.poll(lastLine).toBe(`${last}000`);
    }
    await window.inspect('long-output');
  });

  it('copy all lines of a selection that was scrolled', async () => {
    const { page } = window;
    const { job } = await node.api.tasks.submit({ argv: ['seq', '-f', 'row%g', '300'], cwd: work });
    await window.go(`#/tasks/${job}`);
    const line = (number: number) => page.getByRole('log').getByText(`row${number}`, { exact: true });
    const { width = 0 } = (await line(299).boundingBox()) ?? {};
    await line(299).click({ position: { x: width - 1, y: 8 } });
    await page.mouse.wheel(0, -20_000);
    await line(2).click({ position: { x: 1, y: 8 }, modifiers: ['Shift'] });
    await window.press('Control+c');
    // Skein’s pages may not read the clipboard.
    const editor = await page.context().newPage();
    await editor.setContent('<textarea autofocus></textarea>');
    await editor.locator('textarea').press('Control+v');
    const rows = Array.from({ length: 298 }, (_, at) => `row${at + 2}`);
    expect(await editor.locator('textarea').inputValue()).toBe(rows.join('\n'));
    await editor.close();
  });

  it('say what becomes of Undo before a job is removed, and still offer it at the job’s address', async () => {
    const { page } = window;
    await writeFile(join(work, 'old.log'), 'mine');
    const each = { type: 'files' as const, globs: ['old.log'] };
    const { job } = await node.api.tasks.submit({
      argv: ['gzip', '{file}'],
      each,
      cwd: work,
      createdFiles: true,
      apply: true,
    });
    await window.go(`#/tasks/${job}`);
    await page.getByRole('region', { name: 'Changes to your files' }).getByText('deleted').waitFor(longTimeout);
    await window.inspect('changed-files');
    await window.click('Remove…');
    await window.sees('choose Undo first');
    await window.click('Remove', page.getByRole('dialog'));
    await page.getByRole('heading', { name: 'Tasks' }).waitFor();
    await window.go(`#/tasks/${job}`);
    await window.click('Undo');
    await window.click('Undo', page.getByRole('dialog'));
    await expect.poll(() => readFile(join(work, 'old.log'), 'utf8').catch(() => ''), longTimeout).toBe('mine');
  });

  it('replace a file that the user has changed only after a confirmation, and the job then succeeds', async () => {
    const { page } = window;
    const path = join(work, 'taken');
    await writeFile(path, 'mine');
    const argv = ['sh', '-c', 'printf new > t$(echo aken)'];
    const { job } = await node.api.tasks.submit({ argv, cwd: work, onlyNamed: true });
    const stateOf = async () => (await node.api.tasks.show({ selector: String(job) })).view.job.state;
    await expect.poll(stateOf, longTimeout).toBe('failed');
    await writeFile(path, 'edited');
    await window.go(`#/tasks/${job}`);
    await window.click('Apply anyway');
    await page.getByRole('dialog').getByText('Undo brings it back').waitFor(longTimeout);
    await page.getByRole('dialog').getByText('taken', { exact: true }).waitFor();
    await window.click('Apply anyway', page.getByRole('dialog'));
    await expect.poll(stateOf, longTimeout).toBe('succeeded');
    expect(await readFile(path, 'utf8')).toBe('new');
  });

  it('caused no CSP violation or console error in the tests above', () => {
    expect(window.consoleErrors).toEqual([]);
  });

  it('show a message about a file in German, whatever the file is called', async () => {
    const name = 'Dr. No, part 2: clip 1.5 s.txt';
    const argv = ['sh', '-c', 'mkdir made; ln -s ../../elsewhere "made/$0"', name];
    const { job } = await node.api.tasks.submit({ argv, cwd: work, onlyNamed: true, outputs: ['made'] });
    await window.page.evaluate(() => localStorage.setItem('skein.language', 'de'));
    await window.go(`#/tasks/${job}`);
    await window.page.reload();
    await window.sees(`made/${name} zeigt auf ../../elsewhere, das es nicht gibt`);
  });
});
