import type { Slot } from '../../../shared/domain/ids.ts';
import { formatDigestHex, digestOf, extendDigest, digestVersion, parseDigestHex } from '../machine/digest.ts';

/**
 * A hash chain over all entries up to a slot. Each link hashes the previous link, the slot and the entry, so two
 * machines with the same link have the same log. Chains are comparable if `version` and `origin` are equal.
 */
export interface LogChain {
  /** `digestVersion` of the software that computed the chain. */
  readonly version: number;
  /** The slot after which the chain starts: 0, or that of a snapshot that had no chain. */
  readonly origin: Slot;
  readonly link: string;
}

export const newChain = (origin: Slot): LogChain => ({ version: digestVersion, origin, link: digestOf(null) });

/** Continues a snapshot's chain, or starts a new one after it if it has none or one of another digest version. */
export const chainAfter = (snapshot: { readonly slot: Slot; readonly chain: LogChain | null }): LogChain =>
  snapshot.chain?.version === digestVersion ? snapshot.chain : newChain(snapshot.slot);

/** Extends a hash chain entry by entry. The link is formatted as text only on demand. */
export class LogChainBuilder {
  readonly #version: number;
  readonly #origin: Slot;
  readonly #link: Int32Array;

  constructor({ version, origin, link }: LogChain) {
    this.#version = version;
    this.#origin = origin;
    this.#link = parseDigestHex(link);
  }

  add(at: Slot, entry: unknown): void {
    extendDigest(this.#link, [at, entry]);
  }

  /** The chain up to the last entry added. */
  get current(): LogChain {
    return { version: this.#version, origin: this.#origin, link: formatDigestHex(this.#link) };
  }
}
