/** F1 to F5 of docs/invariants.md. Each check throws if its invariant is broken. */
import assert from 'node:assert/strict';
import { posix } from 'node:path';
import type { ChangeOutcome } from '../../src-main/services/files/results/folder-changes.ts';
import { disk } from './faulty-disk.ts';
import { afterRunning } from './generated-jobs.ts';
import type { SubmittedJob, Submitter } from './submitter.ts';
import {
  differingNames,
  filesIn,
  isBelow,
  isReadOnly,
  isSameEntry,
  textsIn,
  type Tree,
  type TreeEntry,
  userLinesIn,
} from './tree.ts';
import type { User } from './user.ts';

type Summary = Awaited<ReturnType<Submitter['summaryOf']>>;

const fold = (name: string): string => (disk.kind.ignoresCase ? name.toLowerCase() : name);

const isRelated = (one: string, other: string): boolean =>
  fold(one) === fold(other) || isBelow(fold(one), fold(other)) || isBelow(fold(other), fold(one));

export const touchedSince = (user: User, action: number): string[] =>
  [...user.touched].flatMap(([name, lastAction]) => (lastAction > action ? name : []));

/** F1. `before` is the folder before Skein acted, and `submitted` the number of the user's last action before the job. */
export function checkNothingLost(
  user: User,
  { before, after, copies }: Record<'before' | 'after' | 'copies', Tree>,
  { submitted, started, isForced }: { submitted: number; started: number; isForced: boolean },
): void {
  const earlier = userLinesIn(textsIn(before));
  const present = userLinesIn(textsIn(after));
  const kept = userLinesIn(textsIn(copies));
  for (const [line, savedAt] of user.lines) {
    if (present.has(line) || !(earlier.has(line) || savedAt > started)) continue;
    assert(
      savedAt <= submitted || isForced,
      `F1: “${line}” was saved after the job was submitted, and has left the folder`,
    );
    assert(kept.has(line), `F1: “${line}” has left the folder, and there is no copy`);
  }
}

export function checkTidy(after: Tree): void {
  const inodes = new Map<number | undefined, string>();
  for (const [name, { inode }] of after) {
    assert(!name.includes('.skein-'), `${name} is left behind`);
    assert(!inodes.has(inode), `F3: ${name} and ${inodes.get(inode)} are one file`);
    inodes.set(inode, name);
  }
}

/** The forms of all lines that the user and the commands write. */
const wholeLine = /^((SQLite format 3\0)?user \d{4}|(again |retried )*job \d{4}|old \d+|elsewhere .+|)$/;

/** F5. Each line of a command is unique. */
export function checkWholeLines(tree: Tree): void {
  for (const name of filesIn(tree).filter((name) => !name.includes('.skein-'))) {
    const lines = tree.get(name)!.text.split('\n');
    assert(lines.at(-1) === '' && lines.every((line) => wholeLine.test(line)), `F5: ${name} has a torn line`);
    const commandLines = lines.filter((line) => /job \d{4}$/.test(line));
    assert.equal(new Set(commandLines).size, commandLines.length, `F5: ${name} has a line twice`);
  }
}

/** A job that is to change the folder has no excuse for a difference. */
const mayOnlyName = ({ generated }: SubmittedJob): boolean =>
  generated.isEarlier || !generated.apply || generated.isSentFromElsewhere;

/** Whether the summary tells the user about a path. A notice lists only its first five names, so any later name may be among the rest. */
function isNamed(name: string, { notices, remarks }: Summary): boolean {
  const problems = notices.filter(({ kind }) => !['replaced', 'renamed', 'deleted'].includes(kind));
  const isListed = ({ names, count }: (typeof problems)[number]): boolean =>
    names.some((path) => isRelated(path, name)) || (count > names.length && name > names.at(-1)!);
  const isRemarked = (remark: string): boolean => {
    const parts = /is in the way|is not writable/.test(remark) ? name.split('/') : name.split('/').slice(-1);
    return parts.some((part) => fold(remark).includes(fold(part)));
  };
  return problems.some(isListed) || remarks.some(isRemarked);
}

