import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { joinSwarm } from '../../../shared/contract/client.ts';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

describe.skipIf(!(hasChromium && isUsable('convert') && isUsable('ffmpeg')))(
  'a week in a household, without a terminal',
  () => {
    let folder: string;
    let browser: Browser;
    let nodes: Record<'desk' | 'laptop' | 'nas', NodeProcess>;
    let desk: RealWindow;
    let laptop: RealWindow;
    const sh = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: folder, encoding: 'utf8' });
    const resultsIn = async (...path: string[]) =>
      (await readdir(join(folder, ...path))).filter((name) => name.includes('-small'));
    const patiently = { timeout: 90_000 };

    async function open(window: RealWindow, machine: string): Promise<void> {
      await window.go('#/peers');
      await window.page.getByRole('button', { name: machine, exact: true }).click();
      await window.page.getByRole('tab', { name: 'Manage' }).click();
    }

    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'skein-week-'));
      const flags = ['--ui', await buildRenderer(), '--slots', '1'];
      // Only the NAS has ImageMagick.
      const bin = join(folder, 'bin');
      await mkdir(bin);
      for (const tool of ['sh', 'ffmpeg', 'ffprobe']) await symlink(findSystemTool(tool) ?? '', join(bin, tool));
      const node = (name: string, PATH = bin) =>
        new NodeProcess({
          name,
          home: join(folder, name),
          flags,
          environment: { HOME: folder, XDG_CONFIG_HOME: '', PATH },
        });
      nodes = { desk: node('desk'), laptop: node('laptop'), nas: node('nas', process.env['PATH']) };
      [browser] = await Promise.all([openBrowser(), ...Object.values(nodes).map((each) => each.start())]);
      await nodes.desk.api.swarm.create({ name: 'home' });
      await joinSwarm(nodes.nas.api, (await nodes.desk.api.swarm.invite({ autoApprove: true })).link);
      await nodes.nas.api.policy.set({ accepts: { from: 'nobody' }, management: true });
      desk = await RealWindow.open(browser, nodes.desk.address);
      laptop = await RealWindow.open(browser, nodes.laptop.address);
    }, 240_000);

    afterAll(async () => {
      await Promise.all([browser.close(), ...Object.values(nodes).map((node) => node.kill())]);
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    });

    it('the laptop joins as a second admin, and the invitation disappears', async () => {
      await desk.click('Yes, for all');
      await desk.go('#/settings/invite');
      await desk.page.getByRole('dialog').locator('.button-primary').click();
      await laptop.page
        .getByLabel('Invitation', { exact: true })
        .fill((await desk.page.locator('.link-text').textContent()) ?? '');
      await laptop.click(/^Join$/);
      await desk.page.getByLabel('It is my own').check();
      await desk.inspect('admit');
      await desk.click(/^Same words/);
      await desk.click('Done');
      await desk.page.getByRole('heading', { name: 'Overview' }).waitFor();
      await laptop.sees('They can then run programs here');
      expect(await laptop.page.locator('body').innerText()).not.toMatch(/majority|voters|Never seen/);
      await laptop.inspect('joined');
      await laptop.click('Yes, for all');
      await laptop.click('Done');
    });

    it('the NAS is allowed to work from the laptop, while the desk has not allowed that', async () => {
      await open(laptop, 'desk');
      await laptop.sees('its owner must allow management');
      await open(laptop, 'nas');
      await laptop.page.getByLabel('Run work from').selectOption('everyone');
      await laptop.click('Allow', laptop.page.getByRole('dialog'));
      await expect.poll(() => nodes.nas.api.policy.get()).toMatchObject({ accepts: { from: 'everyone' } });
      await laptop.page.getByLabel('Tasks at a time').fill('2');
      await laptop.press('Tab');
      await expect.poll(() => nodes.nas.api.policy.get()).toMatchObject({ slots: 2 });
      await expect.poll(() => laptop.page.getByText('not reported yet').count(), { timeout: 60_000 }).toBe(0);
      await laptop.inspect('manage');
    });

    it('a film is converted in pieces, and shown as one file', async () => {
      // Long enough to be split, but cheap to encode: tasks have a lower priority than the other tests.
      sh(
        'ffmpeg -v error -f lavfi -i testsrc2=s=160x90:d=30:r=10 -f lavfi -i sine=r=8000:d=30 -preset ultrafast -g 20 Wedding.mov',
      );
      await laptop.drop(join(folder, 'Wedding.mov'));
      await laptop.click(/^Run$/, laptop.page.getByRole('form', { name: 'Convert video' }));
      await laptop.page.getByRole('heading', { name: 'Convert video · Wedding.mov' }).waitFor(patiently);
      await expect.poll(() => laptop.page.locator('.file-row').count(), patiently).toBe(1);
      await laptop.inspect('film');
      await laptop.sees(/Wedding\.mov, .*B → .*B/, 150_000);
      await laptop.sees('1 file done');
      expect((await nodes.laptop.api.tasks.list()).view.jobs[0]?.taskCount).toBeGreaterThan(1);
      const frames = 'ffprobe -v error -select_streams v -show_entries stream=nb_frames -of csv=p=0';
      expect(sh(`${frames} Downloads/Skein/Wedding-1080p.mp4`)).toBe('300\n');
    });

    it('a bad photo is named, repaired and run again', async () => {
      sh(
        'mkdir Holiday; for n in 1 2 10; do convert -size 300x200 plasma: -resize 1200 Holiday/IMG_$n.JPG; done; echo broken > Holiday/IMG_5.JPG',
      );
      await laptop.drop(join(folder, 'Holiday'));
      const card = laptop.page.getByRole('form', { name: 'Shrink photos' });
      await card.getByLabel('Size').selectOption('800');
      await laptop.click(/^Run$/, card);
      await laptop.sees('IMG_5.JPG could not be read');
      await expect
        .poll(() => laptop.page.locator('.file-row .row-link').allTextContents(), patiently)
        .toEqual(['IMG_5.JPG', 'IMG_1-small.webp', 'IMG_2-small.webp', 'IMG_10-small.webp']);
      await laptop.inspect('bad-photo');
      await laptop.click('Show the program’s output');
      await laptop.sees(/convert.*: .*IMG_5/);

      sh('convert -size 1200x800 xc:teal Holiday/IMG_5.JPG');
      await laptop.click(/^Run again/);
      await laptop.sees('Choose the files again');
      await laptop.inspect('choose-again');
      await laptop.drop(join(folder, 'Holiday'));
      await laptop.sees(/IMG_5\.JPG, .* → /);
      expect(await resultsIn('Downloads', 'Skein', 'Holiday')).toHaveLength(4);
    });

    it('the job is found by a file, opens its card again, and is removed', async () => {
      const find = async (): Promise<void> => {
        await laptop.press('Control+k');
        await laptop.page.getByRole('dialog').getByRole('combobox').fill('img_10');
        await laptop.page.getByRole('option', { name: 'IMG_10.JPG' }).click();
        await laptop.page.getByRole('heading', { name: 'Shrink photos · Holiday' }).waitFor();
      };
      await find();
      await laptop.click('Duplicate and edit');
      const card = laptop.page.getByRole('form', { name: 'Shrink photos' });
      await card.getByText('4 files').waitFor();
      expect(await card.getByLabel('Size').inputValue()).toBe('800');
      await find();
      await laptop.click('Remove');
      await laptop.sees('choose Undo first');
      await laptop.click('Remove', laptop.page.getByRole('dialog'));
      await expect.poll(() => laptop.page.locator('table.jobs tbody tr').count()).toBe(2);
      expect(await resultsIn('Downloads', 'Skein', 'Holiday')).toHaveLength(4);
    });

    it('a watched folder waits for the sleeping NAS, and gets all its results', async () => {
      await nodes.nas.stop();
      sh('mkdir Camera; cp Holiday/IMG_1.JPG Camera/first.jpg');
      await laptop.drop(join(folder, 'Camera'));
      const card = laptop.page.getByRole('form', { name: 'Shrink photos' });
      await card.getByText('1 file,').waitFor();
      await card.getByRole('checkbox').first().check();
      await card.locator('input.field').fill(join(folder, 'Camera'));
      await laptop.inspect('queue');
      await laptop.click('Run later on nas', card);
      await laptop.sees('Shrink photos · first.jpg');
      await nodes.nas.start();
      sh('cp Holiday/IMG_2.JPG Camera/second.jpg');
      await expect.poll(() => resultsIn('Camera'), patiently).toEqual(['first-small.webp', 'second-small.webp']);
    });

    it('the NAS is drained, restarted and renamed', async () => {
      await open(laptop, 'nas');
      await laptop.click('Finish and pause…');
      await laptop.click('Finish and pause', laptop.page.getByRole('dialog'));
      await laptop.sees('It has no work left');
      await laptop.press('Escape');
      await laptop.click('Restart…');
      await laptop.click('Restart', laptop.page.getByRole('dialog'));
      await laptop.sees(/Restarted with Skein .* It stays paused/);
      await laptop.press('Escape');
      await laptop.click('Technical messages');
      await laptop.sees('network started');
      await laptop.inspect('log');
      await laptop.press('Escape');
      await laptop.click('Resume');
      await laptop.click('Name and role…');
      await laptop.page.getByRole('dialog').getByLabel('Name', { exact: true }).fill('cellar');
      await laptop.inspect('name-and-role');
      await laptop.press('Enter');
      await laptop.page.getByRole('heading', { name: 'cellar' }).waitFor();
    });

    it('the laptop stops being an admin; when the founder is lost, it goes on in a new swarm', async () => {
      await open(desk, 'laptop');
      await desk.click('Change role…');
      await desk.page.getByRole('radio', { name: /^worker/ }).check();
      await desk.press('Enter');
      await laptop.go('#/overview');
      await laptop.page.getByRole('button', { name: 'Invite' }).waitFor({ state: 'detached' });
      await desk.close();
      await Promise.all([nodes.desk.kill(), nodes.nas.kill()]);
      await laptop.sees('1 of 3 online');
      await laptop.go('#/peers');
      await laptop.sees('No admin is online');
      await laptop.inspect('no-admin');
      expect(await laptop.page.locator('.banner.serious, footer .tone-bad').count()).toBe(0);
      await laptop.click('Start a new swarm…');
      await laptop.page.getByRole('dialog').getByRole('textbox').fill('home');
      await laptop.inspect('start-over');
      await laptop.press('Enter');
      await laptop.sees('The new swarm has 1 schedule');
      sh('ffmpeg -v error -i Wedding.mov -t 1 -c copy Toast.mov');
      await laptop.page.getByRole('button', { name: 'Invite', exact: true }).waitFor();
      await laptop.drop(join(folder, 'Toast.mov'));
      await laptop.click(/^Run$/, laptop.page.getByRole('form', { name: 'Convert video' }));
      await laptop.sees('Toast-1080p.mp4');
      expect(laptop.consoleErrors).toEqual([]);
    });
  },
);
