/** What Skein finds out about a project before it renders. Blender starts twice: to make the project, and to read it. */
import { execSync } from 'node:child_process';
import { mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, assert, beforeAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { runTool } from '../../../src-main/adapters/process/local-tool.ts';
import type { RunTool } from '../../../src-main/ports/local-tool.ts';
import { Exclusions } from '../../../src-main/services/files/inputs/exclusions.ts';
import { toSelectedFile } from '../../../src-main/services/files/inputs/folder-walk.ts';
import { readScenes } from '../../../src-main/services/programs/blender/read-scenes.ts';
import { SceneFiles } from '../../../src-main/services/programs/blender/scene-files.ts';
import { SceneReader } from '../../../src-main/services/programs/blender/scene-reader.ts';
import {
  filesOf,
  gapsIn,
  missingOf,
  whyInOrder,
  type Scene,
} from '../../../src-main/services/programs/blender/scene.ts';
import { ManualClock, testFileStats as stats } from '../../unit/services/fakes.ts';
import { makeProject } from './blender-project.ts';

describe.skipIf(!isUsable('blender'))('reading a Blender project', () => {
  let root: string, shot: Scene, flat: Scene;
  let printed: string | undefined;
  const runOnce: RunTool = async (...args) => ({ ok: true, value: (printed ??= unwrapResult(await runTool(...args))) });

  /** Members answer as the real Blender has. `asked` is the version of the last one. */
  async function read(
    versions: Record<string, string>,
    { run = runOnce, allowed = [] as string[], answer = printed } = {},
  ) {
    const folder = join(root, 'film');
    const selected = ['my shot.blend', 'flat.blend'].map(async (name, index) => {
      const path = join(folder, name);
      const [stat] = await stats.stat([path]);
      assert(stat?.type === 'file');
      const file = toSelectedFile(path, path, stat);
      return { file, item: { file, line: null, index } };
    });
    let asked: string | undefined;
    const peer = { self: nodeId('self'), scenes: new SceneReader(run, new ManualClock()) };
    const [shot, flat] = await readScenes(peer, await Promise.all(selected), {
      files: new SceneFiles({
        stats,
        folder,
        isUpload: false,
        allowed,
        exclusions: new Exclusions(folder, { exclude: [] }),
      }),
      installations: Object.entries(versions).map(([node, version]) => ({ node: nodeId(node), version, slots: 1 })),
      ask: (_, version) => ((asked = version), Promise.resolve(answer ?? '')),
    });
    assert(shot?.report && flat?.report, printed);
    return { shot, flat, asked };
  }
  const sentFrom = (scene: Scene, folder: string) =>
    filesOf(scene)
      .flatMap(({ path }) => (path.includes(`/${folder}/`) ? basename(path) : []))
      .sort();
  const gapsOf = ({ references }: Scene, folder: string) =>
    references
      .flatMap(gapsIn)
      .flatMap(({ path, members }) => (basename(path) === folder ? members : []))
      .sort();

  beforeAll(async () => {
    root = await realpath(await mkdtemp(join(tmpdir(), 'skein-reading-')));
    execSync(makeProject(['library', 'overridden-bake', 'gaps', 'strips']), { cwd: root, stdio: 'pipe' });
    const library = join(root, 'assets/chair.blend');
    await writeFile(library, (await readFile(library)).fill('909', 9, 12));
    ({ shot, flat } = await read({ self: '9.0' }));
  }, 120_000);
  afterAll(() => rm(root, { recursive: true }));

  it('names the pictures of sequences that the frames 2, 4 and 6 lack', () => {
    const names = ['clip_104', 'held_13', 'keyed_8', 'loop_2', 'plain_004', 'plain_006', 'plate_4'];
    expect(gapsOf(shot, 'takes')).toEqual(names.map((name) => `${name}.png`));
    expect(missingOf(shot)).toEqual([]);
  });

  it('finds both eyes of strips, if the scene is in stereo', () => {
    expect(sentFrom(shot, 'edit')).toEqual(['half_L.png', 'movie_L.png', 'movie_R.png', 'still_L.png', 'still_R.png']);
    expect([gapsOf(shot, 'edit'), gapsOf(flat, 'edit')]).toEqual([['half_R.png'], []]);
    expect(sentFrom(flat, 'edit')).toEqual(['half_L.png', 'movie_L.png', 'still_L.png']);
  });

  it('sends the bake of one override, and names only the other as not baked', () => {
    expect(sentFrom(shot, 'blendcache_my shot')).toHaveLength(6);
    expect(english(whyInOrder(shot, 'PNG'))).toContain('not baked (veil)');
  });

  // Simulation zones need a later Blender than the tests do.
  it.each([
    ['1/meta/00006_00000.json', true],
    ['1/meta/00005_00000.json', false],
    ['1/blobs/00006_00000.blob', false],
    ['12/meta/00006_00000.json', false],
  ])('a bake of geometry nodes that ends with %s is complete: %s', (last, isComplete) => {
    const report = shot.report && { ...shot.report, simulations: [{ name: 'sand', bake: '/bake/1' }] };
    const references = shot.references.map((each) => ({ ...each, files: [{ ...shot.file, path: `/bake/${last}` }] }));
    expect(whyInOrder({ ...shot, report, references }, 'PNG') === null).toBe(isComplete);
  });

  describe('with a nested library of 9.9', () => {
    const mixed = { self: '9.0', bob: '9.9' };

    it('asks no member if this machine has that version', async () => {
      expect((await read({ self: '9.9', bob: '9.10' })).asked).toBeUndefined();
    });

    it('asks a member that has it, which gets only the outside files that this machine has found too', async () => {
      await writeFile(join(root, 'assets/maps/oak.png'), 'oak');
      const { asked, shot } = await read(mixed, { answer: printed?.replaceAll('wood.png', 'oak.png') });
      expect([asked, sentFrom(shot, 'assets')]).toEqual(['9.9', ['actor.blend', 'chair.blend']]);
      expect(shot.references.flatMap(({ withheld }) => withheld)).toEqual([join(root, 'assets/maps/oak.png')]);
    });

    it('asks it too if Blender crashes here, or is not installed', async () => {
      const run: RunTool = () => Promise.resolve({ ok: true, value: '' });
      expect((await read(mixed, { run, allowed: [root] })).asked).toBe('9.9');
      expect((await read({ ada: '9.0', bob: '9.9' }, { allowed: [root] })).asked).toBe('9.9');
    });

    it('names the version if no member has it', async () => {
      await expect(read({ ada: '9.0' }, { allowed: [root] })).rejects.toThrow('saved with Blender 9.9');
    });
  });
});
