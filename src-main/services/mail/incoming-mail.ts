import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { MailPayload, MailAcks } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';

export interface IncomingMailOptions {
  readonly store: MailStore;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Why this machine's disk accepts no new data; null if it does. */
  readonly diskRefusal: () => Failure | null;
}

/** Receives messages into this machine's mailboxes. */
export class IncomingMail {
  readonly #options: IncomingMailOptions;

  constructor(options: IncomingMailOptions) {
    this.#options = options;
  }

  start(): void {
    this.#options.rpc.serve(requests.deliverMail, async ({ letters }, { peer }) => ({
      answers: await this.receive(peer, letters),
    }));
  }

  /**
   * Stores the messages that fit, in order. Once one is refused for lack of space, later ones for the same mailbox are
   * refused too.
   */
  async receive(from: NodeId, letters: readonly MailPayload[]): Promise<MailAcks> {
    const { store, logger, diskRefusal } = this.#options;
    if (diskRefusal() !== null) return letters.map(() => diskFull);
    try {
      await store.ready();
      const { answers, written } = this.#storeAll(from, letters);
      await written;
      return answers;
    } catch (error) {
      logger.warn('could not store incoming mailbox messages', { from, reason: String(error) });
      return letters.map(() => notWritten);
    }
  }

  #storeAll(
    from: NodeId,
    letters: readonly MailPayload[],
  ): { readonly answers: MailAcks; readonly written: Promise<unknown> } {
    const { store, clock } = this.#options;
    const { state } = store;
    const full = new Map<string, Failure>();
    const writes: Promise<void>[] = [];
    const answers = letters.map((letter) => {
      if (state.hasSeen(from, letter.key)) return null;
      const fullness = full.get(letter.box) ?? state.checkInboxLimits(from, letter);
      if (fullness === null)
        writes.push(store.commit({ type: 'came', id: state.nextId, from, at: clock.wall(), ...letter }));
      else full.set(letter.box, fullness);
      return fullness;
    });
    // The empty commit also covers duplicates, whose first copy may still be being written.
    return { answers, written: Promise.all([...writes, store.commit()]) };
  }
}

/** The messages may or may not have reached the disk; that is known only once it can be read again. */
const notWritten = makeFailure('unknown-outcome', msg('messaging.recipientCannotStore'));
const diskFull = makeFailure('disk-full', msg('messaging.recipientDiskFull'), msg('messaging.freeSpaceAndResend'));
