import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { Network, whyNoLan } from '../../../scripts/lan/network.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { chromiumPath, hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const isPossible = hasChromium && whyNoLan() === null && isUsable('convert') && isUsable('ffmpeg');
const sh = (script: string, cwd: string): string => execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' });

describe.skipIf(!isPossible)('two fresh machines, used with the mouse alone', () => {
  let ui: string;
  beforeAll(async () => void (ui = await buildRenderer()), 240_000);

  /** Installs Skein on a desk and on a laptop that has no FFmpeg, and joins them in their windows. */
  async function joinedMachines() {
    const folder = await mkdtemp(join(tmpdir(), 'skein-first-'));
    const network = await Network.create();
    onTestFinished(async () => {
      await network.dispose();
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    });
    const bin = join(folder, 'bin');
    await mkdir(bin);
    for (const tool of ['nsenter', 'sh', 'sleep']) await symlink(findSystemTool(tool) ?? '', join(bin, tool));
    for (const tool of ['convert', 'tar'])
      await writeFile(join(bin, tool), `#!/bin/sh\nPATH='${process.env['PATH']}' exec ${tool} "$@"`, { mode: 0o755 });
    await writeFile(join(bin, 'xdg-open'), `#!/bin/sh\nprintf %s "$1" > "${folder}/shown"`, { mode: 0o755 });

    const install = async (name: string, variables: Record<string, string>): Promise<RealWindow> => {
      const { inside } = (await network.addHost()).namespace;
      const environment = { HOME: folder, XDG_CONFIG_HOME: '', ...variables };
      const flags = ['--ui', ui, '--slots', '2'];
      const node = new NodeProcess({ name, home: join(folder, name), inside, discovers: true, environment, flags });
      const chromium = join(folder, `chromium-${name}`);
      await writeFile(chromium, `#!/bin/sh\nexec ${inside.join(' ')} ${chromiumPath} "$@"`, { mode: 0o755 });
      const [browser] = await Promise.all([openBrowser(chromium), node.start()]);
      onTestFinished(async () => void (await Promise.all([browser.close(), node.kill()])));
      return RealWindow.open(browser, node.address);
    };
    const desk = await install('desk', {});
    const laptop = await install('laptop', { PATH: bin, DISPLAY: ':0' });

    await desk.click('Start a swarm together with laptop');
    await laptop.click(/^Same words/);
    await desk.click(/^Same words/);
    await desk.click('Yes, for all');
    await laptop.click('Yes, for all');
    return { folder, desk, laptop, results: join(folder, 'Downloads', 'Skein') };
  }

  it('shrink 20 dropped photos within 8 clicks', async () => {
    const { folder, desk, laptop, results } = await joinedMachines();
    sh(
      `mkdir 'Holiday [2026]'; cd Holiday*; echo notes > notes.txt; echo > ._IMG_1.JPG
      convert -size 300x200 plasma: -resize 1800x1200 IMG_1.JPG
      for n in $(seq 2 20); do cp IMG_1.JPG IMG_$n.JPG; echo $n >> IMG_$n.JPG; done`,
      folder,
    );
    await laptop.drop(join(folder, 'Holiday [2026]'));
    const card = laptop.page.getByRole('form', { name: 'Shrink photos' });
    await card.getByText(/Runs on (desk and laptop|laptop and desk)/).waitFor();
    expect(await card.textContent()).toContain('20 files');
    expect.soft(await laptop.screenshot('recipes')).toEqual([]);
    await laptop.click(/^Run$/, card);
    await laptop.sees(/^20 files\s+in\s+\//, 120_000);
    await laptop.page.locator('main li canvas').first().waitFor();
    await laptop.sees(/^[\d.]+ .iB saved$/);
    expect.soft(await laptop.screenshot('results')).toEqual([]);
    await laptop.click('Show in folder');

    const small = join(results, 'Holiday [2026]');
    await expect.poll(() => readFile(join(folder, 'shown'), 'utf8'), { timeout: 10_000 }).toBe(small);
    expect(await readdir(small)).toHaveLength(20);
    expect(sh('identify -format %w IMG_20-small.webp', small)).toBe('1600');
    const bytes = async (...path: string[]): Promise<number> => (await stat(join(...path))).size;
    expect(await bytes(small, 'IMG_1-small.webp')).toBeLessThan(await bytes(folder, 'Holiday [2026]', 'IMG_1.JPG'));
    expect(desk.clicks + laptop.clicks).toBeLessThanOrEqual(8);
    expect([...desk.consoleErrors, ...laptop.consoleErrors]).toEqual([]);
  });

  it('run the sample job and convert a dropped video within 8 clicks, although only one has FFmpeg', async () => {
    const { folder, desk, laptop, results } = await joinedMachines();
    await laptop.page.getByText('Not available for your jobs').waitFor({ state: 'detached' });
    await laptop.click('Run a sample job');
    for (const name of ['desk', 'laptop'])
      await laptop.page
        .getByRole('list', { name: 'Machines of the swarm' })
        .getByRole('button', { name: new RegExp(`^${name}`) })
        .getByText('Say hello')
        .waitFor();

    sh('ffmpeg -v error -f lavfi -i testsrc2=s=320x180:d=3 -f lavfi -i sine=d=3 -c:v mjpeg -q:v 2 Beach.MOV', folder);
    await laptop.drop(join(folder, 'Beach.MOV'));
    const card = laptop.page.getByRole('form', { name: 'Convert video' });
    await card.getByText('Not on laptop').waitFor();
    expect(await card.textContent()).toContain('sudo apt install ffmpeg');
    expect.soft(await laptop.screenshot('recipes-video')).toEqual([]);
    await laptop.click(/^Run$/, card);
    await laptop.page.getByRole('button', { name: 'Beach-1080p.mp4', exact: true }).waitFor({ timeout: 120_000 });
    const streams = sh('ffprobe -v error -show_entries stream=codec_name -of csv=p=0 Beach-1080p.mp4', results);
    expect(streams).toBe('h264\naac\n');
    expect((await stat(join(results, 'Beach-1080p.mp4'))).size).toBeLessThan(
      (await stat(join(folder, 'Beach.MOV'))).size,
    );
    expect(desk.clicks + laptop.clicks).toBeLessThanOrEqual(8);
  });
});
