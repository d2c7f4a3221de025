/** The main job, on the app exactly as it is packed. Each test continues where the one before it ended. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Overview } from '../../shared/contract/swarm.ts';
import { Network } from '../../scripts/lan/network.ts';
import { Computer } from './computer.ts';
import { dragFirstItem } from '../../scripts/desktop/file-manager.ts';
import type { RunningApp } from '../../scripts/desktop/running-app.ts';

const photos = ['IMG_1', 'IMG_2', 'IMG_3', 'IMG_4', 'IMG_5', 'IMG_6'];

/** The real ImageMagick, which notes each photo and waits for the file `go`, so that the pages can be read in mid-job. */
const heldConvert = (folder: string): string => `#!/bin/sh
case "$*" in *IMG_*-resize*)
  echo "$*" | grep -o 'IMG_[0-9]*.JPG' >>${folder}/started
  until [ -e ${folder}/go ]; do sleep 0.2; done
esac
exec /usr/bin/convert "$@"
`;

interface Machine {
  readonly computer: Computer;
  readonly app: RunningApp;
}

let network: Network;
const machines: Machine[] = [];
let anna: Machine;
let boris: Machine;
let hasFailed = false;

async function install(name: string): Promise<Machine> {
  const computer = await Computer.create(name, (await network.addHost()).namespace);
  await mkdir(join(computer.folder, 'bin'));
  await writeFile(join(computer.folder, 'bin/convert'), heldConvert(computer.folder), { mode: 0o755 });
  await writeFile(join(computer.folder, '.profile'), 'PATH=$HOME/bin:$PATH\n');
  const machine = { computer, app: computer.openPackaged(['--slots', '1']) };
  machines.push(machine);
  return machine;
}

/** Returns a function that reads the row that names `subject`, on a page of this machine. */
async function rowOf(machine: Machine, pageName: string, subject: string) {
  const row = (await machine.app.visit(pageName)).getByRole('main').getByRole('row', { name: subject });
  return () => row.innerText();
}

/** Boris is no admin, so he is not told the name of Anna's folder. */
const titleOn = (viewer: Machine): string => (viewer === anna ? 'Shrink photos · Holiday 2026' : 'Shrink photos');

const startedOn = async ({ computer }: Machine): Promise<string[]> =>
  (await computer.read('started')).match(/\S+/g) ?? [];

beforeAll(async () => {
  network = await Network.create();
  anna = await install('anna');
  boris = await install('boris');
});
beforeEach(({ skip }) => skip(hasFailed, 'an earlier step failed'));
afterEach(async ({ task }) => {
  hasFailed ||= task.result?.state === 'fail';
  for (const { computer } of machines) await computer.saveIfFailed(task);
});
afterAll(async () => {
  for (const { computer } of machines) await computer.dispose();
  await network.dispose();
});

test('two new apps find each other, and pair by the same four words', async () => {
  const field = (await boris.app.page()).getByLabel('Name of the swarm');
  await field.focus();
  await anna.app.click('Start a swarm together with boris');
  const wordsOn = async ({ app }: Machine) => (await app.page()).locator('.words span').allInnerTexts();
  await expect.poll(() => wordsOn(anna)).toHaveLength(4);
  await expect.poll(() => wordsOn(boris)).toEqual(await wordsOn(anna));
  // Only the user who has asked gets a dialog.
  expect(await (await anna.app.page()).getByRole('dialog').count()).toBe(1);
  expect(await field.evaluate((input) => input === document.activeElement)).toBe(true);
  const confirmAndAllow = async ({ app }: Machine): Promise<void> => {
    const boxOf = async (name: RegExp) =>
      (await app.page())
        .getByRole('button', { name })
        .evaluate((button) => button.getBoundingClientRect().toJSON() as DOMRect);
    const confirmed = await boxOf(/^Same words/);
    await app.click(/^Same words/);
    expect((await boxOf(/^Yes, for all/)).right).toBeLessThan(confirmed.left + confirmed.width / 2);
    await app.click(/^Yes, for all/);
    await app.click('Done');
  };
  await Promise.all(machines.map(confirmAndAllow));
  for (const { computer } of machines) await expect.poll(() => computer.skein('accept')).toContain('everyone');
  // The held `convert` signals through files in its machine's home, which the sandbox hides.
  for (const { computer } of machines) await computer.skein('sandbox', 'off');
});

