import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ClusterProcesses } from '../../e2e/cluster/node-processes.ts';
import { commandLine, contentsOf, release7, release8, startWithJobs, unpack } from './released-home.ts';

let processes: ClusterProcesses;
beforeEach(async () => {
  processes = await ClusterProcesses.create();
});
afterEach(() => processes.dispose());

const originals = { 'edit.txt': 'old\n', 'gone.txt': 'gone\n' };
const lines = { 'a.txt': 'alpha\n', 'b.txt': 'beta\n' };

type Contents = Awaited<ReturnType<typeof contentsOf>>;

/** A job that ran in a folder of its own. */
interface Change {
  readonly what: string;
  readonly job: number;
  readonly folder: string;
  readonly undone: Contents;
  readonly applied: Contents;
  /** How the release left the folder, if not as `applied`. */
  readonly found?: Contents;
}

const changes: readonly Change[] = [
  {
    what: 'an edit, deletions and a renamed folder',
    job: 4,
    folder: 'applied',
    undone: {
      ...originals,
      drafts: null,
      'drafts/one.txt': 'one\n',
      'drafts/two.txt': 'two\n',
      'twin-1.txt': 'twin\n',
      'twin-2.txt': 'twin\n',
    },
    applied: { 'edit.txt': 'new\n', final: null, 'final/one.txt': 'one\n', 'final/two.txt': 'two\n' },
  },
  {
    what: 'an edit and a deletion that were held back',
    job: 5,
    folder: 'held',
    found: { ...originals, 'edit (from job 5).txt': 'new\n' },
    undone: originals,
    applied: { 'edit.txt': 'new\n' },
  },
  {
    what: 'a job that was already undone',
    job: 6,
    folder: 'undone',
    found: originals,
    undone: originals,
    applied: { 'edit.txt': 'new\n', 'made.txt': 'made\n' },
  },
  {
    what: 'a result that set an earlier one aside',
    job: 8,
    folder: 'rerun',
    undone: { 'in.txt': 'text\n', 'out.txt': 'text\n' },
    applied: { 'in.txt': 'text\n', 'out.txt': 'TEXT\n', 'out (from job 7).txt': 'text\n' },
  },
  {
    what: 'appended lines',
    job: 9,
    folder: 'appended',
    undone: { ...lines, 'all.log': 'start\n' },
    applied: { ...lines, 'all.log': 'start\nalpha\nbeta\n' },
  },
];

const moves: readonly Change[] = [
  {
    what: 'files that two tasks moved to a new folder',
    job: 11,
    folder: 'moved',
    undone: lines,
    applied: { sorted: null, 'sorted/a.md': 'alpha\n', 'sorted/b.md': 'beta\n' },
  },
  {
    what: 'two files that swapped their names',
    job: 12,
    folder: 'swapped',
    undone: lines,
    applied: { 'a.txt': 'beta\n', 'b.txt': 'alpha\n' },
  },
];

it.each([
  { ...release7, jobs: changes },
  { ...release8, jobs: [...changes, ...moves] },
])(
  'in a home of Skein $version, undo and apply work again and again for every kind of change',
  async ({ commit, jobCount, jobs }) => {
    const work = await unpack(commit, processes.folder);
    const skein = commandLine((await startWithJobs(processes, jobCount)).home, work);
    for (const { what, job, folder, undone, applied, found = applied } of jobs) {
      const contents = () => contentsOf(join(work, folder));
      expect(await contents(), what).toEqual(found);
      for (const round of ['first', 'second']) {
        skein(`undo ${job} --yes`);
        expect(await contents(), `the ${round} undo of ${what}`).toEqual(undone);
        skein(`apply ${job}`);
        expect(await contents(), `the ${round} apply of ${what}`).toEqual(applied);
      }
    }
  },
  180_000,
);

it.each([release7, release8])(
  'in a home of Skein $version, apply carries out what was held back or undone, without an undo before it',
  async ({ commit, jobCount }) => {
    const work = await unpack(commit, processes.folder);
    const { home } = await startWithJobs(processes, jobCount);
    for (const job of [5, 6]) commandLine(home, work)(`apply ${job}`);
    expect(await contentsOf(join(work, 'held'))).toEqual({ 'edit.txt': 'new\n' });
    expect(await contentsOf(join(work, 'undone'))).toEqual({ 'edit.txt': 'new\n', 'made.txt': 'made\n' });
  },
  90_000,
);
