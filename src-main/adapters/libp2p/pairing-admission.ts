import { randomBytes } from 'node:crypto';
import { fail, ok } from '../../../shared/domain/failure.ts';
import type { Failure, Result } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Role, PairingAnswer } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Logger } from '../../ports/logger.ts';
import { freeName } from '../../swarm/member-names.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { OpenInvitation } from '../../swarm/open-invitation.ts';
import {
  pairingAddressesMax,
  commitmentTo,
  comparisonWords,
  freshNonce,
  pairingHelloBytesMax,
  computePairingProof,
} from '../../swarm/pairing-protocol.ts';
import type { WordComparison, Transcript } from '../../swarm/pairing-protocol.ts';
import type { Identity } from './identity.ts';
import type { PairingChannel } from './pairing-channel.ts';

/** A request for the user to approve a machine that has proved that it knows the secret. */
export interface JoinRequest extends WordComparison {
  readonly id: string;
  readonly member: NodeId;
  readonly name: string;
  readonly os: string;
  readonly role: Role;
  readonly at: WallTime;
}

export interface AdmissionContext {
  readonly identity: Identity;
  readonly membership: MembershipSet;
  /** The members' multiaddrs with peer ids, which seed the joiner's address book. */
  readonly memberAddresses: () => readonly string[];
  /** Asks the user for approval. The signal fires if the joiner disconnects or the invitation ends. */
  readonly confirm: (request: JoinRequest, signal: AbortSignal) => Promise<PairingAnswer>;
  readonly now?: () => WallTime;
  readonly logger: Logger;
}

export interface AdmissionPolicy {
  readonly invitation: OpenInvitation;
  readonly autoApprove: boolean;
  /** The joiner's user must also confirm that the verification words match. */
  readonly bothAgree: boolean;
  /** Fires when the invitation is withdrawn. */
  readonly ended: AbortSignal;
}

interface Joiner {
  readonly name: string;
  readonly os: string;
  readonly transcript: Transcript;
}

const stepTimeoutMs = 15_000;

/**
 * Runs the inviter's side of the pairing protocol, starting with the joiner's `hello`. The caller should send any
 * failure to the joiner.
 */
export async function admitJoiner(
  channel: PairingChannel,
  context: AdmissionContext,
  policy: AdmissionPolicy,
): Promise<Result<null>> {
  const open = policy.invitation;
  const now = (): WallTime => timeOf(context);
  const hello = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: stepTimeoutMs });
  if (hello.type === 'refused') return { ok: false, failure: hello.failure };
  if (hello.type === 'offer') return fail('already-exists', msg('join.joinedMeanwhile'));
  if (hello.type !== 'hello') return unexpected;
  // A machine that is already a member retries if its connection broke while it was being admitted.
  const isMember = context.membership.isMember(channel.peer);
  const { swarm, inviter, secret } = open.invitation;
  const checked = open.check(hello.swarm ?? swarm, now(), isMember);
  if (!checked.ok) return checked;
  const nonce = freshNonce();
  const inviterNonce = commitmentTo(nonce);
  await channel.send({ type: 'commitment', commitment: inviterNonce, swarm });
  const proof = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: stepTimeoutMs });
  if (proof.type !== 'proof') return unexpected;
  const joinerNonce = proof.nonce;
  const transcript: Transcript = { swarm, inviter, joiner: channel.peer, inviterNonce, joinerNonce };
  const proved = open.prove(proof.proof, transcript, now(), isMember);
  if (!proved.ok) return proved;
  // Reveal the nonce only now that the joiner has fixed its own nonce and identified itself.
  await channel.send({ type: 'reveal', nonce }).catch((cause: unknown) => {
    if (!isMember) open.release();
    throw cause;
  });
  // Without a link, the joiner's user needs the words on this screen to compare.
  if (isMember && !policy.bothAgree) return sendAdmitted(channel, context, open, transcript);
  const words = comparisonWords(secret, { ...transcript, inviterNonce: nonce });
  const joiner = { name: hello.name, os: hello.os, transcript };
  const decided = await awaitApproval(channel, context, policy, joiner, { words });
  if (!decided.ok) return decided;
  return isMember
    ? sendAdmitted(channel, context, open, transcript)
    : admit(channel, context, open, joiner, decided.value);
}

