import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { buildRenderer } from '../../scripts/build/build-renderer.ts';
import { Network } from '../../scripts/lan/network.ts';
import { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { findSystemTool } from '../../scripts/tools/system-tools.ts';
import { chromiumPath, openBrowser } from '../e2e/windowed-fake/browser.ts';
import { RealWindow } from '../e2e/windowed-real/real-window.ts';
import { root } from '../integration/docs/user-shell.ts';

const micromamba = process.env['SKEIN_TEST_MICROMAMBA'] ?? '';
const folder = mkdtempSync(join(tmpdir(), 'skein-fresh-'));
const results = join(folder, 'Downloads', 'Skein');
const minutes = 60_000;
const cleanUps: (() => unknown)[] = [];
const downloads: string[] = [];
let laptopNode: NodeProcess;
let insideLaptop: readonly string[];
let laptop: RealWindow;
let windows: RealWindow[];

/** The test's own shell has all programs. */
const sh = (script: string, cwd = folder) => execFileSync('bash', ['-ec', script], { cwd, encoding: 'utf8' }).trim();

/** Like `sh`, with the laptop's `skein`. The mirror in this process keeps serving meanwhile. */
async function onLaptop(script: string) {
  const child = spawn(
    'env',
    [...insideLaptop, 'bash', '-ec', `skein() { ${process.execPath} ${root}/scripts/skein.cjs "$@"; }\n${script}`],
    {
      cwd: folder,
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, SKEIN_HOME: laptopNode.home },
    },
  );
  const [output, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
  expect(code).toBe(0);
  return output.join('').trim();
}

/** The network has no way out. This gives one machine a mirror of the channel, which counts the downloads. */
async function mirrorFor(inside: readonly string[]) {
  const { channels } = JSON.parse(spawnSync(micromamba, ['info', '--json'], { encoding: 'utf8' }).stdout);
  const upstream = channels[0].replace(/\/conda-forge\/.*/, '');
  const socket = join(folder, 'mirror');
  const server = createServer(async ({ url = '', method = 'GET' }, response) => {
    const { status, body } = await fetch(upstream + url, { method });
    if (method === 'GET' && /\.(conda|bz2)$/.test(url)) downloads.push(url);
    response.writeHead(status);
    if (body === null) response.end();
    else Readable.from(body).pipe(response);
  }).listen(socket);
  const relay = `net.createServer((near) => stream.pipeline(near, net.connect('${socket}'), near, () => {})).listen(8080, '127.0.0.1', console.log)`;
  const child = spawn('env', [...inside, process.execPath, '-e', relay]);
  cleanUps.push(() => [child.kill(), server.close().closeAllConnections()]);
  await once(child.stdout, 'data');
  return 'http://127.0.0.1:8080';
}

beforeAll(async () => {
  const [ui, network] = await Promise.all([buildRenderer(), Network.create()]);
  cleanUps.push(() => network.dispose());
  const install = async (name: string) => {
    const { inside } = (await network.addHost()).namespace;
    const bin = join(folder, `bin-${name}`);
    mkdirSync(bin);
    for (const tool of ['nsenter', 'sh', 'sleep', 'cat']) symlinkSync(findSystemTool(tool) ?? '', join(bin, tool));
    if (name === 'laptop') symlinkSync(micromamba, join(bin, 'micromamba'));
    const mirror = name === 'laptop' && { MAMBA_CHANNEL_ALIAS: await mirrorFor(inside) };
    const environment = { HOME: folder, XDG_CONFIG_HOME: '', XDG_CACHE_HOME: '', PATH: bin, ...mirror };
    // As on macOS, the home has a space.
    const options = { name, home: join(folder, `${name} home`), inside, discovers: true, environment };
    const node = new NodeProcess({ ...options, flags: ['--ui', ui, '--slots', '1'] });
    if (name === 'laptop') {
      laptopNode = node;
      insideLaptop = inside;
    }
    const chromium = join(folder, `chromium-${name}`);
    writeFileSync(chromium, `#!/bin/sh\nexec ${inside.join(' ')} ${chromiumPath} "$@"`, { mode: 0o755 });
    const [browser] = await Promise.all([openBrowser(chromium), node.start()]);
    cleanUps.push(() => Promise.all([browser.close(), node.kill()]));
    return RealWindow.open(browser, node.address);
  };
  const desk = await install('desk');
  laptop = await install('laptop');
  await desk.click('Start a swarm together with laptop');
  for (const window of [laptop, desk]) await window.click(/^Same words/);
  await desk.click('Yes, for all');
  const attic = await install('attic');
  await attic.click('Join desk');
  for (const window of [desk, attic]) await window.click(/^Same words/);
  await attic.click('Yes, for all');
  windows = [desk, laptop, attic];
  for (const window of [desk, attic]) await window.close();
}, 10 * minutes);

afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

/** Drops a file or folder on the laptop's window, and clicks the one button of a recipe. */
async function getAndStart(path: string, recipe: string, program: string) {
  await laptop.drop(join(folder, path));
  const card = laptop.page.getByRole('form', { name: recipe });
  const button = new RegExp(`^Get ${program} \\(\\d+ MB\\) and run`);
  await card.getByRole('button', { name: button }).waitFor();
  expect(await laptop.screenshot(`get-${program.toLowerCase()}`)).toEqual([]);
  await laptop.click(button, card);
  await laptop.sees(/ of \d+(\.\d)? MiB/);
  expect(await laptop.screenshot('getting-program')).toEqual([]);
}

const lastJob = async () => (await laptopNode.api.tasks.list()).view.jobs[0];
const awaitResult = (name: string) =>
  expect
    .poll(
      () =>
        readdirSync(folder, { recursive: true })
          .map(String)
          .filter((path) => path.startsWith('Downloads'))
          .join('\n'),
      { timeout: 8 * minutes, interval: 3_000 },
    )
    .toContain(name);

it('three fresh machines, two without internet, shrink 20 photos within 9 clicks', async () => {
  await laptop.go('#/tasks/start');
  await laptop.sees('Needs Blender on a machine');
  expect(await laptop.screenshot('recipe-catalog')).toEqual([]);
  sh(`mkdir Holiday; cd Holiday; convert -size 300x200 plasma: -resize 1800x1200 IMG_1.JPG; convert IMG_1.JPG IMG_2.HEIC
    for n in $(seq 3 17); do cp IMG_1.JPG IMG_$n.JPG; done; for n in 18 19 20; do cp IMG_2.HEIC IMG_$n.HEIC; done`);
  await getAndStart('Holiday', 'Shrink photos', 'ImageMagick');
  await laptop.sees(/^20 files\s+in\s+\//, 8 * minutes);
  expect(sh('identify -format "%w\\n" *-small.webp | uniq -c', join(results, 'Holiday'))).toBe('20 1600');
  expect(windows.reduce((sum, { clicks }) => sum + clicks, 0)).toBeLessThanOrEqual(9);
});

it('convert a phone video with one more click', async () => {
  sh(
    'ffmpeg -v error -f lavfi -i testsrc2=s=360x640:d=8 -f lavfi -i sine=d=8 -c:v libx265 -x265-params log-level=0 -g 25 -tag:v hvc1 -pix_fmt yuv420p10le -color_trc arib-std-b67 -color_primaries bt2020 -colorspace bt2020nc Beach.MOV',
  );
  await getAndStart('Beach.MOV', 'Convert video', 'FFmpeg');
  await awaitResult('Beach-1080p.mp4');
  const streams =
    'ffprobe -v error -select_streams v -show_entries stream=codec_name,width,color_transfer,nb_frames -of csv=p=0';
  expect(sh(`${streams} Beach-1080p.mp4`, results)).toBe('h264,360,bt709,200');
});

it('make a scan searchable with one more click, also its page that is upside down', async () => {
  const text = 'The quick brown fox jumps over the lazy dog.\\n'.repeat(12);
  sh(`convert -size 1700x1100 xc:white -pointsize 60 -annotate +100+120 '${text}' -alpha off page.png
    ocrmypdf -q --image-dpi 200 --tesseract-timeout 0 --output-type pdf page.png page.pdf
    convert page.png -rotate 180 turned.png; ocrmypdf -q --image-dpi 200 --tesseract-timeout 0 --output-type pdf turned.png turned.pdf
    qpdf --empty --pages page.pdf turned.pdf -- Letter.pdf`);
  await getAndStart('Letter.pdf', 'Make scans searchable', 'Tesseract');
  await awaitResult('Letter-searchable.pdf');
  expect(sh('pdftotext Letter-searchable.pdf - | grep -c "quick brown fox"', results)).toBe('24');
  expect(sh('pdfinfo -f 1 -l 2 Letter-searchable.pdf | grep -oP "rot: +\\K\\d+" | xargs', results)).toBe('0 180');
  await laptop.go('#/settings?section=kept');
  await laptop.sees('Programs for jobs');
  expect(await laptop.screenshot('kept-programs')).toEqual([]);
});

it('read text and extract audio on the machines without internet', async () => {
  await onLaptop(`skein submit --wait --download --saved text-of-scans scans=page.png language=deu --on attic
    skein submit --wait --saved audio videos=Beach.MOV --on desk`);
  expect(
    sh('grep -c "brown fox" all.txt; ffprobe -v error -show_entries stream=codec_name -of csv=p=0 Beach.mp3'),
  ).toBe('12\nmp3');
});

it('split a film and a PDF from a machine that has neither FFmpeg nor qpdf', async () => {
  await onLaptop(`skein split Beach.MOV --by 2s --to parts.mp4 --with ffmpeg -- ffmpeg -i {} -c:v libx264 {out}
    skein split Letter.pdf --by 1pages --to copy.pdf --download -- sh -c 'cat {} > {out}'`);
  expect((await lastJob())?.taskCount).toBe(2);
  expect(
    sh(
      'ffprobe -v error -select_streams v -show_entries stream=nb_frames -of csv=p=0 parts.mp4; qpdf --show-npages copy.pdf',
    ),
  ).toBe('200\n2');
});

it('run Python functions with their packages on a machine that has no Python', async () => {
  const program = `
import sys, skein
def work(n):
    import numpy
    return int(numpy.arange(n).sum()), sys.version_info[:2], sys.prefix
with skein.Executor(packages=["numpy"], on="attic") as pool:
    total, version, prefix = pool.submit(work, 101).result()
    print(total, version == sys.version_info[:2], prefix != sys.prefix)`;
  writeFileSync(join(folder, 'main.py'), program);
  expect(await onLaptop(`PYTHONPATH=${join(root, 'python')} /usr/bin/python3 -B main.py`)).toBe('5050 True True');
});

it('have downloaded each package once', () => {
  expect(downloads.length).toBeGreaterThan(100);
  expect(downloads.filter((url, at) => downloads.indexOf(url) !== at)).toEqual([]);
  expect(laptop.consoleErrors).toEqual([]);
});
