/** Any name that Skein accepts works in every list and form. `SEED=7` draws other names. */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser, Locator } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
import { pageIds } from '../../../src-renderer/state/router.svelte.ts';
import { UserShell } from '../../integration/docs/user-shell.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { drawNames } from './awkward-names.ts';
import { RealWindow } from './real-window.ts';

const soon = { timeout: 30_000 };
const drawn = await drawNames();
/** The names that the machines get in the first test. */
const named = { desk: drawn.machine.long, laptop: drawn.machine.mixed, nas: 'all' };
type Machine = keyof typeof named;

describe.skipIf(!hasChromium)('awkward names', { timeout: 120_000 }, () => {
  let browser: Browser;
  let swarm: LocalSwarm;
  let shell: UserShell;
  /** The window of the desk, which is an admin. */
  let window: RealWindow;
  /** The window of the laptop, which is not. */
  let memberWindow: RealWindow;
  const node = (name: Machine) => swarm.nodes.find((each) => each.name === name) ?? expect.unreachable(name);
  const desk = () => node('desk').api;
  const idOf = async (name: Machine) => (await node(name).api.swarm.overview()).view.self.id;
  const peers = async () => (await desk().peers.list()).view.peers;
  const jobs = async () => (await desk().tasks.list()).view.jobs;
  const namesOf = (items: readonly { readonly name: string }[]) => items.map(({ name }) => name);
  const dialog = (of = window) => of.page.getByRole('dialog');
  const pane = () => window.page.locator('main aside');
  const field = (label: string | RegExp, within: Locator = window.page.locator('body')) =>
    within.getByLabel(label, { exact: true });
  /** The elements that show exactly this name. Playwright's own matching would ignore spaces. */
  const showing = (name: string, selector: string) =>
    window.page.locator(selector, {
      has: window.page.locator('bdi', { hasText: new RegExp(`^${RegExp.escape(name)}$`) }),
    });
  const row = (name: string) => showing(name, 'main tbody button');

  /** Nothing is wider than its box, unless it is cut off on purpose, and no name has become markup. */
  async function expectFit(what: string, { page } = window): Promise<void> {
    await page.locator('main .skeleton').first().waitFor({ state: 'detached' });
    const boxes = page.locator(
      'body, main, nav, footer, dialog, .card, .table-scroll, td, li, .chip, .button, [role=radiogroup]',
    );
    const tooWide = await boxes.evaluateAll((all) =>
      all
        .filter((box) => box.clientWidth > 1 && box.scrollWidth > box.clientWidth + 1)
        .filter((box) => getComputedStyle(box).textOverflow !== 'ellipsis')
        .map((box) => `${box.tagName} ${box.className}: ${box.textContent.slice(0, 60)}`),
    );
    expect.soft(tooWide, what).toEqual([]);
    expect.soft(await page.locator('b', { hasText: /^g$/ }).count(), what).toBe(0);
  }

  /** Opens a row, and checks that its details show the name as it is, also after a reload. */
  async function open(name: string): Promise<void> {
    const title = () => pane().locator('h2').first().innerText();
    await row(name).click();
    await expect.poll(title, soon).toBe(name);
    await window.page.reload();
    await row(name).waitFor();
    await expect.poll(title, soon).toBe(name);
  }

  async function confirm(button: string, of = window): Promise<void> {
    await expectFit(`the dialog for ${button}`, of);
    await dialog(of).getByRole('button', { name: button, exact: true }).click();
    await dialog(of).waitFor({ state: 'detached' });
  }

  async function addOption(label: string): Promise<void> {
    await window.click('Add option');
    await window.page.keyboard.type(label);
    await window.press('Enter');
  }

  /** Runs `start`, and returns the job that it has started once that has succeeded. */
  async function jobOf(start: () => Promise<unknown>) {
    const before = new Set((await jobs()).map(({ id }) => id));
    const started = async () => (await jobs()).find(({ id }) => !before.has(id));
    await start();
    await expect.poll(async () => (await started())?.state, soon).toBe('succeeded');
    return (await desk().tasks.show({ selector: String((await started())?.id) })).view;
  }

  beforeAll(async () => {
    shell = await UserShell.create();
    const flags = ['--slots', '2', '--ui', await buildRenderer()];
    const environment = { HOME: shell.home, XDG_CONFIG_HOME: '' };
    const build = (name: string, home: string) => new NodeProcess({ name, home, flags, environment });
    swarm = await LocalSwarm.found({ name: drawn.swarm.mixed, machines: Object.keys(named), build });
    await desk().management.setRole({ machine: 'laptop', role: 'worker' });
    browser = await openBrowser();
    window = await RealWindow.open(browser, node('desk').address);
    memberWindow = await RealWindow.open(browser, node('laptop').address);
    for (const each of [window, memberWindow]) await each.sees('3 of 3 online');
  }, 240_000);

  afterEach(async () => {
    await window.press('Escape');
    expect(window.consoleErrors.splice(0)).toEqual([]);
  });

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
    await rm(shell.home, { recursive: true, force: true, maxRetries: 5 });
  }, 60_000);

  it('lets a member that is no admin rename its own machine, and says why a name is refused', async () => {
    for (const machine of ['desk', 'nas'] as const)
      await node(machine).api.management.rename({ machine, name: named[machine] });
    for (const { api } of swarm.nodes)
      await expect
        .poll(async () => namesOf((await api.peers.list()).view.peers), soon)
        .toEqual(expect.arrayContaining([named.desk, named.nas]));
    const id = await idOf('laptop');
    await memberWindow.go(`#/peers/${id}?tab=manage`);
    await memberWindow.click('Rename…');
    const refusals = [
      [`${named.desk}x`, 'has 1 to 60 characters'],
      ['ALL', 'Another machine is already called “ALL”'],
      ['desk', 'Another machine was called “desk”'],
    ] as const;
    for (const [name, reason] of refusals) {
      await field('Name', dialog(memberWindow)).fill(name);
      await memberWindow.click('Apply');
      await memberWindow.sees(reason);
    }
    await field('Name', dialog(memberWindow)).fill(named.laptop);
    await confirm('Apply', memberWindow);
    await expect
      .poll(async () => (await peers()).find((peer) => peer.id === id), soon)
      .toMatchObject({ name: named.laptop, role: 'worker' });
    const ofAnother = node('laptop').api.management.rename({ machine: named.nas, name: 'x' });
    await expect(ofAnother).rejects.toMatchObject({ data: { code: 'not-authorised' } });
  });

  it.each(['laptop', 'nas'] as const)('gives a job to the machine that was the %s', async (machine) => {
    const name = named[machine];
    await window.go('#/peers');
    await open(name);
    await expectFit(`the machine ${machine}`);
    await window.click('Run a command');
    await field('Command').fill('echo hello');
    await window.page.reload();
    await expect.poll(() => window.page.locator('label:has(:checked)').innerText(), soon).toBe(name);
    await expectFit('the command line');
    const fromWindow = await jobOf(() => window.click(/^Run$/));
    const cwd = await shell.folderWith({});
    const script = `skein submit --on ${quoteShellArgument(name)} -- echo hello`;
    const fromShell = await jobOf(() => shell.run(script, cwd, node('desk').home));
    for (const { job } of [fromWindow, fromShell]) expect(job.where).toMatchObject([{ id: await idOf(machine), name }]);
  });

  it('lists a machine in the sharing rules, and takes tags', async () => {
    await desk().policy.set({ accepts: { from: 'listed', members: [await idOf('nas')] } });
    await window.go('#/settings?section=tags');
    await window.page.getByRole('checkbox', { name: named.laptop }).first().click();
    await confirm('Allow');
    const members = [await idOf('nas'), await idOf('laptop')];
    await expect
      .poll(async () => (await desk().policy.get()).accepts, soon)
      .toEqual({ from: 'listed', members: expect.arrayContaining(members) });

    const tags = [drawn.tag.mixed, drawn.tag.long].map((tag) => tag.toLowerCase());
    const tagsNow = async () => (await desk().policy.get()).tags;
    for (const tag of tags) {
      await field('Tag').fill(tag);
      await window.press('Enter');
      await expect.poll(tagsNow, soon).toContain(tag);
    }
    await field('Tag').fill('a+b');
    await window.press('Enter');
    await window.sees(/“a\+b”/);
    await expectFit('the sharing rules');
    await window.click(`Remove ${tags[0]}`);
    await expect.poll(tagsNow, soon).toEqual([tags[1]]);
  });

  const sending = (title: string, label: string | RegExp, action: string) => async (name: string) => {
    await window.click(title);
    await field(label, dialog()).fill(name);
    await field('Text', dialog()).fill('hello');
    await dialog().getByRole('button', { name: action, exact: true }).click();
  };
  const clear = async () => {
    await window.click('Clear…');
    await confirm('Clear');
  };

  /** `put` and `list` use the API. `create` fills in the page's form, and `act` takes the opened item out of `list`. */
  const lists = [
    {
      page: 'values',
      names: drawn.key,
      put: (key: string) => desk().kv.put({ key, value: 'hello' }),
      list: async () => (await desk().kv.range({})).entries.flatMap(({ key, value }) => (value === 'hello' ? key : [])),
      create: async (key: string) => {
        await window.click('New key');
        await field('Key').fill(key);
        await field('Value').fill('hello');
        await window.click(/^Save$/);
      },
      act: async () => {
        await field('Value').fill('edited');
        await window.click(/^Save$/);
      },
    },
    {
      page: 'queues',
      names: drawn.queue,
      put: (queue: string) => desk().queues.put({ queue, messages: [{ body: 'hello' }] }),
      list: async () => namesOf((await desk().queues.list()).view.queues.filter(({ ready }) => ready > 0)),
      create: sending('New message', 'Queue', 'Add'),
      act: clear,
    },
    {
      page: 'mail',
      names: drawn.mailbox,
      put: (box: string) => node('laptop').api.mail.send({ to: named.desk, box, body: 'hello' }),
      list: async () => namesOf((await desk().mail.list()).view.boxes),
      create: sending('New message', 'Mailbox', 'Send'),
      act: clear,
    },
    {
      page: 'topics',
      names: drawn.topic,
      put: (topic: string) => desk().topics.publish({ topic, body: 'hello' }),
      list: async () => namesOf((await desk().topics.list()).view.topics.filter(({ kept }) => kept === 1)),
      create: sending('New message', 'Topic', 'Publish'),
      act: async () => {
        await field('Message for all who listen').fill('again');
        await window.click('Publish', pane());
      },
    },
    {
      page: 'table',
      names: drawn.record,
      put: (name: string) => desk().table.put({ name, value: 'hello' }),
      list: async () => namesOf((await desk().table.own()).records),
      create: sending('New record', 'Name', 'Save'),
      act: async () => {
        await window.click(/^Remove/, pane());
        await confirm('Remove');
      },
    },
    {
      page: 'locks',
      names: drawn.lock,
      put: (name: string) => node('laptop').api.locks.acquire({ name }),
      list: async () => namesOf((await desk().locks.list()).view.locks.filter(({ holders }) => holders.length > 0)),
      create: async (name: string) => {
        await window.click('Take a lock');
        await field('Lock', dialog()).fill(name);
        await window.click('Take it', dialog());
      },
      act: async () => {
        const release = pane().getByRole('button', { name: /^(Release|Force release)/ });
        const isOwn = (await release.innerText()) === 'Release';
        await release.click();
        if (isOwn) return;
        await field(/^Why/, dialog()).fill('a test');
        await field(/^Type/, dialog()).fill(await dialog().locator('label code').innerText());
        await expectFit('the dialog that forces a lock');
        await window.press('Enter');
      },
    },
  ];

  it.each(lists)('creates, shows, opens and changes each item in $page', async ({ page, names, ...items }) => {
    const listed = async () => (await items.list()).toSorted();
    for (const name of [names.long, ...names.markers]) await items.put(name);
    await window.go(`#/${page}`);
    await items.create(names.mixed);
    await expect.poll(listed, soon).toEqual(names.all.toSorted());
    await showing(names.mixed, 'main aside h2').waitFor();
    await window.go(`#/${page}`);
    await row(names.mixed).waitFor();
    await expectFit(`the list of ${page}`);

    for (const [index, name] of names.all.entries()) {
      await open(name);
      await expectFit(`item ${index} of ${page}`);
      await items.act();
      await expect.poll(listed, soon).toEqual(names.all.slice(index + 1).toSorted());
    }

    await items.create(`${names.long}x`);
    const refusal = window.page.getByRole('alert').filter({ hasText: String(names.long.length) });
    await refusal.waitFor();
    await expectFit(`a name that is too long in ${page}`);
    expect(await listed()).toEqual([]);
  });

  it('filters machines, keys and locks by a name, also after a reload', async () => {
    const name = named.laptop;
    for (const each of [name, named.desk]) {
      await desk().kv.put({ key: each, value: 'hello', withSession: true });
      await node('nas').api.locks.acquire({ name: each });
    }
    const hidden = named.desk;
    const filters = { peers: 'Filter machines', values: 'Key prefix', locks: 'Filter locks' };
    for (const [page, label] of Object.entries(filters)) {
      await window.go(`#/${page}`);
      await row(hidden).waitFor();
      await field(label).fill(name);
      await window.page.reload();
      await row(name).waitFor();
      expect([await field(label).inputValue(), await row(hidden).count()]).toEqual([name, 0]);
    }
  });

  it('opens and calls a service', async () => {
    const offer = await desk().services.offer({ name: drawn.service, target: { echo: true } });
    await offer.next();
    await window.go('#/services');
    await row(drawn.service).waitFor();
    await expectFit('the list of services');
    await open(drawn.service);
    await sending('New call', /^Path/, 'Call')('/');
    await expect.poll(async () => (await desk().services.list()).view.services[0]?.instances[0]?.done, soon).toBe(1);
    await expectFit('a service');
  });

  it('runs a job with such a name, folder, files, lock and machines', async () => {
    const cwd = join(shell.home, drawn.folder.mixed, drawn.folder.long);
    await mkdir(cwd, { recursive: true });
    const stems = [drawn.file.mixed, drawn.file.long, '+'];
    for (const stem of stems) await writeFile(join(cwd, `${stem}.txt`), stem);
    const name = drawn.job.mixed;
    const lock = `job ${drawn.lock.mixed}`;
    await window.go('#/tasks/new');
    await field('Command').fill('cp {file} {stem}.copy');
    await field('Folder on this machine').fill(cwd);
    await field(/^Each file/).fill('*.txt');
    await field(/^Name/).fill(name);
    for (const [label, machines] of Object.entries({ 'Never on': [named.laptop, named.nas], Prefer: [named.desk] })) {
      await addOption(label);
      for (const machine of machines) await field(label).getByRole('checkbox', { name: machine, exact: true }).check();
    }
    await addOption('Lock');
    await field('Lock').fill(lock);
    await window.page.reload();
    await window.sees('3 tasks');
    await expectFit('the job form');
    const { job, notOn = [], prefer } = await jobOf(() => window.press('Control+Enter'));
    expect(job).toMatchObject({ name, lock, where: [{ name: named.desk }] });
    expect([namesOf(notOn).toSorted(), prefer]).toEqual([[named.laptop, named.nas].toSorted(), [named.desk]]);
    for (const stem of stems) await expect.poll(() => readFile(join(cwd, `${stem}.copy`), 'utf8'), soon).toBe(stem);

    await window.go('#/tasks');
    await field('Filter jobs').fill(name);
    await expect.poll(() => window.page.locator('main tbody tr').count(), soon).toBe(1);
    await row(name).click();
    await window.page.reload();
    await expect.poll(() => window.page.locator('h1').innerText(), soon).toBe(name);
    await window.go(`#/tasks/${job.id}?tab=progress`);
    await showing(`${drawn.file.mixed}.copy`, 'main button').click();
    await expectFit('the results of a job');
    const download = window.page.waitForEvent('download');
    await window.click(`Download ${drawn.file.mixed}.copy`);
    expect(await readFile(await (await download).path(), 'utf8')).toBe(drawn.file.mixed);
    for (const tab of ['output', 'explain', 'timeline', 'tasks', 'definition']) {
      await window.go(`#/tasks/${job.id}?tab=${tab}`);
      await expectFit(`the ${tab} of a job`);
    }
  });

  it('runs a saved job', async () => {
    const names = [drawn.savedJob.mixed, drawn.savedJob.long, 'new'];
    for (const [index, name] of names.entries()) await desk().jobFiles.save({ name, text: `command: echo ${index}` });
    for (const [index, name] of names.entries()) {
      await window.go('#/tasks/saved');
      await showing(name, 'main li button').click();
      await window.page.reload();
      await showing(name, 'main form h2').waitFor();
      await expectFit(`saved job ${index}`);
      const { argv } = await jobOf(() => window.click(/^Run$/));
      expect(argv.join(' ')).toContain(`echo ${index}`);
      await window.page.waitForURL(/tasks\/\d+/);
    }
  });

  it('edits, runs and removes a schedule', async () => {
    const names = drawn.schedule;
    const when = { type: 'every', text: 'day at 02:00', timeZone: 'UTC' } as const;
    const cwd = await shell.folderWith({});
    for (const [index, name] of names.all.entries())
      await desk().plans.add({ submission: { name, argv: ['echo', String(index)], cwd, on: named.laptop }, when });
    const plans = async () => (await desk().plans.list()).view.plans;
    const rowOf = (name: string) => showing(name, 'main li');
    await window.go('#/tasks');
    await window.click('Show all');
    await rowOf(names.long).locator('[aria-expanded]').click();
    await expectFit('the schedules');
    await window.click(/^Edit/, rowOf(names.mixed));
    await expect.poll(() => field(/^Name/).inputValue(), soon).toBe(names.mixed);
    await field('Command').fill('echo edited');
    await window.click(/^Save/);
    await window.click('Show all');
    const { job, argv } = await jobOf(() => window.click('Run now', rowOf(names.mixed)));
    expect(job).toMatchObject({ name: names.mixed, where: [{ name: named.laptop }] });
    expect(argv.join(' ')).toContain('echo edited');
    await window.go('#/tasks');
    await window.page.reload();
    await window.click('Show all');
    for (const [index, name] of [names.mixed, '+'].entries()) {
      await window.click(/^Remove/, rowOf(name));
      await confirm('Remove');
      await expect.poll(plans, soon).toHaveLength(names.all.length - index - 1);
      expect(namesOf(await plans())).not.toContain(name);
    }
  });

  it('sends files to a machine', async () => {
    const names = [drawn.file.long, drawn.file.mixed];
    // The notices about the locks that it has lost would cover the request.
    const notices = memberWindow.page
      .getByRole('region', { name: 'Messages' })
      .getByRole('button', { name: 'Dismiss' });
    for (const notice of (await notices.all()).toReversed()) await notice.click();
    await window.go('#/send');
    await field('Files to send').setInputFiles(
      names.map((name) => ({ name, mimeType: '', buffer: Buffer.from(name) })),
    );
    await expectFit('the files to send');
    await window.click(`Send: ${named.laptop}`);
    const accept = memberWindow.page.getByRole('button', { name: 'Accept', exact: true });
    await accept.waitFor();
    await expectFit('a request to accept files', memberWindow);
    await accept.click();
    const arrived = () => readdir(join(shell.home, 'Downloads'));
    await expect.poll(async () => (await arrived()).toSorted(), soon).toEqual(names.toSorted());
  });

  it('fits them all on every page', async () => {
    await desk().queues.put({ queue: drawn.queue.long, messages: [{ body: 'hello' }] });
    await desk().mail.send({ to: named.desk, box: drawn.mailbox.long, body: 'hello' });
    await desk().locks.acquire({ name: drawn.lock.mixed });
    await node('nas').stop();
    await desk().mail.send({ to: named.nas, box: drawn.mailbox.long, body: 'hello' });
    const others = [
      'overview?as=work',
      'overview?as=table',
      'peers?as=timeline',
      'consensus?show=log',
      'settings/swarm',
    ];
    const id = await idOf('desk');
    const ofDesk = ['status', 'details', 'manage'].map((tab) => `peers/${id}?tab=${tab}`);
    const visit = async (route: string, of: RealWindow) => {
      await of.go(`#/${route}`);
      await of.page.locator(`nav a[aria-current][href="#/${route.split(/[/?]/)[0]}"]`).waitFor();
      await expectFit(`${of === window ? 'page' : 'the member’s'} ${route.replace(id, 'desk')}`, of);
    };
    for (const route of [...pageIds, ...others, ...ofDesk]) await visit(route, window);
    await window.press('Control+k');
    await dialog().getByRole('combobox').fill(named.desk.slice(0, 10));
    await expectFit('the palette');
    // There the machine with the long name is another one, and is named in more places.
    const ofMember = ['overview', 'locks', 'send', 'settings', 'tasks', 'tasks/last', `peers/${id}`];
    for (const route of ofMember) await visit(route, memberWindow);
    await node('nas').start();
    await swarm.settled();
  });

  it('leaves the swarm when its name is typed with single spaces', async () => {
    await memberWindow.go('#/settings/swarm');
    await memberWindow.click('Leave…');
    await field(/^Type/, dialog(memberWindow)).fill(drawn.swarm.mixed.replace('  ', ' '));
    await confirm('Leave', memberWindow);
    await expect.poll(async () => (await node('laptop').api.swarm.overview()).view.swarm, soon).toBeNull();
  });
});
