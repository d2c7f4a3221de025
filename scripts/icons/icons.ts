/** `node scripts/run.mjs icons/icons`: draws every image of `assets/` from its SVG sources. The images are committed; run this after a change. */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { findChromium } from '../tools/chromium.ts';
import { encodeIcns, encodeIco } from './icon-files.ts';
import { traySvgs } from './tray-icons.ts';

const assets = fileURLToPath(new URL('../../assets', import.meta.url));

/** App icon sizes in pixels. Those up to `smallIconPixelsMax` are drawn from the simplified SVG. */
const iconSizes = [16, 24, 32, 48, 64, 128, 256, 512, 1024] as const;
const smallIconPixelsMax = 32;
const icoSizes = [16, 24, 32, 48, 64, 128, 256] as const;
const traySizes = { '': 16, '@2x': 32 } as const;

/** Draws an SVG at a size, as PNG. */
type Draw = (svg: string, pixels: number) => Promise<Buffer>;

async function drawAll(draw: Draw): Promise<number> {
  const full = await readFile(join(assets, 'icon.svg'), 'utf8');
  const small = await readFile(join(assets, 'icon-small.svg'), 'utf8');
  const drawn = new Map<number, Buffer>();
  for (const pixels of iconSizes) drawn.set(pixels, await draw(pixels <= smallIconPixelsMax ? small : full, pixels));
  const image = (pixels: number): Buffer => drawn.get(pixels) ?? Buffer.alloc(0);

  const files = new Map<string, Buffer>();
  for (const pixels of iconSizes) files.set(`icons/${String(pixels)}x${String(pixels)}.png`, image(pixels));
  files.set('icon.png', image(512));
  files.set('icon.ico', encodeIco(icoSizes.map((pixels) => ({ pixels, png: image(pixels) }))));
  files.set('icon.icns', encodeIcns(image));
  await drawTray(draw, files);

  await rm(join(assets, 'icons'), { recursive: true, force: true });
  await rm(join(assets, 'tray'), { recursive: true, force: true });
  for (const [name, content] of files) {
    await mkdir(dirname(join(assets, name)), { recursive: true });
    await writeFile(join(assets, name), content);
  }
  return files.size;
}

async function drawTray(draw: Draw, files: Map<string, Buffer>): Promise<void> {
  for (const [name, svg] of traySvgs('template'))
    for (const [density, pixels] of Object.entries(traySizes))
      files.set(`tray/${name}Template${density}.png`, await draw(svg, pixels));
  // A Linux panel scales one image to its own height.
  for (const [name, svg] of traySvgs('tile')) files.set(`tray/${name}-tile.png`, await draw(svg, 48));
  for (const paint of ['on-dark', 'on-light'] as const)
    for (const [name, svg] of traySvgs(paint)) {
      const sizes = await Promise.all(
        [16, 20, 24, 32].map(async (pixels) => ({ pixels, png: await draw(svg, pixels) })),
      );
      files.set(`tray/${name}-${paint}.ico`, encodeIco(sizes));
    }
}

async function drawInPage(page: Page, svg: string, pixels: number): Promise<Buffer> {
  const address = await page.evaluate(
    async ([source, size]) => {
      const image = new Image();
      image.src = `data:image/svg+xml;base64,${btoa(source)}`;
      await image.decode();
      const canvas = document.createElement('canvas');
      canvas.width = size;
      canvas.height = size;
      canvas.getContext('2d')?.drawImage(image, 0, 0, size, size);
      return canvas.toDataURL('image/png');
    },
    [svg, pixels] as const,
  );
  return Buffer.from(address.slice(address.indexOf(',') + 1), 'base64');
}

const executablePath = findChromium();
if (executablePath === null) process.exit(1);
const browser = await chromium.launch({
  executablePath,
  args: [
    '--no-sandbox',
    '--disable-gpu',
    '--disable-background-networking',
    '--disable-component-update',
    '--no-first-run',
  ],
});
try {
  const page = await browser.newPage();
  process.stdout.write(
    `drew ${String(await drawAll((svg, pixels) => drawInPage(page, svg, pixels)))} images into ${assets}\n`,
  );
} finally {
  await browser.close();
}