/** F2, for an undisturbed job that has succeeded, or that `skein apply` has finished. */
export function checkLocalResult(job: SubmittedJob, before: Tree, after: Tree, summary: Summary): void {
  const { tasks, sharedInputs } = job.generated;
  const sent = new Set([...sharedInputs, ...tasks.flatMap(({ ownInputs }) => ownInputs)]);
  const local = afterRunning(
    before,
    tasks.flatMap(({ operations }) => operations),
  );
  const wasNotSent = (name: string): boolean =>
    [...before.keys()].some((path) => isRelated(path, name) && !sent.has(path));
  const unsent = new Set([...before].flatMap(([name, { inode }]) => (sent.has(name) ? [] : [inode])));
  // Tasks append in the order in which they end.
  const sorted = (entry?: TreeEntry) => entry && { ...entry, text: entry.text.split('\n').sort().join() };
  for (const name of differingNames(local, after, (one, other) => isSameEntry(sorted(one), sorted(other)))) {
    const wanted = local.get(name);
    // A command cannot move, delete or take the permissions from a file that it was not given.
    const isFolderForOtherTask =
      tasks.length > 1 &&
      [...local].some(
        ([path, { type }]) => type === 'folder' && before.get(path)?.type === 'file' && isRelated(path, name),
      );
    const isBeyondTask = isFolderForOtherTask || wasNotSent(name) || unsent.has(wanted?.inode);
    const isOneName =
      disk.kind.ignoresCase && [...local.keys()].some((path) => path !== name && fold(path) === fold(name));
    assert(
      isBeyondTask || isOneName || (mayOnlyName(job) && isNamed(name, summary)),
      `F2: ${name} is not as after the local run`,
    );
  }
  if (summary.remarks.length > 0 || summary.notices.some(({ kind }) => kind.startsWith('not-'))) return;
  for (const [name, entry] of local) {
    const now = after.get(name);
    if (isPlainRename(name, entry, before, local) && sent.has(atob(entry.tag!)) && now?.text === entry.text)
      assert.equal(now.inode, entry.inode, `F2: ${name} was written anew instead of being moved`);
  }
}

/** A file of unique content that has got a new name, and whose old one is free. */
function isPlainRename(name: string, entry: TreeEntry, before: Tree, local: Tree): boolean {
  const [oldName] = [...before].find(([, { inode }]) => inode === entry.inode) ?? [];
  const isUnique = (tree: Tree): boolean => textsIn(tree).filter((text) => text === entry.text).length === 1;
  if (entry.type !== 'file' || entry.tag === undefined || oldName !== atob(entry.tag) || entry.text === '')
    return false;
  const hasOtherSpelling = (one: string, tree: Tree) =>
    [...tree.keys()].some((path) => path !== one && fold(path) === fold(one));
  if (hasOtherSpelling(oldName, local) || hasOtherSpelling(name, before)) return false;
  // A file is not moved into or out of a read-only folder.
  const folders = [
    before.get(posix.dirname(oldName)),
    local.get(posix.dirname(oldName)),
    local.get(posix.dirname(name)),
  ];
  if (folders.some((folder) => folder !== undefined && isReadOnly(folder))) return false;
  const isUnedited = before.get(oldName)?.text === entry.text;
  return isUnedited && !local.has(oldName) && !before.has(name) && isUnique(before) && isUnique(local);
}

/** F4, for a job whose exit code is 0: each result is in its place and each deletion has happened. Only if the user has kept the originals is it enough to name a file. */
export function checkNothingHidden(job: SubmittedJob, after: Tree, summary: Summary, touched: readonly string[]): void {
  const folded = new Map([...after].map(([name, entry]) => [fold(name), entry]));
  const { apply, overwrite, form } = job.generated;
  for (const difference of job.differences)
    for (const [name, entry] of difference) {
      if (touched.some((path) => isRelated(path, name)) || (mayOnlyName(job) && isNamed(name, summary))) continue;
      // An input from another folder that was merely touched is no result.
      if (entry?.text === `elsewhere ${name}\n`) continue;
      const now = folded.get(fold(name));
      const others = job.differences.flatMap((changes) => [...changes].filter(([other]) => fold(other) === fold(name)));
      // With `--no-apply`, `--output` and `--overwrite` let the last task win.
      if (others.length > 1 && (entry === null || (!apply && overwrite && form === 'named'))) continue;
      if (entry === null) assert(now === undefined, `F4: the deletion of ${name} is neither done nor named`);
      else assert(hasContent(now, entry), `F4: the result ${name} is neither here nor named`);
    }
}

