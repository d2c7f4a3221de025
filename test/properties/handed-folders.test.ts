import { appendFile, chmod, mkdir, mkdtemp, rename, stat, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { valueOf } from '../../shared/domain/failure.ts';
import { jobId, nodeId } from '../../shared/domain/ids.ts';
import type { StagedEntry } from '../../shared/domain/task.ts';
import { tellsChanges } from '../../src-main/adapters/disk/contents/marks.ts';
import { openContentStore } from '../../src-main/adapters/disk/file-content-store.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { ContentStore, Marks } from '../../src-main/ports/content-store.ts';
import { entriesBelow } from '../../src-main/services/common/folder-entries.ts';
import { removeTree } from '../../src-main/services/common/remove-folder.ts';
import { attemptFolder } from '../../src-main/services/files/attempt-folder.ts';
import { readManifest } from '../../src-main/services/files/manifest.ts';
import { Manifests } from '../../src-main/services/files/manifests.ts';
import { WorkFolders } from '../../src-main/services/files/work-folders.ts';
import { planSubmission, storePlan } from '../../src-main/services/jobs/submit/submission.ts';
import fc from '../seeded-check.ts';
import { ManualClock, silentLogger } from '../unit/services/fakes.ts';
import { describeTree, growTree, randomTree } from './random-trees.ts';

const ada = nodeId('ada');
/** On each side: so many that the folder is worth handing on. */
const plainFiles = 50;

let root: string;
let store: ContentStore;
/** How many files were written anew, and how many were there. */
let [written, found] = [0, 0];

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-handed-'));
  store = valueOf(await openContentStore(join(root, 'store')));
});
afterAll(() => removeTree(root));

/** What a program may do to what it finds; dates are put back where they can be. */
const meddling = {
  append: async (path: string) => {
    const { atime, mtime } = await stat(path);
    await appendFile(path, 'x');
    await utimes(path, atime, mtime);
  },
  replace: async (path: string) => {
    await writeFile(`${path}.new`, 'other');
    await rename(`${path}.new`, path);
  },
  remove: removeTree,
  link: async (path: string) => {
    await removeTree(path);
    await symlink('elsewhere', path);
  },
  forbid: (path: string) => chmod(path, 0),
  fill: async (path: string) => {
    await removeTree(path);
    await mkdir(join(path, 'strange'), { recursive: true });
    await writeFile(join(path, 'strange', 'file'), 'strange');
  },
  swap: async (path: string) => {
    const [left, right] = ['left', 'right'].map((name) => path.replace(/\/in\/.*/s, `/in/${name}`)) as [string, string];
    await rename(left, `${left}.held`);
    await rename(right, left);
    await rename(`${left}.held`, right);
  },
  add: (path: string) => writeFile(`${path}.added`, 'added'),
};

const deeds = fc.array(
  fc.record({ at: fc.nat(), what: fc.constantFrom(...(Object.keys(meddling) as (keyof typeof meddling)[])) }),
  { maxLength: 12 },
);

async function meddle(folder: string, done: readonly { at: number; what: keyof typeof meddling }[]): Promise<void> {
  for (const { at, what } of done) {
    const paths: string[] = [];
    for await (const entry of entriesBelow(folder)) paths.push(join(folder, entry.path));
    const path = paths[at % Math.max(1, paths.length)] ?? join(folder, 'new');
    // Names that are no text are lost here, and some files have gone by what was done before.
    await meddling[what](path).catch(() => undefined);
  }
}

async function sharedOf(cwd: string): Promise<readonly StagedEntry[]> {
  const asked = { argv: ['x'], env: {}, cwd, inputs: ['in'], outputs: [], retries: 0, slots: 1 };
  const plan = await planSubmission({ ...asked, each: { type: 'once' }, policy: 'least-loaded' }, store.looks, () => {
    throw new Error('no machine was named');
  });
  const signal = new AbortController().signal;
  const staging = { hold: store.hold(), signal, level: supportedLevel, submitter: ada };
  return (await readManifest(store, await storePlan(plan, { store, manifests: new Manifests(store) }, staging))).shared;
}

it('the next task finds what it would in a new folder, whatever the one before did to it', async () => {
  let runs = 0;
  await fc.assert(
    fc.asyncProperty(randomTree, deeds, async (nodes, done) => {
      const cwd = join(root, `run-${++runs}`);
      for (const side of ['left', 'right']) {
        await mkdir(join(cwd, 'in', side), { recursive: true });
        for (let at = 0; at < plainFiles; at++) await writeFile(join(cwd, 'in', side, `${at}`), `${side} ${at}`);
      }
      await growTree(join(cwd, 'in'), nodes);
      const shared = await sharedOf(cwd);
      const counting = {
        strip: async (folder: string, marks: Marks) => {
          const stripped = await store.strip(folder, marks);
          found += valueOf(stripped).size;
          return stripped;
        },
        unpack: (entries: readonly StagedEntry[], folder: string, isMarked?: boolean) => {
          written += entries.length;
          return store.unpack(entries, folder, isMarked);
        },
      };
      const folders = new WorkFolders({
        store: Object.assign(Object.create(store) as ContentStore, counting),
        clock: new ManualClock(),
        logger: silentLogger,
      });
      const own = valueOf(await store.putBytes(Buffer.from('own')));
      const ownOf = (index: number): StagedEntry[] => [
        { type: 'file', path: `in/own-${index}`, at: 0, mode: 0o600, modifiedMs: 1_000, ...own },
      ];
      const begin = async (index: number) => {
        const folder = attemptFolder(join(root, 'attempts'), { job: jobId(runs), index, attempt: 1 });
        await mkdir(join(root, 'attempts'), { recursive: true });
        await folders.prepare(folder, { submitter: ada, shared, own: ownOf(index) });
        return folder;
      };
      const first = await begin(0);
      const asNew = (await describeTree(first.work)).map((line) => line.replace('own-0', 'own-1'));
      await meddle(join(first.work, 'in'), done);
      await folders.release(first, true);
      const second = await begin(1);
      expect(await describeTree(second.work)).toEqual(asNew);
      await folders.release(second, false);
      await folders.stop();
    }),
    { seed: 20_261_220, numRuns: 12, endOnFailure: true },
  );
  if (tellsChanges(root)) expect(found).toBeGreaterThan(written / 3);
}, 60_000);
