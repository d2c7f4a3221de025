import type { Marks, Passed, Passing, PlacedPart } from '../../../ports/content-store.ts';

/** What a thread for files is asked, and answers. */
export type TreeOrder =
  | LookOrder
  | ListOrder
  | PackOrder
  | UnpackOrder
  | StripOrder
  | PassOrder
  | ReadOrder
  | DigestOrder
  | KeepOrder
  | TakeOutOrder
  | NameOrder;

/** Hashes bytes where they are: to copy them would take longer than to hash them. */
export interface DigestOrder {
  readonly type: 'digest';
  readonly bytes: Uint8Array<SharedArrayBuffer>;
}

/** How each of these stands. */
export interface LookOrder {
  readonly type: 'look';
  readonly paths: readonly string[];
}

/** The first `most` names of a folder, and mostly how each stands. */
export interface ListOrder {
  readonly type: 'list';
  readonly folder: string;
  readonly most: number;
}

/** Reads a content, which counts as used. */
export interface ReadOrder {
  readonly type: 'read';
  readonly path: string;
  readonly bytesMax: number;
}

/** Joins files into one. */
export interface PackOrder {
  readonly type: 'pack';
  readonly paths: readonly string[];
  readonly into: string;
}

/** Writes files, folders and links into a folder. */
export interface UnpackOrder {
  readonly type: 'unpack';
  readonly folder: string;
  readonly entries: readonly UnpackEntry[];
  readonly isMarked: boolean;
}

/** Removes all but files that are as they were marked. */
export interface StripOrder {
  readonly type: 'strip';
  readonly folder: string;
  readonly marks: Marks;
}

/** Makes folders of ended tasks those of others. */
export interface PassOrder {
  readonly type: 'pass-on';
  readonly passings: readonly Passing[];
}

/** Gives a file its place in the store. */
export interface KeepOrder {
  readonly type: 'keep';
  readonly from: string;
  /** Written to `from` first; null for what is there. */
  readonly content: Uint8Array | null;
  readonly to: string;
  /** What goes beside a large content. */
  readonly digests: { readonly path: string; readonly bytes: Uint8Array } | null;
}

/** Copies small files out of the content `source`, under their temporary names. */
export interface TakeOutOrder {
  readonly type: 'take-out';
  readonly source: string;
  readonly hash: string;
  readonly files: readonly (PlacedPart & Renamed)[];
  /** Each is flushed and gets its name at once. */
  readonly flush: boolean;
}

/** Gives files their names, and has these on the disk. */
export interface NameOrder {
  readonly type: 'name';
  readonly files: readonly Renamed[];
  readonly flush: boolean;
}

export interface Renamed {
  readonly to: string;
  /** In the same folder. */
  readonly temporary: string;
}

export type UnpackEntry = { readonly path: string } & (
  | {
      readonly type: 'file';
      /** The file that holds its bytes; null for one that is there already and only gets its mode and date. */
      readonly source: string | null;
      readonly at: number;
      readonly bytes: number;
      readonly mode: number;
      readonly modifiedMs: number | null;
    }
  | { readonly type: 'folder'; readonly mode: number; readonly modifiedMs: number | null }
  | { readonly type: 'link'; readonly target: string }
);

export interface Listed {
  readonly names: readonly string[];
  /** As `looks.ts` reads it; null where they are still to be looked at. */
  readonly rows: Float64Array | null;
}

export interface Packed {
  readonly hash: string;
  /** Bytes that each file had. */
  readonly bytes: readonly number[];
}

export interface TreeAnswers {
  /** As `looks.ts` reads it. */
  readonly look: Float64Array;
  readonly list: Listed;
  /** How long it is where that is too long; null where it is not there. */
  readonly read: Uint8Array | number | null;
  readonly pack: Packed;
  readonly unpack: Marks;
  readonly strip: Marks;
  readonly 'pass-on': readonly Passed[];
  /** Bytes of what was there before. */
  readonly keep: number;
  /** False when the content is not what its name says. */
  readonly 'take-out': boolean;
  readonly name: null;
  /** SHA-256. */
  readonly digest: Uint8Array;
}

export type TreeReply =
  | { readonly id: number; readonly ok: true; readonly value: TreeAnswers[TreeOrder['type']] }
  | { readonly id: number; readonly ok: false; readonly error: TreeError };

/** What the system refused, and for which file. */
export interface TreeError {
  readonly code: string;
  readonly message: string;
  readonly path: string;
}
