/**
 * A task that performs each of a series of random operations in a real folder and in a view. It prints the first difference between
 * the two results as JSON, or null. Arguments: the seed, the number of operations, the real folder and the view.
 */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { toFsPath } from '../../../src-main/os/fs-path.ts';
import { AT_FDCWD, loadLibc, RENAME_EXCHANGE, RENAME_NOREPLACE, toCPath } from '../../../src-main/os/libc.ts';
import { Dice } from './dice.ts';
import { describeTime } from './folder-model.ts';
import { namesIn } from './folder-source.ts';

const [seed = '', count = '', real = '', view = ''] = process.argv.slice(2);
const dice = new Dice(`task ${seed}`);
const libc = loadLibc();

/** One of the two folders, with the task's open files in it. */
interface Side {
  readonly root: string;
  readonly files: Map<number, number>;
}

/** What was done, and how to do it on one side. */
type Operation = readonly [description: readonly unknown[], perform: (side: Side) => unknown];

const at = ({ root }: Side, path: string): string | Buffer => toFsPath(join(root, path));
const digest = (bytes: Buffer): string => `${bytes.length} ${hash('sha256', bytes).slice(0, 12)}`;

function describeStats({ mode, size, nlink, mtimeNs }: fs.BigIntStats): unknown {
  const isFolder = (Number(mode) & fs.constants.S_IFMT) === fs.constants.S_IFDIR;
  return [mode.toString(8), describeTime(mtimeNs), isFolder ? '' : `${size} bytes, ${nlink} links`];
}

/** Walks down the real folder, so that most paths exist. */
function somePath(): string {
  let path = '';
  do {
    const names = attempt(() => namesIn(join(real, path)).sort());
    if (!Array.isArray(names) || names.length === 0) break;
    path = join(path, dice.pick(names as string[]));
  } while (!dice.oneIn(4) && path.length < 40);
  return path === '' || dice.oneIn(12) ? join(path, dice.name()) : path;
}

const newPath = (): string => (dice.oneIn(4) ? somePath() : join(somePath(), '..', dice.name()));
/** A link never leads upwards, and so never out of its folder. */
const someTarget = (): string => (dice.oneIn(3) ? `${dice.name()}/${dice.name()}` : dice.name());

const onPath = (
  name: string,
  path: string,
  act: (path: string | Buffer) => unknown,
  ...values: unknown[]
): Operation => [[name, path, ...values], (side) => act(at(side, path))];

function onPaths(name: string, act: (from: string | Buffer, to: string | Buffer) => unknown): Operation {
  const from = somePath();
  const to = newPath();
  return [[name, from, to], (side) => act(at(side, from), at(side, to))];
}

function onFile(name: string, act: (file: number) => unknown, ...values: unknown[]): Operation {
  const slot = dice.below(3);
  return [[name, slot, ...values], ({ files }) => (files.has(slot) ? act(files.get(slot) ?? -1) : 'closed')];
}

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND } = fs.constants;
const someMode = (): number => dice.pick([0o644, 0o600, 0o755, 0o755, 0o700, 0o444, 0o555, 0o300]);

const operations: readonly (() => Operation)[] = [
  () => onPath('lstat', somePath(), (path) => describeStats(fs.lstatSync(path, { bigint: true }))),
  () => onPath('stat', somePath(), (path) => describeStats(fs.statSync(path, { bigint: true }))),
  () => onPath('list', join(somePath(), '..'), (path) => fs.readdirSync(path, 'latin1').sort()),
  () => onPath('read', somePath(), (path) => digest(fs.readFileSync(path))),
  () => onPath('read', somePath(), (path) => digest(fs.readFileSync(path))),
  () => onPath('readlink', somePath(), (path) => fs.readlinkSync(path, 'latin1')),
  () => onPath('mkdir', newPath(), (path) => fs.mkdirSync(path)),
  () => onPath('rmdir', dice.oneIn(2) ? somePath() : newPath(), (path) => fs.rmdirSync(path)),
  () => onPath('unlink', somePath(), (path) => fs.unlinkSync(path)),
  () => onPaths('rename', fs.renameSync),
  () => onPaths('rename', fs.renameSync),
  () => onPaths('link', fs.linkSync),
  () => {
    const from = somePath();
    const to = newPath();
    const flags = dice.pick([RENAME_EXCHANGE, RENAME_NOREPLACE]);
    const rename = ({ root }: Side): unknown =>
      libc?.renameat2(AT_FDCWD, toCPath(join(root, from)), AT_FDCWD, toCPath(join(root, to)), flags) === 0 || 'refused';
    return [['renameat2', from, to, flags], rename];
  },
  () => {
    const target = someTarget();
    return onPath('symlink', newPath(), (path) => fs.symlinkSync(toFsPath(target), path), target);
  },
  () => {
    const bytes = dice.bytes(dice.size());
    return onPath('write', newPath(), (path) => fs.writeFileSync(path, bytes), bytes.length);
  },
  () => {
    const bytes = dice.bytes(dice.size());
    return onPath('append', somePath(), (path) => fs.appendFileSync(path, bytes), bytes.length);
  },
  () => {
    const mode = someMode();
    return onPath('chmod', somePath(), (path) => fs.chmodSync(path, mode), mode);
  },
  () => {
    const time = dice.pastTime();
    return onPath('lutimes', somePath(), (path) => fs.lutimesSync(path, time, time), time);
  },
  ...Array.from({ length: 2 }, () => (): Operation => {
    const slot = dice.below(3);
    const path = somePath();
    const flags =
      dice.pick([O_RDONLY, O_WRONLY, O_RDWR, O_RDWR]) |
      dice.pick([0, 0, 0, O_APPEND, O_TRUNC, O_CREAT, O_CREAT | O_EXCL]);
    const open = (side: Side): void => {
      const file = fs.openSync(at(side, path), flags);
      const replaced = side.files.get(slot);
      side.files.set(slot, file);
      if (replaced !== undefined) fs.closeSync(replaced);
    };
    return [['open', slot, path, flags], open];
  }),
  () => onFile('fstat', (file) => describeStats(fs.fstatSync(file, { bigint: true }))),
  () => {
    const start = dice.size();
    const into = Buffer.alloc(dice.size());
    const read = (file: number): string => digest(into.subarray(0, fs.readSync(file, into, 0, into.length, start)));
    return onFile('pread', read, start, into.length);
  },
  ...Array.from({ length: 2 }, () => (): Operation => {
    const start = dice.size();
    const bytes = dice.bytes(dice.size());
    return onFile('pwrite', (file) => fs.writeSync(file, bytes, 0, bytes.length, start), start, bytes.length);
  }),
  () => {
    const size = dice.size();
    return onFile('ftruncate', (file) => fs.ftruncateSync(file, size), size);
  },
];

function attempt(act: () => unknown): unknown {
  try {
    return act() ?? 'done';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  }
}

export interface Difference {
  readonly steps: readonly string[];
  readonly inFolder: unknown;
  readonly inView: unknown;
}

function findDifference(): Difference | null {
  const sides = [real, view].map((root) => ({ root, files: new Map<number, number>() }));
  const steps: string[] = [];
  while (steps.length < Number(count)) {
    const [description, perform] = dice.pick(operations)();
    const [inFolder, inView] = sides.map((side) => attempt(() => perform(side)));
    steps.push(`${JSON.stringify(description)} ${JSON.stringify(inFolder)}`);
    if (JSON.stringify(inFolder) !== JSON.stringify(inView)) return { steps, inFolder, inView };
  }
  return null;
}

process.stdout.write(JSON.stringify(findDifference()));
