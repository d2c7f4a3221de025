import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { writeFileAtomically } from '../../../swarm/atomic-file.ts';
import { listStateFolder } from '../../common/folder-entries.ts';

/** A blob that this machine retains for a queue message, identified by the message's unique `ticket`. */
export interface PromisedCopy {
  readonly hash: ContentHash;
  readonly ticket: string;
}

const namePattern = /^([0-9a-f]{64})\.([0-9a-f-]{36})$/;

export const isTicket = (text: unknown): text is string => typeof text === 'string' && /^[0-9a-f-]{36}$/.test(text);

/**
 * Records the queue message bodies that this machine has promised to retain, as one empty file each, written before
 * anyone relies on the promise. A restart on a full disk has no log yet, and must not free space by evicting the only
 * copies.
 */
export class PromisedCopies {
  readonly #home: string;

  constructor(home: string) {
    this.#home = home;
  }

  /** Throws a FailureError on disk errors, as do the other methods. */
  async add(copy: PromisedCopy): Promise<void> {
    unwrapResult(await writeFileAtomically(this.#pathOf(copy), ''));
  }

  async all(): Promise<readonly PromisedCopy[]> {
    return (await listStateFolder(this.#home)).flatMap((name) => {
      const [, hash, ticket] = namePattern.exec(name) ?? [];
      return hash === undefined || ticket === undefined ? [] : [{ hash: contentHash(hash), ticket }];
    });
  }

  async forget(copy: PromisedCopy): Promise<void> {
    await rm(this.#pathOf(copy), { force: true });
  }

  #pathOf({ hash, ticket }: PromisedCopy): string {
    return join(this.#home, `${hash}.${ticket}`);
  }
}
