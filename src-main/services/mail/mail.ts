import type { IncomingMail } from './incoming-mail.ts';
import type { OutgoingMail } from './outgoing-mail.ts';

/** The parts that exchange mail with the swarm. The `MailStore` belongs to the machine, and outlives a membership. */
export interface Mail {
  readonly incoming: IncomingMail;
  readonly outgoing: OutgoingMail;
  /** Stores the names of senders and recipients, which are unknown once the membership has ended. Never rejects. */
  readonly saveNames: () => Promise<void>;
}
