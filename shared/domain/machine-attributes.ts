import { fail, ok, type Result } from './failure.ts';
import type { WakeOnLanInfo } from './wake-on-lan.ts';
import { msg } from '../language/msg.ts';

/** A machine's self-detected attributes, plus the `tags` that its owner set. */
export interface MachineAttributes {
  /** `linux`, `darwin` or `win32`. */
  readonly os: string;
  /** `x64` or `arm64`. */
  readonly arch: string;
  /** The processor's model name; may be empty. */
  readonly processor: string;
  readonly cores: number;
  readonly memoryBytes: number;
  /** Free space on the disk where tasks run. Approximate, because small changes are not worth a log entry. */
  readonly diskBytes: number;
  /** One name for each graphics card. */
  readonly graphics: readonly string[];
  /** The memory of each card that tasks can reserve, or 0 if unknown. Absent without cards. */
  readonly vram?: readonly number[] | undefined;
  readonly tags: readonly string[];
  /** Present if the owner lets other machines wake this one. */
  readonly wake?: WakeOnLanInfo | undefined;
  /** Whether other members' tasks can run in a view here. Absent on release 0.9, and if the owner allows only certain commands. */
  readonly hasView?: boolean | undefined;
  /** The canonical names of the installed locales. Absent on release 0.9, and if there are none. */
  readonly locales?: readonly string[] | undefined;
}

export const graphicsMax = 16;
export const tagsMax = 32;
export const tagCharsMax = 40;

const tagPattern = /^[\p{L}\p{N}][\p{L}\p{N}._-]*$/u;

/** Validates a tag and normalises it for storage and comparison. Fails with `bad-input`. */
export function parseTag(input: string): Result<string> {
  const tag = input.trim().toLowerCase().normalize('NFC');
  if (tag.length <= tagCharsMax && tagPattern.test(tag)) return ok(tag);
  return fail('bad-input', msg('input.invalidTag', { input }), msg('input.tagRule', { max: tagCharsMax }));
}

/** The result of a machine's speed probe. */
export interface MachineSpeed {
  /** The speed of one core, in a unit that only serves to compare machines. */
  readonly core: number;
  /** How many cores' worth of time the machine may use; absent unless a quota limits it. */
  readonly quota?: number | undefined;
}
