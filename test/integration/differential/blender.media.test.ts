/** Renders projects with the Blender on the PATH, locally and on nodes that cannot see them, and compares every pixel. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { writeFiles } from '../docs/user-shell.ts';
import { household } from '../large-work/household.ts';
import { makeProject, pixelsOfResults, renderLocally } from './blender-project.ts';

const canHide = spawnSync('unshare', ['--mount', 'true']).status === 0;

describe.skipIf(!canHide || !isUsable('blender') || !isUsable('ffmpeg'))(
  'a Blender project',
  { timeout: 300_000 },
  () => {
    const projects = join(tmpdir(), `skein-projects-${process.pid}`);
    const inside = [
      'unshare',
      '--mount',
      'sh',
      '-ec',
      'mkdir -p "$0"; mount -t tmpfs hidden "$0"; exec "$@"',
      projects,
    ];
    const { folder, machine, tasksOf } = household(['ada', 'laptop', 'bob', 'cy', 'dan'], {
      build: (name, home) =>
        new NodeProcess({
          name,
          home,
          flags: ['--slots', '1'],
          ...(name === 'laptop' ? { environment: { PATH: '/nowhere' } } : name === 'ada' ? {} : { inside }),
        }),
    });
    afterAll(() => rmSync(projects, { recursive: true, force: true }));
    const submit = 'skein submit --saved blender --not-on ada --wait --into ../swarm';

    async function project(...features: string[]) {
      const shell = await folder();
      const root = mkdtempSync(join(projects, 'p-'));
      await shell.sh(`cd ${root}; ${makeProject(features)}`);
      const sh = (script: string) => shell.sh(`cd ${root}/film; ${script}`);
      const originals = () => sh(`find .. -path ../swarm -prune -o -type f -exec cksum {} + | sort`);
      const before = await originals();
      const expectLocalResult = async (files: number, variables = ''): Promise<void> => {
        expect(await originals()).toBe(before);
        const local = await sh(`${variables} ${renderLocally}; ${pixelsOfResults}`);
        expect(await sh(`cd ../swarm; ${pixelsOfResults}`)).toBe(local);
        expect([local.split('\n').length, Number(await sh('find ../swarm -type f | wc -l'))]).toEqual([files, files]);
      };
      return { sh, root, expectLocalResult };
    }

    it('with a nested library, an absolute texture, a baked cache and compositor outputs', async () => {
      const { sh, root, expectLocalResult } = await project(
        'library',
        'textures',
        'movie',
        'baked',
        'compositor',
        'compressed',
      );
      expect(await sh(`skein submit --saved blender --dry-run --json`)).not.toContain('unused.png');
      const said = await sh(`${submit} 2>&1`);
      expect(said).toMatch(new RegExp(`outside the folder.*${root}/assets/sky.png`));
      expect(said).toContain('as libraries: sets/room.blend');
      expect((await tasksOf('last')).map(({ parameters }) => parameters?.['frames'])).toEqual(['2-2', '4-4', '6-6']);
      await expectLocalResult(9);
    });

    it('is read by another machine, which gets no file from outside the folder unasked', async () => {
      const { sh, root, expectLocalResult } = await project('library', 'absolute', 'override');
      expect(await sh(`on laptop ${submit} 2>&1 || true`)).toContain(`--input ${root}/assets/chair.blend`);
      await sh(`on laptop ${submit} --input ../assets`);
      await expectLocalResult(3);
      expect(JSON.stringify(await machine('laptop').api.tasks.list())).not.toContain('Read Blender scenes');
    });

    it('with a simulation that is not baked, a missing texture and a script', async () => {
      const { sh, expectLocalResult } = await project('unbaked', 'missing', 'script');
      expect(await sh(`${submit} 2>&1`)).toMatch(
        /are missing.*maps\/lost.png, maps\/coat.1002.png.*not baked \(Cube\).*scripts .* do not run/s,
      );
      await expectLocalResult(3);
    });

    it('in stereo, with the studio’s colour configuration', async () => {
      const { sh, expectLocalResult } = await project('stereo');
      const config = `ocio_profile_version: 1
search_path: luts
roles: { default: raw, scene_linear: raw, data: raw, color_picking: raw, texture_paint: raw }
displays: { sRGB: [!<View> { name: Standard, colorspace: warm }] }
colorspaces:
  - !<ColorSpace> { name: raw }
  - !<ColorSpace> { name: warm, from_reference: !<FileTransform> { src: warm.cube, interpolation: linear } }`;
      await writeFiles(projects, { 'studio.ocio': config, 'luts/warm.cube': 'LUT_1D_SIZE 2\n0.3 0 0\n1 1 0.5\n' });
      await sh(`OCIO=${projects}/studio.ocio ${submit}`);
      await expectLocalResult(6, `OCIO=${projects}/studio.ocio`);
    });

    it('waits for the only machine with Blender, which is paused', async () => {
      const { sh, expectLocalResult } = await project();
      await sh('on bob skein pause');
      const peers = async () => (await machine('laptop').api.peers.list()).view.peers;
      await expect.poll(peers).toContainEqual(expect.objectContaining({ name: 'bob', available: false }));
      await sh(
        `on laptop skein submit --saved blender --on laptop --on bob --into ../swarm; on bob skein resume; on laptop skein wait last`,
      );
      await expectLocalResult(3);
    });

    it('keeps its passes in its own format, and names them otherwise', async () => {
      const { sh } = await project('passes');
      expect(await sh(`skein submit --saved blender --dry-run 2>&1`)).toMatch(/ViewLayer \(Combined, (Z|Depth)\)/);
      await sh(`${submit} format=scene`);
      expect(await sh(`cd ../swarm/*-frames; grep -la Depth.Z *`)).toBe('0002.exr\n0004.exr\n0006.exr');
    });

    it('keeps its video format, and a damaged scene beside it fails alone', async () => {
      const { sh, expectLocalResult } = await project('video', 'textures');
      await sh(`head -c 2000 *.blend > cut.blend; ${submit} format=scene || rm cut.blend`);
      expect((await tasksOf('last')).map(({ state }) => state)).toEqual(['failed', 'succeeded']);
      await expectLocalResult(1);
    });
  },
);

it.skipIf(!isUsable('/usr/bin/python3'))('the scripts for Blender type-check', () => {
  const args = [
    '-m',
    'mypy',
    '--strict',
    '--ignore-missing-imports',
    '--cache-dir=/dev/null',
    'src-main/services/programs/blender/scripts',
  ];
  expect(spawnSync('/usr/bin/python3', args, { encoding: 'utf8' }).stdout).toMatch(/^Success/);
});