test('a folder that is dragged from the file manager starts a job on both machines', async () => {
  const { desktop, folder } = anna.computer;
  await desktop.run('mkdir', '-p', 'Pictures/Holiday 2026');
  for (const photo of photos)
    await desktop.run(
      'convert',
      '-size',
      '90x60',
      'plasma:',
      '-scale',
      '1800x1200',
      `Pictures/Holiday 2026/${photo}.JPG`,
    );
  const page = await anna.app.page();
  await dragFirstItem(desktop, join(folder, 'Pictures'), page.getByText('Drop to choose'));
  const recipe = page.getByRole('form', { name: 'Shrink photos' });
  await recipe.getByText(/Runs on (anna and boris|boris and anna)/).waitFor();
  expect(await recipe.innerText()).toContain('6 files');
  await recipe.getByRole('button', { name: 'Run', exact: true }).click();
  for (const machine of machines) await expect.poll(() => startedOn(machine)).toHaveLength(1);
});

test('in mid-job, Peers and Tasks show on both machines who works on which photo', async () => {
  for (const viewer of machines)
    for (const worker of machines) {
      const { name } = worker.computer.desktop;
      await expect.poll(await rowOf(viewer, 'Peers', name)).toContain('Working on 1 task');
      await expect.poll(await rowOf(viewer, 'Tasks', titleOn(viewer))).toContain('0/6');
      await viewer.app.click(new RegExp(`${titleOn(viewer)}$`));
      const [photo = 'none'] = await startedOn(worker);
      const page = await viewer.app.page();
      if (viewer === anna) {
        const result = page.getByRole('listitem').filter({ hasText: photo });
        await expect.poll(() => result.innerText()).toMatch(new RegExp(`${name}\\s+running`));
      } else {
        // The list of results is for the submitter and admins. A worker's owner gets the table of tasks.
        const task = page.getByRole('row').filter({ hasText: photo });
        await task.getByRole('cell', { name, exact: true }).waitFor();
        await task.getByText('running', { exact: true }).waitFor();
      }
    }
});

