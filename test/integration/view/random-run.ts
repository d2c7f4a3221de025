/** One seeded run: random operations in a view and in a real folder must give the same results, and the journal the same files. */
import { strict as assert } from 'node:assert';
import { chmodSync, copyFileSync, linkSync, lutimesSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { failureError } from '../../../shared/domain/failure.ts';
import { english } from '../../../shared/language/message.ts';
import { toFsPath } from '../../../src-main/os/fs-path.ts';
import { removeTree } from '../../../src-main/os/own-folders.ts';
import type { ViewChange } from '../../../src-main/ports/view-journal.ts';
import type { SourceEntry } from '../../../src-main/ports/view-source.ts';
import { Dice } from './dice.ts';
import { describeModel, nodeAt, readModel, replay, type ModelNode } from './folder-model.ts';
import { entryAt, namesIn } from './folder-source.ts';
import type { Difference } from './random-task.ts';
import { startProcess, type Scene, type Worker } from './worker.ts';

export type Fault = 'none' | 'slow fetches' | 'failing fetch' | 'killed server';

const faults: readonly Fault[] = [
  'none',
  'slow fetches',
  'none',
  'failing fetch',
  'none',
  'slow fetches',
  'killed server',
];

export interface RunSummary {
  /** The fault that has happened. */
  readonly fault: Fault;
  readonly changes: readonly ViewChange['type'][];
}

/** The same seed gives the same tree. */
function fillFolder(root: string, seed: number): void {
  const dice = new Dice(`tree ${seed}`);
  const files: string[] = [];
  const fill = (folder: string, depth: number): void => {
    for (const name of new Set(Array.from({ length: dice.below(12) + (depth === 0 ? 6 : 0) }, () => dice.name()))) {
      const path = join(folder, name);
      if (depth < 2 && dice.oneIn(3)) {
        mkdirSync(toFsPath(path));
        fill(path, depth + 1);
        chmodSync(toFsPath(path), dice.oneIn(10) ? 0o555 : 0o755);
      } else if (dice.oneIn(8)) symlinkSync(toFsPath(dice.name()), toFsPath(path));
      else if (files.length > 0 && dice.oneIn(8)) linkSync(toFsPath(dice.pick(files)), toFsPath(path));
      else {
        writeFileSync(toFsPath(path), dice.bytes(dice.size()), { mode: dice.pick([0o644, 0o644, 0o755, 0o444]) });
        files.push(path);
      }
      const time = dice.pastTime();
      lutimesSync(toFsPath(path), time, time);
    }
  };
  fill(root, 0);
}

/** Copies some entries into the backing folder, and returns their originals. */
function sendAhead({ submitter, backing }: Scene, dice: Dice): Map<string, SourceEntry> {
  const originals = new Map<string, SourceEntry>();
  const send = (folder: string): void => {
    for (const path of namesIn(join(submitter, folder))
      .sort()
      .map((name) => join(folder, name))) {
      const entry = entryAt(join(submitter, path));
      if (entry === null || dice.oneIn(3)) continue;
      const copy = toFsPath(join(backing, path));
      if (entry.type === 'link') symlinkSync(toFsPath(entry.target), copy);
      else if (entry.type === 'file') copyFileSync(toFsPath(join(submitter, path)), copy);
      else {
        mkdirSync(copy);
        send(path);
        chmodSync(copy, entry.mode);
      }
      const time = Number(entry.modifiedNs / 1_000_000n) / 1_000;
      lutimesSync(copy, time, time);
      if (entry.links > 1 || dice.oneIn(2)) originals.set(path, entry);
    }
  };
  if (dice.oneIn(2)) send('');
  return originals;
}

/** Root would pass every check of permissions. */
const withoutPrivileges = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-all', '--inh-caps=-all'] : [];

/** Throws if the view differs from the real folder. */
export async function runSeed(worker: Worker, seed: number, operations: number): Promise<RunSummary> {
  const scene = worker.newScene();
  const real = join(scene.folder, 'real');
  mkdirSync(real);
  for (const root of [scene.submitter, real]) fillFolder(root, seed);
  const dice = new Dice(`faults ${seed}`);
  const { view, source } = await worker.open(scene, sendAhead(scene, dice));

  const planned = faults[seed % faults.length] ?? 'none';
  const faultyCall = 1 + dice.below(15);
  let fault: Fault = 'none';
  source.before = () => {
    if (planned === 'none' || (planned !== 'slow fetches' && source.calls.length !== faultyCall)) return undefined;
    fault = planned;
    if (planned === 'failing fetch') throw failureError('peer-unreachable', 'the link is lost');
    if (planned === 'slow fetches') return delay(dice.below(6));
    process.kill(worker.serverPid, 'SIGKILL');
    return view.failed;
  };

  const task = [
    process.execPath,
    join(import.meta.dirname, 'random-task.ts'),
    `${seed}`,
    `${operations}`,
    real,
    view.path,
  ];
  const { status, stdout, stderr } = await startProcess([...withoutPrivileges, ...task], view.env).ended;
  assert.equal(status, 0, stderr);
  const difference = JSON.parse(Buffer.from(stdout, 'latin1').toString()) as Difference | null;
  const closed = await view.close();
  const changes = closed.ok ? closed.value.changes : [];

  if ((['failing fetch', 'killed server'] as Fault[]).includes(fault)) {
    assert.deepEqual(closed, { ok: false, failure: await view.failed });
    // The task may have got an error, but never a wrong answer.
    assert.match(JSON.stringify(difference?.inView ?? 'EIO'), /^"(EIO|ENOTCONN|ECONNABORTED|refused)"$/);
  } else {
    assert.deepEqual(difference, null);
    if (closed.ok) compareOutcome(scene, real, changes);
    else assert.match(english(closed.failure.message), /only under a name that it has not used/);
  }
  await removeTree(scene.folder);
  return { fault, changes: changes.map(({ type }) => type) };
}

function compareOutcome({ submitter, backing }: Scene, real: string, changes: readonly ViewChange[]): void {
  const expected = readModel(real);
  const left = readModel(backing);
  const replayed = readModel(submitter);
  const linkedContents = linkedFilesIn(replayed).map(({ content }) => content);
  replay(replayed, changes, left);
  assert.deepEqual(describeModel(replayed), describeModel(expected));

  // The backing folder has nothing partial or outdated, except for copies of hard links that the task has never seen.
  for (const path of Object.keys(describeModel(left)).map((each) => each.slice(1))) {
    const kept = nodeAt(left, path);
    const wanted = nodeAt(expected, path);
    if (linkedContents.some((content) => kept?.content.equals(content))) continue;
    assert.deepEqual([path, kept?.type, kept?.mode], [path, wanted?.type, wanted?.mode]);
    assert(wanted !== undefined && kept?.content.equals(wanted.content), `${path} has its final content`);
  }
}

function linkedFilesIn(root: ModelNode): ModelNode[] {
  const below = (node: ModelNode): ModelNode[] => [node, ...[...node.entries.values()].flatMap(below)];
  return below(root).filter((node, index, all) => all.indexOf(node) !== index);
}
