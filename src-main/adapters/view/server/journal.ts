/** Derives the net effect of a task from the nodes that it has touched. */
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { GivenVersion, ViewChange } from '../../../ports/view-journal.ts';
import { depthOf, isAt, pathOf, type FileNode, type Given, type Name, type Origin, type ViewNode } from './nodes.ts';
import { givenVersion } from './read-log.ts';

/** In the order that `ViewJournal` promises. */
export function sortChanges(changes: readonly ViewChange[]): ViewChange[] {
  const ranked = changes.map((change) => ({ change, ...rankOf(change) }));
  return ranked.sort((a, b) => a.group - b.group || a.depth - b.depth).map(({ change }) => change);
}

function rankOf(change: ViewChange): { readonly group: number; readonly depth: number } {
  if (change.type === 'deleted' || change.type === 'renamed') return { group: 0, depth: -depthOf(change.given.path) };
  if (change.type === 'created') return { group: 1, depth: depthOf(change.path) };
  if (change.type === 'attributes') return { group: 4, depth: -depthOf(change.path) };
  return { group: change.type === 'linked' ? 2 : 3, depth: 0 };
}

/** Call after the backing folder has been updated, since that moves local files. */
export function changesOf(node: ViewNode): ViewChange[] {
  const { given, names } = node;
  if (given === null) {
    const [first, ...others] = names;
    if (first === undefined) return [];
    const path = pathOf(first);
    const isAppended = node.type === 'file' && node.change === 'appended' && node.mayContinue === true;
    return [{ type: 'created', path, kind: node.type, ...(isAppended && { isAppended }) }, ...linksTo(first, others)];
  }
  const [firstOrigin] = given.origins;
  if (firstOrigin.folder === null) return changesInPlace(node, given, givenVersion(node, firstOrigin), '');

  const { kept, deleted, added } = matchNames(names, given.origins);
  const changes: ViewChange[] = deleted.map((origin) => ({ type: 'deleted', given: givenVersion(node, origin) }));
  for (const { name, origin } of kept)
    if (!isAt(name, origin)) changes.push({ type: 'renamed', given: givenVersion(node, origin), path: pathOf(name) });
  const [first] = kept;
  if (first !== undefined) {
    const original = givenVersion(node, first.origin);
    const links = linksTo(first.name, added).map((link) => ({ ...link, original }));
    return [...changes, ...links, ...changesInPlace(node, given, original, pathOf(first.name))];
  }
  if (node.type === 'file' && node.stat.links > 0 && (node.change !== 'none' || node.stat.mode !== given.mode)) {
    const path = readableName(`/${firstOrigin.path}`);
    throw failureError('precondition-failed', msg('fuse.changeWithoutName', { path }));
  }
  return changes;
}

/**
 * Whether delivery needs the whole of a file that was not sent ahead, although the task has only appended to it. The submitter
 * can repeat an append only to a file that keeps its names and mode.
 */
export function needsWholeContent({ given, names, change, stat, remote }: FileNode): boolean {
  if (given === null || remote === null || change !== 'appended') return false;
  const { kept, added } = matchNames(names, given.origins);
  const isMoved = kept.some(({ name, origin }) => pathOf(name) !== origin.path);
  return added.length > 0 || isMoved || stat.mode !== given.mode;
}

/** A new hard link to a file that has lost a name counts as a rename, which needs no content. */
function matchNames(names: readonly Name[], origins: readonly Origin[]) {
  const kept = names.flatMap((name) => (name.origin === null ? [] : { name, origin: name.origin }));
  const keptOrigins = new Set(kept.map(({ origin }) => origin));
  const added = names.filter(({ origin }) => origin === null);
  const deleted: Origin[] = [];
  for (const origin of origins.filter((each) => !keptOrigins.has(each))) {
    const name = added.pop();
    if (name === undefined) deleted.push(origin);
    else kept.push({ name, origin });
  }
  return { kept, deleted, added };
}

const linksTo = (existing: Name, names: readonly Name[]): ViewChange[] =>
  names.map((name) => ({ type: 'linked', path: pathOf(name), existing: pathOf(existing) }));

function changesInPlace(node: ViewNode, before: Given, given: GivenVersion, path: string): ViewChange[] {
  const changes: ViewChange[] = [];
  if (node.type === 'file' && node.change === 'appended')
    changes.push({ type: 'appended', given, path, content: node.local.path, start: before.bytes });
  else if (node.type === 'file' && node.change !== 'none') changes.push({ type: 'edited', given, path });

  const { stat } = node;
  const isRedated = node.type === 'folder' ? node.isRedated : stat.modifiedNs !== before.modifiedNs;
  const mode = stat.mode === before.mode ? null : stat.mode;
  const modifiedNs = isRedated ? stat.modifiedNs : null;
  if (mode !== null || modifiedNs !== null) changes.push({ type: 'attributes', given, path, mode, modifiedNs });
  return changes;
}
