import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess, until } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

/** A generous timeout, because test machines are often busy with other work. */
const longTimeout = { timeout: 60_000 };
const flags = ['--slots', '2', '--session-ttl-ms', '12000'];

describe.skipIf(!hasChromium)('the window on a real swarm of three node processes', () => {
  let folder: string;
  let browser: Browser;
  let nodes: NodeProcess[] = [];
  let studio: RealWindow;
  let attic: RealWindow;
  const of = (index: number): NodeProcess => {
    const node = nodes[index];
    if (node === undefined) throw new Error(`there is no node ${index}`);
    return node;
  };

  /** Report lines for a new user's first hour: each step with its duration in seconds. */
  const firstHour: string[] = [];
  const step = (what: string, does: string, work: () => Promise<void>): void =>
    it(`${what}: ${does}`, async () => {
      const from = performance.now();
      const paused = RealWindow.screenshotTimeMs;
      await work();
      const tookMs = performance.now() - from - (RealWindow.screenshotTimeMs - paused);
      firstHour.push(`${(tookMs / 1_000).toFixed(1).padStart(6)} s  ${what}`);
    });

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-window-'));
    const ui = await buildRenderer();
    nodes = ['studio', 'render-box', 'attic'].map(
      (name) => new NodeProcess({ name, home: join(folder, name), flags: [...flags, '--ui', ui] }),
    );
    [browser] = await Promise.all([openBrowser(), ...nodes.map((node) => node.start())]);
    studio = await RealWindow.open(browser, of(0).address);
  }, 240_000);

  afterAll(async () => {
    process.stdout.write(`\nthe first hour\n${firstHour.join('\n')}\n\n`);
    await browser?.close();
    await Promise.all(nodes.map((node) => node.stop()));
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  step('found', 'founds a swarm, and shows that there is no second copy of it', async () => {
    const { page } = studio;
    await studio.sees('Create a swarm');
    expect.soft(await studio.screenshot('first-run')).toEqual([]);
    await page.getByLabel('Name of the swarm').fill('Workshop');
    await page.getByRole('button', { name: 'Create a swarm' }).click();
    await studio.sees('You are the only machine here');
  });

  step('invite and join two', 'lets two machines in after their windows have shown the same words', async () => {
    const { page } = studio;
    await studio.go('#/settings/invite');
    await page.getByLabel('How many machines').fill('2');
    await page.getByRole('button', { name: 'Make an invitation' }).click();
    const link = await page.locator('code.link-text').innerText();
    const wordsOf = (window: RealWindow): Promise<string[]> => window.page.locator('.words span').allInnerTexts();
    const join = async (node: NodeProcess): Promise<RealWindow> => {
      const joiner = await RealWindow.open(browser, node.address);
      await joiner.page.getByLabel('Invitation', { exact: true }).fill(`here you are: ${link} see you`);
      await joiner.page.getByRole('button', { name: 'Join', exact: true }).click();
      await joiner.sees('Its screen should show the same words');
      await studio.sees(`${node.name} asks to join`);
      const words = await wordsOf(joiner);
      expect(words.length).toBeGreaterThan(2);
      expect(await wordsOf(studio)).toEqual(words);
      if (node === of(1)) expect.soft(await joiner.screenshot('joining')).toEqual([]);
      await page.getByRole('button', { name: 'Same words: let it in' }).click();
      await joiner.page.getByRole('button', { name: 'Yes, for all' }).click();
      await joiner.sees('This machine belongs to “Workshop” now.');
      if (node === of(1)) await page.getByRole('button', { name: 'Yes, for all' }).click();
      for (const window of [joiner, studio]) await window.page.getByRole('button', { name: 'Done' }).click();
      return joiner;
    };
    expect.soft(await studio.screenshot('invite')).toEqual([]);
    const joined = await join(of(1));
    expect(joined.consoleErrors).toEqual([]);
    await joined.close();
    attic = await join(of(2));
    await until('three voters', 60_000, async () => {
      const { view } = await of(0).api.swarm.overview();
      return view.quorum.voters.length === 3 && view.members.reachable === 3 ? view : null;
    });
    await studio.go('#/overview');
    await studio.sees('3 of 3 online');
  });

  step('`hostname` on another machine', 'runs a command on a machine that is chosen by its name', async () => {
    const { page } = studio;
    await studio.go('#/tasks/new');
    await page.getByRole('textbox', { name: 'Command' }).fill('hostname');
    await page.getByRole('radio', { name: 'render-box' }).check();
    await studio.press('Control+Enter');
    await studio.sees('on render-box');
    await expect.poll(() => page.getByRole('log').innerText(), longTimeout).toContain(hostname());
  });

  /** The id of the job over files with unusual names. */
  let oddJob = 0;
  const oddNames = [
    ...[
      '-v',
      'it’s',
      '"quoted"',
      "o'clock",
      '$HOME',
      'a; b',
      'a\\b',
      'zwei\nZeilen',
      '{name}',
      'übung 漢字 🧶',
      '*',
      '%41',
    ],
  ];
  const sixty = Array.from({ length: 60 }, (_, at) => `${oddNames[at % oddNames.length]} ${at}.txt`);

  step('60 files with odd names', 'takes a job over files whose names a shell would trip over', async () => {
    const { page } = studio;
    const work = join(folder, 'odd names');
    await mkdir(work);
    for (const name of sixty) await writeFile(join(work, name), name);
    await studio.go('#/tasks/new');
    const command = `sh -c 'sleep 0.4; cat < "$1" > "$1.done"' sh {file}`;
    await page.getByRole('textbox', { name: 'Command' }).fill(command);
    await page.getByRole('combobox', { name: 'Folder on this machine' }).fill(work);
    await page.getByLabel('names or patterns in').fill('*.txt');
    await page.getByLabel('Name (optional)').fill('Odd names');
    await studio.click('Only the named files');
    await studio.sees('60 tasks');
    await studio.press('Control+Enter');
    await expect.poll(() => page.evaluate(() => location.hash), longTimeout).toMatch(/#\/tasks\/\d+/);
    oddJob = Number(/\d+/.exec(await page.evaluate(() => location.hash))?.[0]);
    await until('it to be at work everywhere', 60_000, async () => {
      const { view } = await of(0).api.tasks.show({ selector: String(oddJob) });
      return view.job.counts.succeeded > 5 && view.job.where.length === 3 ? view : null;
    });
  });

  step('kill a machine midway', 'brings every result home though a machine dies', async () => {
    await of(1).kill();
    await studio.go(`#/tasks/${oddJob}?tab=timeline`);
    await studio.sees('all 60 tasks succeeded');
    await studio.sees(/\d moved elsewhere/);
    expect.soft(await studio.screenshot('timeline')).toEqual([]);
    const result = (name: string) => () =>
      readFile(join(folder, 'odd names', `${name}.done`), 'utf8').catch(() => null);
    for (const name of sixty) expect(await until('a result', 60_000, result(name))).toBe(name);
    await of(1).start();
  });

  step('kill the coordinator', 'takes work at once where another machine coordinates now', async () => {
    const { view } = await of(0).api.swarm.overview();
    const victim = nodes.find(({ name }) => name === view.coordinator?.node.name) ?? of(0);
    const witness = victim === of(2) ? studio : attic;
    // Leave the page first: it would correctly log connection errors while its node is down.
    if (victim === of(0)) await studio.page.goto('about:blank');
    await victim.kill();
    await witness.go('#/tasks/new');
    await witness.page.getByRole('textbox', { name: 'Command' }).fill('echo still here');
    await witness.press('Control+Enter');
    await witness.sees('succeeded on');
    await witness.go('#/overview');
    await witness.sees('2 of 3 online');
    await victim.start();
    if (victim === of(0)) await studio.page.goto(victim.address);
    await witness.sees('3 of 3 online');
  });

  it('shows every machine on Peers, and pings one', async () => {
    const { page } = studio;
    await studio.go('#/peers');
    await page.getByRole('button', { name: 'render-box', exact: true }).click();
    await page.getByRole('button', { name: 'Ping' }).click();
    await studio.sees(/answered in/);
    expect(await page.locator('tbody tr').count()).toBe(3);
    expect.soft(await studio.screenshot('peers')).toEqual([]);
  });

  it('prefills the form with a folder, validates the typed path, and lets the user choose another', async () => {
    const { page } = studio;
    await studio.go('#/tasks/new');
    const field = page.getByRole('combobox', { name: 'Folder on this machine' });
    await expect.poll(() => field.inputValue(), longTimeout).not.toBe('');
    await field.fill(join(folder, 'nowhere'));
    await studio.sees(`There is no folder ${join(folder, 'nowhere')}`);
    await field.fill(folder);
    await studio.sees('in it.');
    await page.getByRole('button', { name: 'Choose: Folder on this machine' }).click();
    await page.getByRole('button', { name: 'attic', exact: true }).click();
    await studio.sees('journal');
    expect.soft(await studio.screenshot('choose-folder')).toEqual([]);
    await page.getByRole('button', { name: 'Use this folder' }).click();
    await expect.poll(() => field.inputValue(), longTimeout).toBe(join(folder, 'attic'));
  });

  it('submits a job over files with the form, shows it done and its results back in their folder', async () => {
    const { page } = studio;
    const work = join(folder, 'recordings');
    await mkdir(work);
    for (let at = 1; at <= 12; at++) await writeFile(join(work, `take-${at}.txt`), `recording ${at}\n`.repeat(at * 40));
    await studio.go('#/tasks/new');
    await page.getByRole('textbox', { name: 'Command' }).fill('sh -c "gzip -c {file} > {stem}.gz && wc -c {file}"');
    await page.getByRole('combobox', { name: 'Folder on this machine' }).fill(work);
    await page.getByLabel('Name (optional)').fill('Compress the recordings');
    await page.getByLabel('names or patterns in').fill('*.txt');
    await studio.click('Add option');
    await page.getByRole('option', { name: 'Bring back' }).click();
    await page.getByRole('textbox', { name: 'Bring back' }).fill('{stem}.gz');
    await studio.sees('12 tasks');
    expect.soft(await studio.screenshot('new-job')).toEqual([]);
    await studio.press('Control+Enter');
    await studio.sees('all 12 tasks succeeded');
    await until('the results', 60_000, () => readFile(join(work, 'take-12.gz')).catch(() => null));
    expect.soft(await studio.screenshot('job')).toEqual([]);
    await page.getByRole('tab', { name: 'Details' }).click();
    await page.getByText('Tasks of the job').click();
    await expect.poll(() => page.locator('tbody tr').count(), longTimeout).toBe(12);
    expect(await page.locator('tbody td:last-child').allInnerTexts()).not.toContain('—');
  });

  it('shows the output of a remote task from its first line, and streams new output', async () => {
    const { page } = studio;
    // The task waits for a file outside its folder.
    for (const node of nodes) await node.api.sandbox.set({ on: false });
    const gate = join(folder, 'gate');
    const script = `for i in $(seq 1 40); do echo "frame $i of 400 rendered"; done; while [ ! -e /.${gate} ]; do sleep 0.1; done; echo "the last frame"`;
    const { job } = await of(0).api.tasks.submit({
      name: 'Render the trailer',
      argv: ['sh', '-c', script],
      cwd: folder,
      onlyNamed: true,
      on: 'render-box',
    });
    await studio.go(`#/tasks/${job}?tab=output`);
    await studio.sees('frame 40 of 400 rendered');
    expect.soft(await studio.screenshot('output')).toEqual([]);
    // The pane follows the end of the output. Scrolling up must reach the first line and stay there.
    await page.getByText('frame 40 of 400 rendered').hover();
    await page.mouse.wheel(0, -20_000);
    await studio.sees('frame 1 of 400 rendered');
    await page.mouse.wheel(0, 20_000);
    await writeFile(gate, '');
    await studio.sees('the last frame');
    await expect.poll(() => page.getByText('succeeded on render-box').count(), { timeout: 60_000 }).toBe(1);
  });

  it('reports immediately that no machine has the executable, with exit code 127', async () => {
    const { job } = await of(0).api.tasks.submit({
      argv: ['no-such-program-anywhere'],
      cwd: folder,
      onlyNamed: true,
      retries: 3,
    });
    await studio.go(`#/tasks/${job}`);
    await studio.sees(/none of .* has no-such-program-anywhere/);
    const { view } = await until('its end', 60_000, async () => {
      const shown = await of(0).api.tasks.show({ selector: String(job) });
      return shown.view.job.state === 'failed' ? shown : null;
    });
    expect(view.tasks[0]?.attempts.at(-1)).toMatchObject({ exitCode: 127 });
    await studio.go('#/tasks');
    await studio.sees('Render the trailer');
    expect.soft(await studio.screenshot('tasks')).toEqual([]);
  });

  step(
    'one lock from two machines',
    'shows who holds a lock and who waits, and takes it away only with its name typed and a reason',
    async () => {
      const { page } = studio;
      const leave = new AbortController();
      const hold = async (
        node: NodeProcess,
        label: string,
      ): Promise<AsyncIterator<{ type: string; token?: number }>> => {
        const events = await node.api.locks.hold({ name: 'nightly-backup', label }, { signal: leave.signal });
        return events[Symbol.asyncIterator]();
      };
      const first = await hold(of(1), 'backup.sh --full');
      const granted = (await first.next()).value as { type: string; token: number };
      expect(granted.type).toBe('granted');
      const second = await hold(of(2), 'backup.sh --photos');
      expect((await second.next()).value).toMatchObject({ type: 'waiting', position: 1 });
      const { job } = await of(0).api.tasks.submit({
        name: 'Render the film',
        argv: ['sleep', '600'],
        each: { type: 'range', from: 1, to: 5 },
        cwd: folder,
      });
      await studio.go('#/overview');
      await studio.sees('nightly-backup');
      await studio.page.getByRole('contentinfo').getByText('Working').waitFor();
      expect.soft(await studio.screenshot('overview')).toEqual([]);
      await of(0).api.tasks.cancel({ selector: String(job) });
      await studio.go('#/locks/nightly-backup');
      await studio.sees('backup.sh --full');
      await studio.sees('backup.sh --photos');
      expect.soft(await studio.screenshot('locks')).toEqual([]);
      await page.getByRole('button', { name: 'Force release…' }).click();
      const release = page.getByRole('button', { name: 'Force release', exact: true });
      expect(await release.isDisabled()).toBe(true);
      await page.getByLabel('Why').fill('The machine hangs');
      await page.getByLabel(/Type the lock’s name/).fill('nightly-backup');
      expect.soft(await studio.screenshot('force-release')).toEqual([]);
      await page.getByRole('dialog').getByText('Details').click();
      await studio.sees(`--token ${granted.token}`);
      await release.click();
      expect((await first.next()).value).toMatchObject({ type: 'lost' });
      const next = (await second.next()).value as { type: string; token: number };
      expect(next).toMatchObject({ type: 'granted' });
      expect(next.token).toBeGreaterThan(granted.token);
      await studio.sees(/Held by a program on \S+ \(backup.sh --photos\)\./);
      leave.abort();
    },
  );

  step(
    'one failing file explained and mended',
    'says why a task failed, and runs it with the file as it is now',
    async () => {
      const { page } = studio;
      const work = join(folder, 'prices');
      await mkdir(work);
      for (const name of ['a.csv', 'b.csv', 'c.csv']) await writeFile(join(work, name), 'price');
      await writeFile(join(work, 'c.csv'), 'cost');
      const script =
        'echo "reading $0"; if ! grep -q price $0; then echo "no column “price” in $0" >&2; exit 3; fi; echo done';
      const { job } = await of(0).api.tasks.submit({
        argv: ['sh', '-c', script, '{file}'],
        each: { type: 'files', globs: ['*.csv'] },
        cwd: work,
        onlyNamed: true,
        createdFiles: false,
      });
      await studio.go(`#/tasks/${job}`);
      await studio.sees('1 failed, 2 succeeded');
      const first = page.locator('tbody tr').first();
      await expect
        .poll(() => first.innerText(), longTimeout)
        .toMatch(/c\.csv[\s\S]*no column “price” in c\.csv\s*exit code 3/);
      expect.soft(await studio.screenshot('failed-job')).toEqual([]);
      await first.getByRole('button').click();
      await studio.sees('2 lines');
      expect(await page.getByRole('log').innerText()).toMatch(/reading c\.csv[\s\S]*no column “price” in c\.csv/);
      await page.getByRole('button', { name: 'stderr' }).click();
      await studio.sees('1 line,');
      await writeFile(join(work, 'c.csv'), 'price');
      await page.getByRole('button', { name: 'Run again' }).click();
      await studio.sees('all 3 tasks succeeded');
    },
  );

  step('“why does it wait” answered with a button', 'says who keeps a job waiting, and goes past them', async () => {
    const { page } = studio;
    await of(2).api.policy.set({ accepts: { from: 'nobody' } });
    const { job } = await of(0).api.tasks.submit({
      name: 'Patient',
      argv: ['echo', 'at last'],
      cwd: folder,
      on: 'attic',
    });
    await studio.go(`#/tasks/${job}`);
    await studio.sees('Let attic accept work from the submitting machine. That can be done on attic.');
    await page.getByRole('button', { name: 'Run it on any machine…' }).click();
    await studio.sees('Run my own command');
    await studio.press('Control+Enter');
    const summary = () => page.getByRole('region', { name: 'Summary' }).innerText();
    await expect.poll(summary, longTimeout).toMatch(/succeeded\s+on (studio|render-box)/);
    await of(2).api.policy.set({ accepts: { from: 'everyone' } });
  });

  step('do it again', 'runs a whole job once more with one click', async () => {
    const { page } = studio;
    await studio.go(`#/tasks/${oddJob}`);
    await page.getByRole('button', { name: 'Run again' }).click();
    await expect.poll(() => page.evaluate(() => location.hash), longTimeout).not.toBe(`#/tasks/${oddJob}`);
    await studio.sees('all 60 tasks succeeded');
  });

  it('acquires a lock manually, which blocks a client on another machine until it is released', async () => {
    const { page } = studio;
    await studio.go('#/locks');
    await page.getByRole('button', { name: 'Take a lock' }).click();
    await page.getByLabel('Lock', { exact: true }).fill('archive disk');
    await page.getByLabel('Purpose (optional)').fill('I sort the old tapes');
    await page.getByRole('button', { name: 'Take it', exact: true }).click();
    await studio.sees('“archive disk” is yours.');
    const { api } = of(2);
    await until('the others to know why', 60_000, async () => {
      const { locks } = (await api.locks.list()).view;
      return locks.find(({ name }) => name === 'archive disk')?.holder?.label === 'I sort the old tapes' ? true : null;
    });
    await expect(api.locks.acquire({ name: 'archive disk' })).rejects.toThrow();
    expect.soft(await studio.screenshot('lock-by-hand')).toEqual([]);
    await page.getByRole('button', { name: 'Release', exact: true }).click();
    await studio.sees('“archive disk” was released.');
    const { token } = await api.locks.acquire({ name: 'archive disk' });
    await api.locks.release({ names: ['archive disk'], token });
  });

  it('shows values, says when an edited value has changed, and follows changes made elsewhere', async () => {
    const { page } = studio;
    await of(1).api.kv.put({ key: 'release/current', value: 'trailer-7' });
    await of(2).api.kv.put({ key: 'render/quality', value: 'high' });
    await studio.go('#/values');
    await studio.sees('trailer-7');
    await page.getByRole('button', { name: 'release/current' }).click();
    await page.getByLabel('Value').fill('trailer-8');
    await of(1).api.kv.put({ key: 'release/current', value: 'trailer-7b' });
    await studio.sees('while you typed');
    await page.getByRole('button', { name: 'Save mine' }).click();
    await until('the value', 60_000, async () => {
      const { entry } = await of(2).api.kv.get({ key: 'release/current' });
      return entry?.value === 'trailer-8' ? entry : null;
    });
    await studio.sees('Live changes');
    expect.soft(await studio.screenshot('values')).toEqual([]);
  });

  it('shows the consensus state: ballot, voters with lag and disk latency, history and log tail', async () => {
    const { page } = studio;
    await studio.go('#/consensus');
    await studio.sees('1 of 3 voters can go offline without interrupting work.');
    await expect.poll(() => page.getByRole('row').count(), { timeout: 60_000 }).toBe(4);
    await expect.poll(() => page.locator('tbody').innerText(), { timeout: 60_000 }).toMatch(/render-box[\s\S]* ms/);
    await studio.sees(/has coordinated for/);
    expect.soft(await studio.screenshot('consensus')).toEqual([]);
    await page.getByRole('button', { name: 'Log', exact: true }).click();
    await of(1).api.kv.put({ key: 'seen/in-the-log', value: 'yes' });
    await studio.sees('seen/in-the-log');
    expect.soft(await studio.screenshot('consensus-log')).toEqual([]);
  });

  it('can be driven by the keyboard alone', async () => {
    const { page } = studio;
    await studio.go('#/overview');
    await studio.sees('Activity');
    await page.locator('body').click({ position: { x: 1_200, y: 5 } });
    await studio.press('g', 't');
    await studio.sees('Compress the recordings');
    await studio.press('j', 'j', 'Enter');
    await expect.poll(() => page.evaluate(() => location.hash), longTimeout).toMatch(/#\/tasks\/\d+/);
    await studio.press('Escape');
    await expect.poll(() => page.evaluate(() => location.hash), longTimeout).toBe('#/tasks');
    await studio.press('Control+k');
    await page.keyboard.type('attic');
    expect.soft(await studio.screenshot('palette')).toEqual([]);
    await studio.press('Enter');
    await expect.poll(() => page.evaluate(() => location.hash), longTimeout).toMatch(/#\/peers\//);
    await studio.sees('How busy it was');
    await studio.press('n');
    await page.getByRole('textbox', { name: 'Command' }).waitFor();
    await page.keyboard.type('echo by-keyboard-alone');
    await studio.press('Control+Enter');
    await studio.sees('by-keyboard-alone');
    await page.locator('body').click({ position: { x: 1_200, y: 5 } });
    await studio.press('?');
    await studio.sees('Keyboard shortcuts');
    await studio.press('Escape');
  });

  it('reports a lost majority, and the age of the data shown', async () => {
    const { page } = studio;
    const leave = new AbortController();
    const held = await of(0).api.locks.hold(
      { name: 'nightly-backup', label: 'backup.sh --full' },
      { signal: leave.signal },
    );
    // Call the iterator directly: leaving a `for await` loop would end the call and release the lock.
    const events = held[Symbol.asyncIterator]();
    let granted = false;
    while (!granted) {
      const event = await events.next();
      granted = event.done !== true && (event.value as { readonly type: string }).type === 'granted';
    }
    await Promise.all([of(1).kill(), of(2).kill()]);
    await studio.go('#/locks');
    await studio.sees(/No majority/);
    await studio.sees(/Last known · \d+/);
    await studio.sees('unknown');
    expect.soft(await studio.screenshot('locks-no-majority')).toEqual([]);
    await studio.go('#/overview');
    await studio.sees(/Last known · \d+/);
    expect.soft(await studio.screenshot('no-majority')).toEqual([]);
    await studio.go('#/consensus');
    await studio.sees(/The swarm is waiting for/);
    await studio.sees(/1 of 3 voters can be reached and 2 are needed/);
    expect.soft(await studio.screenshot('consensus-no-majority')).toEqual([]);
    await page.getByRole('button', { name: 'Continue without them…' }).click();
    await studio.sees(/have votes and cannot be reached/);
    expect.soft(await studio.screenshot('force-quorum')).toEqual([]);
    await page.getByRole('button', { name: 'Keep waiting' }).click();
    await studio.go('#/locks/nightly-backup');
    expect(await page.getByRole('button', { name: 'Force release…' }).isDisabled()).toBe(true);
    await Promise.all([of(1).start(), of(2).start()]);
    await page
      .getByText(/No majority/)
      .first()
      .waitFor({ state: 'detached', timeout: 90_000 });
  });

  it('removes a member only after its name is typed', async () => {
    const { page } = studio;
    await studio.go('#/peers/attic?tab=manage');
    await page.getByRole('button', { name: 'Remove from the swarm…' }).click();
    const remove = page.getByRole('button', { name: 'Remove', exact: true });
    expect(await remove.isDisabled()).toBe(true);
    await page.getByLabel(/Type the machine’s name/).fill('attic');
    expect.soft(await studio.screenshot('remove-member')).toEqual([]);
    await remove.click();
    await studio.sees('attic is no longer a member.');
    await until('the removal everywhere', 60_000, async () => {
      const { view } = await of(1).api.swarm.overview();
      return view.members.total === 2 ? view : null;
    });
  });

  it('caused no CSP violation or console error in the tests above', () => {
    expect(studio.consoleErrors).toEqual([]);
  });
});
