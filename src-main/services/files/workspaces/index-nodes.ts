/** What a `TreeIndex` remembers about the entries of a tree. */
import type { FileStat } from '../../../ports/file-stats.ts';

export interface IndexEntry {
  readonly name: string;
  readonly path: string;
  readonly absolute: string;
  /** Null if it has disappeared. */
  stat: FileStat | null;
  isIncluded: boolean;
  /** What the ignore rules say, if they have been asked. */
  isExcluded?: boolean | undefined;
  /** Present for an included folder. */
  folder?: IndexFolder | undefined;
}

export interface IndexFolder {
  readonly entry: IndexEntry;
  readonly parent: IndexFolder | null;
  /** Sorted by name. */
  entries: readonly IndexEntry[];
  /** Its stat before it was listed; null if the entries may change while that stays the same. */
  listedAt: FileStat | null;
  /** The names among its entries that affect the ignore rules, once they have been looked for. */
  ruleFiles: readonly string[] | undefined;
  /** What those files said when its entries were decided, and a number that changes with that and with the rules above. */
  ruleText: string;
  rulesVersion: number;
}

export const newFolder = (entry: IndexEntry, parent: IndexFolder | null): IndexFolder => ({
  entry,
  parent,
  entries: [],
  listedAt: null,
  ruleFiles: undefined,
  ruleText: '',
  rulesVersion: 0,
});
