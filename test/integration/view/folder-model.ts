/** Folders in memory, to replay a journal on the submitter's files and compare the outcome with a real run. */
import { strict as assert } from 'node:assert';
import { hash } from 'node:crypto';
import { chmodSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { toFsPath } from '../../../src-main/os/fs-path.ts';
import type { GivenVersion, ViewChange } from '../../../src-main/ports/view-journal.ts';
import { entryAt, namesIn } from './folder-source.ts';

/** Hard links share one of these. */
export interface ModelNode {
  readonly type: 'file' | 'folder' | 'link';
  readonly version: string;
  mode: number;
  modifiedNs: bigint;
  /** A file's content, or a link's target. */
  content: Buffer;
  readonly entries: Map<string, ModelNode>;
}

/** Reads a tree, and opens it to its owner where it has to. */
export function readModel(path: string, linked = new Map<bigint, ModelNode>()): ModelNode {
  const entry = entryAt(path);
  assert(entry !== null, `${path} exists`);
  const { type, version, mode, modifiedNs } = entry;
  return linked.getOrInsertComputed(entry.inode, () => {
    const needed = { file: 0o400, folder: 0o500, link: 0 }[type];
    if ((mode & needed) !== needed) chmodSync(toFsPath(path), mode | needed);
    const content =
      type === 'file' ? readFileSync(toFsPath(path)) : Buffer.from(entry.type === 'link' ? toFsPath(entry.target) : '');
    const names = type === 'folder' ? namesIn(path) : [];
    const entries = new Map(names.map((name) => [name, readModel(join(path, name), linked)]));
    return { type, version, mode, modifiedNs, content, entries };
  });
}

/** Fixtures and explicit times are older. Two runs differ in everything later. */
const recentNs = 1_600_000_000n * 1_000_000_000n;

export const describeTime = (ns: bigint): string => (ns > recentNs ? 'recent' : String(ns));

/** By path, what two runs must agree on. A folder's time is left out, since it follows the steps of the replay. */
export function describeModel(root: ModelNode): Record<string, string> {
  const described: Record<string, string> = {};
  const firstPaths = new Map<ModelNode, string>();
  const visit = (node: ModelNode, path: string): void => {
    const details =
      node.type === 'folder' ? [] : [describeTime(node.modifiedNs), hash('sha256', node.content).slice(0, 12)];
    described[path] = [node.type, node.mode.toString(8), ...details, firstPaths.getOrInsert(node, path)].join(' ');
    for (const [name, child] of [...node.entries].sort(([a], [b]) => (a < b ? -1 : 1))) visit(child, `${path}/${name}`);
  };
  visit(root, '');
  return described;
}

export const nodeAt = (root: ModelNode, path: string): ModelNode | undefined =>
  (path === '' ? [] : path.split('/')).reduce<ModelNode | undefined>((node, name) => node?.entries.get(name), root);

function existing(root: ModelNode, path: string): ModelNode {
  const node = nodeAt(root, path);
  assert(node !== undefined, `${path} exists`);
  return node;
}

const parentOf = (root: ModelNode, path: string): ModelNode => existing(root, path.split('/').slice(0, -1).join('/'));

function put(root: ModelNode, path: string, node: ModelNode): void {
  assert(nodeAt(root, path) === undefined, `${path} is free`);
  parentOf(root, path).entries.set(posix.basename(path), node);
}

function expectGiven(node: ModelNode, { path, type, version }: GivenVersion): ModelNode {
  assert.deepEqual([path, type, version ?? node.version], [path, node.type, node.version]);
  return node;
}

/** Replays changes as `ViewJournal` describes it, and checks each one's precondition. `backing` is the folder after the view has closed. */
export function replay(root: ModelNode, changes: readonly ViewChange[], backing: ModelNode): void {
  const arrivals: { readonly path: string; readonly node: ModelNode }[] = [];
  for (const change of changes) {
    if (change.type === 'created' && change.kind !== 'pipe' && change.kind !== 'socket')
      arrivals.push({ path: change.path, node: { ...existing(backing, change.path), entries: new Map() } });
    if (change.type !== 'deleted' && change.type !== 'renamed') continue;
    const { path } = change.given;
    const node = expectGiven(existing(root, path), change.given);
    parentOf(root, path).entries.delete(posix.basename(path));
    if (change.type === 'renamed') arrivals.push({ path: change.path, node });
    else assert.equal(node.entries.size, 0, `${path} is empty`);
  }
  const depthOf = ({ path }: { path: string }): number => path.split('/').length;
  for (const { path, node } of arrivals.sort((a, b) => depthOf(a) - depthOf(b))) put(root, path, node);

  for (const change of changes) {
    if (change.type === 'linked') put(root, change.path, existing(root, change.existing));
    if (change.type !== 'edited' && change.type !== 'appended' && change.type !== 'attributes') continue;
    const node = expectGiven(existing(root, change.path), change.given);
    if (change.type === 'edited') node.content = existing(backing, change.path).content;
    else if (change.type === 'appended')
      node.content = Buffer.concat([node.content, readFileSync(toFsPath(change.content)).subarray(change.start)]);
    else {
      node.mode = change.mode ?? node.mode;
      node.modifiedNs = change.modifiedNs ?? node.modifiedNs;
    }
  }
}