test('the results are the bytes that the same command gives locally', async () => {
  for (const { computer } of machines) await writeFile(join(computer.folder, 'go'), '');
  const { desktop, folder } = anna.computer;
  await (await anna.app.page()).getByText(/^6 files\s+in\s+\//).waitFor();
  const results = join(folder, 'Pictures/Holiday 2026');
  const made = (await readdir(results)).filter((name) => !name.endsWith('.JPG'));
  expect(made).toEqual(photos.map((photo) => `${photo}-small.webp`));
  for (const photo of photos) {
    const options = '-auto-orient -resize 1600x1600> -background white -alpha background'.split(' ');
    await desktop.run('convert', join(results, `${photo}.JPG`), ...options, 'local.webp');
    const local = await readFile(join(folder, 'local.webp'));
    expect(local.equals(await readFile(join(results, `${photo}-small.webp`))), photo).toBe(true);
  }
});

test('afterwards, Tasks shows the job as succeeded, and Peers shows idle machines', async () => {
  for (const viewer of machines) {
    await expect.poll(await rowOf(viewer, 'Tasks', titleOn(viewer))).toMatch(/succeeded.+(anna|boris) \+1/s);
    for (const name of ['anna', 'boris']) await expect.poll(await rowOf(viewer, 'Peers', name)).toContain('Idle');
  }
});

test('Locks shows who holds a lock and who waits, and follows as it is handed over', async () => {
  const hold = ({ computer }: Machine) => computer.skein('lock', 'hold', 'printer', '--until-released');
  const token = (await hold(boris)).trim();
  const waiting = hold(anna);
  for (const viewer of machines)
    await expect
      .poll(await rowOf(viewer, 'Locks', 'printer'))
      .toMatch(viewer === boris ? /Held by you.*anna waits/ : /Held by someone at boris.*anna waits/);
  await boris.computer.skein('lock', 'release', 'printer', '--token', token);
  await waiting;
  for (const viewer of machines)
    await viewer.app.sees(`Held by ${viewer === anna ? 'you' : 'someone at anna'}, until it is released.`);
});

test('another member’s task gets none of the app’s open files, with or without the sandbox', async () => {
  for (const setting of ['on', 'off']) {
    await anna.computer.skein('sandbox', setting);
    // The last one is the folder that ls reads.
    expect(await boris.computer.skein('run', '--on', 'anna', '--', 'ls', '/proc/self/fd')).toBe('0\n1\n2\n3\n');
  }
});

/** Two clicks from the Overview, and the keyboard. */
async function runLine({ app }: Machine, machine: string, line: string, folder = '') {
  const page = await app.visit('Overview');
  await app.click('New job');
  await page.getByLabel('Folder to send along', { exact: true }).fill(folder);
  await page.getByRole('radio', { name: machine }).click();
  await page.keyboard.type(`${line}\n`);
  return page;
}

test('a shell line runs on all machines, and their equal answers are shown once', async () => {
  const page = await runLine(anna, 'All', 'echo hello | tr a-z A-Z');
  await expect.poll(() => page.getByRole('group', { name: 'anna, boris' }).innerText()).toContain('HELLO');
});

test('a change that another machine made to a folder is undone and applied again', async () => {
  const { desktop, folder } = anna.computer;
  await desktop.run('sh', '-c', 'mkdir notes && echo text > notes/draft.txt');
  const page = await runLine(anna, 'boris', 'mv draft.txt final.txt', join(folder, 'notes'));
  await expect.poll(() => readdir(join(folder, 'notes'))).toEqual(['final.txt']);
  for (const [name, files] of [
    ['Undo', ['draft.txt']],
    ['Apply', ['final.txt']],
  ] as const) {
    await anna.app.click(name);
    await page.getByRole('dialog').getByRole('button', { name }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await readdir(join(folder, 'notes'))).toEqual(files);
  }
});

test('the coordinator is replaced under a running job, and Activity says how', async () => {
  // Two machines have only one voter.
  const desk = (...args: string[]) => anna.computer.skein('--home', 'desk', ...args);
  await desk('daemon', 'start', '--name', 'desk');
  await desk('join', /skein:\S+/.exec(await anna.computer.skein('invite', '--yes'))?.[0] ?? '');
  const status = async () => JSON.parse(await desk('status', '--json')) as Overview;
  await expect.poll(async () => (await status()).quorum.voters).toHaveLength(3);
  const lost = (await status()).coordinator?.node.name;
  const viewer = lost === 'anna' ? boris : anna;
  const { computer } = lost === 'boris' ? boris : anna;
  const pid = await computer.nodePid(lost === 'desk' ? 'desk' : undefined);

  const page = await runLine(
    viewer,
    viewer.computer.desktop.name,
    `until [ -e /.${viewer.computer.folder}/go-on ]; do sleep 0.2; done; echo finished`,
  );
  await page.getByRole('region', { name: 'Summary' }).getByText('running', { exact: true }).waitFor();
  // The app would restart a node that was killed.
  process.kill(pid ?? NaN, 'SIGSTOP');
  await viewer.app.visit('Overview');
  // The winner knows the cause only if it noticed the silence before the other machine called the election.
  const cause = `(after ${lost} .+|in place of ${lost}), it`;
  await page.getByText(new RegExp(`is the coordinator: ${cause} won the Bully election in .+ confirmed it`)).waitFor();
  process.kill(pid ?? NaN, 'SIGCONT');
  await writeFile(join(viewer.computer.folder, 'go-on'), '');
  await page.goBack();
  await page.getByRole('log').getByText('finished').waitFor();
});
