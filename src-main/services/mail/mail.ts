import type { IncomingMail } from './incoming-mail.ts';
import type { MailStore } from './mail-store.ts';
import type { OutgoingMail } from './outgoing-mail.ts';

/** The parts of the mail subsystem, through which clients on the swarm's machines send each other messages. */
export interface Mail {
  readonly store: MailStore;
  readonly incoming: IncomingMail;
  readonly outgoing: OutgoingMail;
}
