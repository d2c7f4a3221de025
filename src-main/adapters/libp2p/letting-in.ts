import { randomBytes } from 'node:crypto';
import { fail, ok } from '../../../shared/domain/failure.ts';
import type { Failure, Result } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { OpenInvitation } from '../../swarm/open-invitation.ts';
import {
  addressesMax,
  commitmentTo,
  comparisonWords,
  freshNonce,
  pairingHelloBytesMax,
  proofOf,
} from '../../swarm/pairing.ts';
import type { Comparison, Transcript } from '../../swarm/pairing.ts';
import type { Identity } from './identity.ts';
import type { PairingChannel } from './pairing-channel.ts';

/** What a person is asked about another machine, once it has proved the secret. */
export interface JoinRequest extends Comparison {
  readonly id: string;
  readonly member: NodeId;
  readonly name: string;
  readonly os: string;
  readonly role: Role;
  readonly at: WallTime;
}

export interface Doorkeeper {
  readonly identity: Identity;
  readonly membership: MembershipSet;
  /** Addresses of members, ids at the end: the joiner's first address book. */
  readonly memberAddresses: () => readonly string[];
  /** Asks the person. The signal fires when the joiner goes away or the invitation ends. */
  readonly confirm: (request: JoinRequest, signal: AbortSignal) => Promise<boolean>;
  readonly now?: () => WallTime;
  readonly logger: Logger;
}

export interface Visit {
  readonly invitation: OpenInvitation;
  readonly autoApprove: boolean;
  /** The joiner's person has to say, too, that the words are the same. */
  readonly bothAgree: boolean;
  /** Fires when the invitation is taken back. */
  readonly ended: AbortSignal;
}

interface Visitor {
  readonly name: string;
  readonly os: string;
  readonly transcript: Transcript;
}

const stepTimeoutMs = 15_000;

/** The inviting side of one conversation, from the joiner's `hello` on. A failure is what the joiner should be told. */
export async function letIn(channel: PairingChannel, keeper: Doorkeeper, visit: Visit): Promise<Result<null>> {
  const open = visit.invitation;
  const now = (): WallTime => timeOf(keeper);
  const hello = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: stepTimeoutMs });
  if (hello.type === 'refused') return { ok: false, failure: hello.failure };
  if (hello.type === 'offer') return fail('already-exists', 'That machine belongs to a swarm by now.');
  if (hello.type !== 'hello') return unexpected;
  // Its connection may have broken when it was let in: it asks again then.
  const isMember = keeper.membership.isMember(channel.peer);
  const { swarm, inviter, secret } = open.invitation;
  const checked = open.check(hello.swarm ?? swarm, now(), isMember);
  if (!checked.ok) return checked;
  const nonce = freshNonce();
  const inviterNonce = commitmentTo(nonce);
  await channel.send({ type: 'commitment', commitment: inviterNonce, swarm });
  const proof = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: stepTimeoutMs });
  if (proof.type !== 'proof' || proof.nonce === undefined) return unexpected;
  const joinerNonce = proof.nonce;
  const transcript: Transcript = { swarm, inviter, joiner: channel.peer, inviterNonce, joinerNonce };
  const proved = open.prove(proof.proof, transcript, now(), isMember);
  if (!proved.ok) return proved;
  // Only now, when the joiner can choose nothing any more and has shown itself to the person.
  await channel.send({ type: 'reveal', nonce }).catch((cause: unknown) => {
    if (!isMember) open.release();
    throw cause;
  });
  if (isMember) return welcome(channel, keeper, open, transcript);
  const words = comparisonWords(secret, { ...transcript, inviterNonce: nonce });
  const visitor = { name: hello.name, os: hello.os, transcript };
  const decided = await decide(channel, keeper, visit, visitor, { words });
  return decided.ok ? admit(channel, keeper, open, visitor) : decided;
}

/** Waits for the person, but not longer than the joiner stays or the invitation lasts. */
async function decide(
  channel: PairingChannel,
  keeper: Doorkeeper,
  { invitation: open, autoApprove, bothAgree, ended }: Visit,
  { name, os, transcript }: Visitor,
  comparison: Comparison,
): Promise<Result<null>> {
  if (autoApprove) return ok(null);
  const { role, expiresAt } = open.invitation;
  const leftMs = Math.max(1, expiresAt - timeOf(keeper));
  const left = new AbortController();
  const signal = AbortSignal.any([left.signal, ended, AbortSignal.timeout(leftMs)]);
  const aborted = new Promise<'aborted'>((resolve) => {
    signal.addEventListener('abort', () => resolve('aborted'), { once: true });
  });
  const agreed = bothAgree
    ? channel
        .receive({ bytesMax: pairingHelloBytesMax, timeoutMs: leftMs })
        .then(({ type }) => (type === 'agreed' ? true : Promise.reject(new Error(type))))
    : Promise.resolve(true);
  void agreed
    .then(() => channel.gone())
    .catch(() => undefined)
    .finally(() => left.abort());
  const id = randomBytes(4).toString('hex');
  const request = { id, member: channel.peer, name, os, ...comparison, role, at: timeOf(keeper) };
  const said = keeper.confirm(request, signal).catch(() => false);
  const both = said.then((admits) => admits && agreed.catch(() => 'aborted' as const));
  const answer = await Promise.race([both, aborted]);
  if (answer === 'aborted') {
    open.release();
    if (left.signal.aborted) return fail('peer-unreachable', `${name} has gone, or somebody there said no.`);
    const checked = open.check(transcript.swarm, timeOf(keeper));
    return checked.ok ? fail('invitation-expired', 'Nobody decided in time.', 'Ask for a new invitation.') : checked;
  }
  if (answer) return ok(null);
  open.settle();
  return fail(
    'invitation-denied',
    'The inviting machine said no.',
    'Compare the words on both screens and ask for a new invitation.',
  );
}

async function admit(
  channel: PairingChannel,
  keeper: Doorkeeper,
  open: OpenInvitation,
  { name, transcript }: Visitor,
): Promise<Result<null>> {
  const { identity, membership, logger } = keeper;
  const { role } = open.invitation;
  const granted = membership.grant(identity, { member: channel.peer, name, role, now: timeOf(keeper) });
  if (!granted.ok) {
    open.release();
    return granted;
  }
  // Used from here on, even if the last message is lost: the grant is out and cannot be taken back silently.
  open.settle();
  logger.info('a machine was admitted', { member: channel.peer, name, role });
  return welcome(channel, keeper, open, transcript);
}

async function welcome(
  channel: PairingChannel,
  { membership, memberAddresses }: Doorkeeper,
  open: OpenInvitation,
  transcript: Transcript,
): Promise<Result<null>> {
  await channel.send({
    type: 'admitted',
    proof: proofOf(open.invitation.secret, 'inviter', transcript),
    membership: membership.encode(),
    addresses: memberAddresses().slice(0, addressesMax),
  });
  return ok(null);
}

const timeOf = (keeper: Doorkeeper): WallTime => keeper.now?.() ?? wallTime(Date.now());

const unexpected: { readonly ok: false; readonly failure: Failure } = fail(
  'malformed',
  'That message has no place here in pairing.',
);
