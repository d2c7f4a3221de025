import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { makeProject, pixelsOfResults, renderLocally } from '../../integration/differential/blender-project.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const isPossible = hasChromium && isUsable('blender') && isUsable('ffmpeg');

it.skipIf(!isPossible)(
  'a project dropped on a machine without Blender gives the local frames',
  { timeout: 400_000 },
  async () => {
    const ui = await buildRenderer();
    const cwd = await mkdtemp(join(tmpdir(), 'skein-film-'));
    const sh = (script: string): string =>
      execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8', stdio: 'pipe' });
    sh(`mkdir Short; cd Short; ${makeProject(['library', 'textures', 'baked', 'compositor'])}`);
    const swarm = await LocalSwarm.found({
      name: 'studio',
      machines: ['laptop', 'desk'],
      build: (name, home) =>
        new NodeProcess({
          name,
          home,
          flags: ['--ui', ui, '--slots', '2'],
          environment: { HOME: cwd, XDG_CONFIG_HOME: '', ...(name === 'laptop' && { PATH: '/nowhere' }) },
        }),
    });
    const browser = await openBrowser();
    onTestFinished(async () => {
      await Promise.all([browser.close(), swarm.dispose()]);
      await rm(cwd, { recursive: true, force: true });
    });
    const laptop = await RealWindow.open(browser, swarm.nodes[0]?.address ?? '');
    await laptop.sees('desk');
    await laptop.drop(join(cwd, 'Short'));
    const card = laptop.page.getByRole('form', { name: 'Render a Blender file' });
    await card.getByText('Runs on desk').waitFor();
    expect(await card.getByLabel('Format').inputValue()).toBe('scene');
    await laptop.click(/^Run$/, card);
    await laptop.sees(join(cwd, 'Short/assets/sky.png'), 150_000);
    expect.soft(await laptop.screenshot('blender')).toEqual([]);
    await laptop.click('Send them and run', card);
    await laptop.sees(/^9 files\s+in\s+\//, 150_000);
    expect(sh(`cd Downloads/Skein/Short/film; ${pixelsOfResults}`)).toBe(
      sh(`cd Short/film; ${renderLocally}; ${pixelsOfResults}`),
    );
  },
);
