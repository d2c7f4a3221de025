import { randomBytes } from 'node:crypto';
import { fail, ok, toFailure } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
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
import type { PairingMessage, WordComparison, Transcript } from '../../swarm/pairing-protocol.ts';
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
  /** The joiner came with a link, so its user is not asked. */
  readonly hasLink?: boolean;
  /** Resolves once the machine has joined, or with the reason why it has not. */
  readonly outcome: Promise<Result<null>>;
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
  /** Checks that the joiner is still there, before it gets a grant. */
  readonly isAnswering: () => Promise<boolean>;
}

interface Joiner {
  readonly name: string;
  readonly os: string;
  readonly transcript: Transcript;
  /** Whether its user agrees; false if it has disconnected. */
  readonly agreed: Promise<boolean>;
  /** Its answer to `admitted`; null if it has disconnected. Before `admitted`, this resolves only if it gives up. */
  readonly lastMessage: Promise<PairingMessage | null>;
}

const stepTimeoutMs = 15_000;
/** How long the joiner has to leave a swarm of its own and store the new membership. */
const enterTimeoutMs = 120_000;

/**
 * Runs the inviter's side of the pairing protocol, starting with the joiner's `hello`. The caller should send any
 * failure to the joiner. Never throws.
 */
export function admitJoiner(
  channel: PairingChannel,
  context: AdmissionContext,
  policy: AdmissionPolicy,
): Promise<Result<null>> {
  const outcome = Promise.withResolvers<Result<null>>();
  runAdmission(channel, context, policy, outcome.promise).then(outcome.resolve, (error: unknown) =>
    outcome.resolve({ ok: false, failure: toFailure(error) }),
  );
  return outcome.promise;
}

async function runAdmission(
  channel: PairingChannel,
  context: AdmissionContext,
  policy: AdmissionPolicy,
  outcome: JoinRequest['outcome'],
): Promise<Result<null>> {
  const open = policy.invitation;
  const now = (): WallTime => timeOf(context);
  const hello = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: stepTimeoutMs });
  if (hello.type === 'offer') return fail('already-exists', msg('join.joinedMeanwhile'));
  if (hello.type !== 'hello') return channel.failureFor(hello);
  // A machine that is already a member retries if its connection broke while it was being admitted.
  const isMember = context.membership.isMember(channel.peer);
  const { swarm, inviter, secret } = open.invitation;
  const checked = open.check(hello.swarm ?? swarm, now(), isMember);
  if (!checked.ok) return checked;
  const nonce = freshNonce();
  const inviterNonce = commitmentTo(nonce);
  await channel.send({ type: 'commitment', commitment: inviterNonce, swarm });
  const proof = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: stepTimeoutMs });
  if (proof.type !== 'proof') return channel.failureFor(proof);
  const joinerNonce = proof.nonce;
  const transcript: Transcript = { swarm, inviter, joiner: channel.peer, inviterNonce, joinerNonce };
  const proved = open.prove(proof.proof, transcript, now(), isMember);
  if (!proved.ok) return proved;
  // Reveal the nonce only now that the joiner has fixed its own nonce and identified itself.
  await channel.send({ type: 'reveal', nonce }).catch((cause: unknown) => {
    if (!isMember) open.release();
    throw cause;
  });
  const joiner = { name: hello.name, os: hello.os, transcript, ...listenToJoiner(channel, context, policy) };
  // Without a link, the joiner's user needs the words on this screen to compare.
  if (!isMember || policy.bothAgree) {
    const words = comparisonWords(secret, { ...transcript, inviterNonce: nonce });
    const decided = await awaitApproval(channel, context, policy, joiner, { words, outcome });
    if (!decided.ok) return decided;
    const granted = isMember ? ok(null) : grant(channel, context, open, joiner, decided.value);
    if (!granted.ok) return granted;
  }
  await channel.send({
    type: 'admitted',
    proof: computePairingProof(secret, 'inviter', transcript),
    membership: context.membership.encode(),
    addresses: context.memberAddresses().slice(0, pairingAddressesMax),
  });
  return hello.confirms === true ? awaitJoined(channel, joiner) : ok(null);
}