/** What no command can overcome: the user must act first, or the tasks contradict each other. */
const lastingReasons = ['blocked', 'in-use', 'unwritable', 'no-room', 'conflict', 'not-from-here'];

/** F4: the command that a failed job names leaves nothing undone, unless it says what the user must do first. */
export function checkFinished({ left }: ChangeOutcome): void {
  if (left.some(({ reason }) => lastingReasons.includes(reason))) return;
  assert.deepEqual(left, [], 'F4: the command that the job names does not finish it');
}

/** A file is called deleted only if it was gone before the delivery, or the user has `touched` it. */
export function checkNoFalseDeletion({ remarks }: Summary, before: Tree, touched: readonly string[]): void {
  for (const remark of remarks) {
    const [, name] = /^(.+) was deleted or moved while/.exec(remark) ?? [];
    if (name !== undefined && before.has(name))
      assert(
        touched.some((path) => isRelated(path, name)),
        `F4: ${name} is called deleted, but is still there`,
      );
  }
}

/** Undo leaves a path for lack of permission only if a folder was read-only `before` the job. */
export function checkNotLockedOut(before: Tree, outcome: ChangeOutcome | null): void {
  if ([...before.values()].some((entry) => entry.type === 'folder' && isReadOnly(entry))) return;
  for (const { name, reason } of outcome?.left ?? []) assert(reason !== 'unwritable', `F3: undo may not write ${name}`);
}

/** Lines that were appended may be among those of other tasks. */
const hasContent = (now: TreeEntry | undefined, { type, text }: TreeEntry): boolean =>
  now?.type === type && text.split('\n').every((line) => line.startsWith('elsewhere') || now.text.includes(line));

/**
 * The folder before a job, in which each file that the job has not changed has the time that it has `now`. The undo of a later job may
 * have given it a new one, and that was checked then.
 */
export function withLaterTimes({ before, after }: { before: Tree; after: Tree }, now: Tree): Tree {
  return new Map(
    before.entries().map(([name, entry]) => {
      const isUnchanged = after.get(name)?.modifiedMs === entry.modifiedMs && isSameEntry(entry, now.get(name));
      return [name, isUnchanged ? { ...entry, modifiedMs: now.get(name)!.modifiedMs } : entry];
    }),
  );
}

/** F3: every path that the user has not touched is as it was, or the report names it. */
export function checkRestored(
  before: Tree,
  after: Tree,
  outcome: ChangeOutcome | null,
  touched: readonly string[],
  checksSpelling: boolean,
): void {
  const folded = (tree: Tree): Tree =>
    checksSpelling ? tree : new Map([...tree].map(([name, entry]) => [fold(name), entry]));
  const named = (outcome?.left ?? []).flatMap(({ name, causes = [] }) => [name, ...causes]);
  // A source gets the current time if a file that is newer than it was may have been built from the job's version.
  const isDatedAfterProduct = (one: TreeEntry, other: TreeEntry): boolean =>
    [...after.values()].some(
      ({ type, modifiedMs }) => type !== 'folder' && one.modifiedMs < modifiedMs && modifiedMs < other.modifiedMs - 1,
    );
  const isSameFile = (one?: TreeEntry, other?: TreeEntry): boolean =>
    isSameEntry(one, other) &&
    (one?.tag === undefined || one.tag === other?.tag) &&
    (one?.type !== 'file' || Math.abs(one.modifiedMs - other!.modifiedMs) < 1 || isDatedAfterProduct(one, other!));
  for (const name of differingNames(folded(before), folded(after), touched.length === 0 ? isSameFile : isSameEntry))
    assert(
      [...touched, ...named].some((path) => isRelated(path, name) || isSavedBeside(name, folded(after))),
      `F3: ${name} is not as it was, and is not named: ${JSON.stringify([before.get(name), after.get(name)])}`,
    );
}

/** A file in a swap is saved beside its old name if something takes its new one. */
const isSavedBeside = (name: string, after: Tree): boolean => after.has(name) && /\(from job [\d, ]+\)/.test(name);