/** Waits for the user's decision, until the joiner disconnects or the invitation ends. Returns the role to grant. */
async function awaitApproval(
  channel: PairingChannel,
  context: AdmissionContext,
  { invitation: open, autoApprove, bothAgree, ended }: AdmissionPolicy,
  { name, os, transcript }: Joiner,
  comparison: WordComparison,
): Promise<Result<Role>> {
  const { role, expiresAt } = open.invitation;
  if (autoApprove) return ok(role);
  const leftMs = Math.max(1, expiresAt - timeOf(context));
  const joinerLeft = new AbortController();
  const signal = AbortSignal.any([joinerLeft.signal, ended, AbortSignal.timeout(leftMs)]);
  const aborted = new Promise<'aborted'>((resolve) => {
    signal.addEventListener('abort', () => resolve('aborted'), { once: true });
  });
  const agreed = bothAgree
    ? channel
        .receive({ bytesMax: pairingHelloBytesMax, timeoutMs: leftMs })
        .then(({ type }) => (type === 'agreed' ? true : Promise.reject(new Error(type))))
    : Promise.resolve(true);
  void agreed
    .then(() => channel.waitForClose())
    .catch(() => undefined)
    .finally(() => joinerLeft.abort());
  const id = randomBytes(4).toString('hex');
  const request = { id, member: channel.peer, name, os, ...comparison, role, at: timeOf(context) };
  const approval = context.confirm(request, signal).catch(() => false);
  const both = approval.then((admits) => admits && agreed.catch(() => 'aborted' as const));
  const answer = await Promise.race([both, aborted]);
  if (answer === 'aborted') {
    open.release();
    if (joinerLeft.signal.aborted) return fail('peer-unreachable', msg('join.disconnectedOrDeclined', { name }));
    const checked = open.check(transcript.swarm, timeOf(context));
    return checked.ok
      ? fail('invitation-expired', msg('join.notConfirmedInTime'), msg('join.askForNewInvitation'))
      : checked;
  }
  if (answer) return ok((await approval) === 'admin' ? 'admin' : role);
  open.settle();
  return fail('invitation-denied', msg('join.inviterDeclined'), msg('join.compareWords'));
}

async function admit(
  channel: PairingChannel,
  context: AdmissionContext,
  open: OpenInvitation,
  { name: wanted, transcript }: Joiner,
  role: Role,
): Promise<Result<null>> {
  const { identity, membership, logger } = context;
  const name = freeName(membership.members(), { id: channel.peer, name: wanted });
  const admission = { member: channel.peer, name, role, now: timeOf(context) };
  const granted = membership.grant(
    identity,
    membership.isMember(channel.peer) ? { ...admission, rejoins: true } : admission,
  );
  if (!granted.ok) {
    open.release();
    return granted;
  }
  // The invitation counts as used even if the last message is lost, because the grant exists and cannot be undone
  // silently.
  open.settle();
  logger.info('a machine was admitted', { member: channel.peer, name, role });
  return sendAdmitted(channel, context, open, transcript);
}

async function sendAdmitted(
  channel: PairingChannel,
  { membership, memberAddresses }: AdmissionContext,
  open: OpenInvitation,
  transcript: Transcript,
): Promise<Result<null>> {
  await channel.send({
    type: 'admitted',
    proof: computePairingProof(open.invitation.secret, 'inviter', transcript),
    membership: membership.encode(),
    addresses: memberAddresses().slice(0, pairingAddressesMax),
  });
  return ok(null);
}

const timeOf = (context: AdmissionContext): WallTime => context.now?.() ?? wallTime(Date.now());

const unexpected: { readonly ok: false; readonly failure: Failure } = fail('malformed', msg('join.unexpectedMessage'));