function listenToJoiner(
  channel: PairingChannel,
  context: AdmissionContext,
  policy: AdmissionPolicy,
): Pick<Joiner, 'agreed' | 'lastMessage'> {
  const timeoutMs = timeLeftMs(context, policy) + enterTimeoutMs;
  const next = (): Promise<PairingMessage | null> =>
    channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs }).catch(() => null);
  const agreed = policy.bothAgree ? next().then((message) => message?.type === 'agreed') : Promise.resolve(true);
  return { agreed, lastMessage: agreed.then((agrees) => (agrees ? next() : null)) };
}

/** Waits for the user's decision, until the joiner disconnects or the invitation ends. Returns the role to grant. */
async function awaitApproval(
  channel: PairingChannel,
  context: AdmissionContext,
  policy: AdmissionPolicy,
  { name, os, transcript, agreed, lastMessage }: Joiner,
  shown: Pick<JoinRequest, 'words' | 'outcome'>,
): Promise<Result<Role>> {
  const { invitation: open, autoApprove, bothAgree, ended, isAnswering } = policy;
  const { role } = open.invitation;
  if (autoApprove) return ok(role);

  const joinerLeft = new AbortController();
  void lastMessage.then(() => joinerLeft.abort());
  const signal = AbortSignal.any([joinerLeft.signal, ended, AbortSignal.timeout(timeLeftMs(context, policy))]);
  const aborted = new Promise<'aborted'>((resolve) => {
    signal.addEventListener('abort', () => resolve('aborted'), { once: true });
  });
  const id = randomBytes(4).toString('hex');
  const request = { id, member: channel.peer, name, os, ...shown, role, at: timeOf(context) };
  const decide = async (): Promise<PairingAnswer | 'aborted'> => {
    const answer = await context
      .confirm(bothAgree ? request : { ...request, hasLink: true }, signal)
      .catch(() => false);
    if (!answer || ((await agreed) && (await isAnswering()))) return answer;
    joinerLeft.abort();
    return 'aborted';
  };
  const answer = await Promise.race([decide(), aborted]);
  if (answer === 'aborted') {
    open.release();
    if (joinerLeft.signal.aborted)
      return fail('peer-unreachable', msg('join.disconnectedOrDeclined', { name }), msg('join.keepAwake'));
    const checked = open.check(transcript.swarm, timeOf(context));
    if (!checked.ok) return checked;
    const reason = ended.aborted ? msg('join.inviterStopped') : msg('join.notConfirmedInTime');
    return fail('invitation-expired', reason, msg('join.askForNewInvitation'));
  }
  if (answer) return ok(answer === 'admin' ? 'admin' : role);
  open.settle();
  return fail('invitation-denied', msg('join.inviterDeclined'), msg('join.compareWords'));
}

function grant(
  channel: PairingChannel,
  context: AdmissionContext,
  open: OpenInvitation,
  { name: wanted }: Joiner,
  role: Role,
): Result<null> {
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
  return ok(null);
}

async function awaitJoined(channel: PairingChannel, { name, lastMessage }: Joiner): Promise<Result<null>> {
  const timer = setTimeout(() => channel.close('the joiner took too long'), enterTimeoutMs);
  const answer = await lastMessage;
  clearTimeout(timer);
  if (answer?.type === 'joined') return ok(null);
  const hint = msg('join.listedAnyway', { name });
  return answer?.type === 'refused'
    ? fail(answer.failure.code, msg('join.peerReports', { name, reason: answer.failure.message }), hint)
    : fail('peer-unreachable', msg('join.notConfirmedByJoiner', { name }), hint);
}

const timeLeftMs = (context: AdmissionContext, { invitation: open }: AdmissionPolicy): number =>
  Math.max(1, open.invitation.expiresAt - timeOf(context));

const timeOf = (context: AdmissionContext): WallTime => context.now?.() ?? wallTime(Date.now());
