/** A view's files in memory. A node is what POSIX calls a file, and a `Name` is one of its directory entries. */
import type { Stat } from '../kernel/replies.ts';
import type { LocalFile } from './local-file.ts';
import type { RangeSet } from './range-set.ts';

/** Where a name was before the task. It stays the same when the name or its folders are renamed, so a rename needs no fetch. */
export interface Origin {
  /** Null for the root. */
  readonly folder: FolderNode | null;
  readonly name: string;
  readonly path: string;
  readonly version: string | null;
  /** Whether the backing folder has it. */
  readonly isSentAhead: boolean;
}

export interface Name {
  folder: FolderNode;
  name: string;
  readonly node: ViewNode;
  /** Null if the task has created the name. */
  readonly origin: Origin | null;
}

/** A node as the task was given it. */
export interface Given extends Pick<Stat, 'mode' | 'bytes' | 'modifiedNs'> {
  /** More than one for a file with hard links. */
  readonly origins: [Origin, ...Origin[]];
}

export interface NodeBase {
  readonly id: number;
  readonly stat: Stat;
  /** Empty for the root, and for a node that was deleted but may still be open. */
  readonly names: Name[];
  /** Null if the task has created the node. */
  readonly given: Given | null;
  /** How often the kernel was told of the node, and has not forgotten it. */
  lookups: number;
}

export interface FolderNode extends NodeBase {
  readonly type: 'folder';
  /** In the order in which they are listed. */
  entries: Map<string, Name>;
  /** The source's names that no longer exist in the view, although it would still find them. */
  readonly vacated: Set<string>;
  /** `partial`: there may be more entries. `denied`: likewise, but the source will not list them. */
  listing: 'partial' | 'denied' | 'complete';
  /** Whether the task has set the modification time, which otherwise only follows the entries. */
  isRedated: boolean;
  /** How many names and files the task has needed from the source, which decides about batches. */
  sourceLookups: number;
  sourceOpens: number;
  mayListAhead: boolean;
}

/** The part of a file that is still the source's. */
export interface RemoteContent {
  /** The name under which the source is asked. */
  origin: Origin;
  consent: 'unknown' | 'granted' | 'denied';
  /** The bytes that have been neither fetched, nor overwritten, nor cut off. */
  readonly missing: RangeSet;
  readonly unrequested: RangeSet;
  /** Resolves when the next range has arrived. */
  arrival: PromiseWithResolvers<void> | null;
  mayReadAhead: boolean;
  /** The process that has opened it last. */
  program: string;
}

export interface FileNode extends NodeBase {
  readonly type: 'file';
  readonly local: LocalFile;
  /** Null for a file that was created or sent ahead. */
  readonly remote: RemoteContent | null;
  /** `replaced`: none of the given bytes is left. */
  change: 'none' | 'appended' | 'edited' | 'replaced';
  /** The task has created it under its name, and would have opened an existing file there as it was. */
  mayContinue?: boolean;
}

export interface LinkNode extends NodeBase {
  readonly type: 'link';
  readonly target: string;
  /** A link that a listing has marked as new is `unconfirmed` until it has been looked up. */
  state: 'usable' | 'unconfirmed' | 'gone';
}

/** The kernel implements these by itself. */
export interface SpecialNode extends NodeBase {
  readonly type: 'pipe' | 'socket';
}

export type ViewNode = FolderNode | FileNode | LinkNode | SpecialNode;

export const childPath = (folder: string, name: string): string => (folder === '' ? name : `${folder}/${name}`);

export const depthOf = (path: string): number => (path === '' ? 0 : path.split('/').length);

/** The present path of a name. */
export function pathOf(name: Name): string {
  let path = name.name;
  for (let above = name.folder.names[0]; above !== undefined; above = above.folder.names[0])
    path = `${above.name}/${path}`;
  return path;
}

/** The present path of a node's first name. */
export const pathOfNode = ({ names: [first] }: ViewNode): string => (first === undefined ? '' : pathOf(first));

export const isAt = (name: Name, origin: Origin): boolean => name.folder === origin.folder && name.name === origin.name;

export const nowNs = (): bigint => BigInt(Date.now()) * 1_000_000n;
