import type { KvChange as ChangeView, KvEntry as EntryView } from '../../../shared/contract/kv.ts';
import { ownerOf, type NodeId } from '../../../shared/domain/ids.ts';
import type { KvAnswer, KvChange, KvEntry } from '../../core/kv/records.ts';

/** Looks up a machine's id and display name. */
export type NodeNameLookup = (node: NodeId) => { readonly id: string; readonly name: string };

export const entryView = (nameOf: NodeNameLookup, entry: KvEntry): EntryView => ({
  key: entry.key,
  value: entry.value,
  created: entry.created,
  revision: entry.revision,
  version: entry.version,
  endsWith: entry.session === null ? null : nameOf(ownerOf(entry.session)),
  by: nameOf(entry.by),
  at: entry.at,
});

export function changeView(nameOf: NodeNameLookup, change: KvChange): ChangeView {
  if (change.type === 'put') return { type: 'put', entry: entryView(nameOf, change.entry) };
  const { type, key, revision, cause, by, at } = change;
  return { type, key, revision, cause, by: nameOf(by), at };
}

export const answerView = (nameOf: NodeNameLookup, answer: KvAnswer) =>
  answer.type === 'got' ? { ...answer, entry: answer.entry === null ? null : entryView(nameOf, answer.entry) } : answer;
