import type { TransferInbox } from './transfer-inbox.ts';
import type { TransferOutbox } from './transfer-outbox.ts';
import type { TransferStore } from './transfer-store.ts';

/** The parts of the subsystem through which users send each other files and texts. */
export interface Sending {
  readonly transfers: TransferStore;
  readonly outbox: TransferOutbox;
  readonly inbox: TransferInbox;
}
