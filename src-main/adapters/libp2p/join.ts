import { setTimeout as sleep } from 'node:timers/promises';
import type { Libp2p, Stream } from '@libp2p/interface';
import { fail, FailureError, ok } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { swarmId } from '../../../shared/domain/ids.ts';
import type { SwarmId, WallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { parseInvitation } from '../../swarm/invitation.ts';
import type { InvitationLink } from '../../swarm/invitation-link-codec.ts';
import { decodeMembership } from '../../swarm/membership-set.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import {
  commitmentTo,
  comparisonWords,
  freshNonce,
  pairingHelloBytesMax,
  pairingMessageBytesMax,
  computePairingProof,
  proofsMatch,
} from '../../swarm/pairing-protocol.ts';
import type { WordComparison, PairingMessage, Transcript } from '../../swarm/pairing-protocol.ts';
import type { Identity } from './identity.ts';
import { addressDialTimeoutMs } from './limits.ts';
import { localNetworkHint } from './local-network-hint.ts';
import { PairingChannel } from './pairing-channel.ts';
import { createPairingNode, isUnknownProtocol, pairingProtocol } from './pairing-node.ts';
import { acceptsTcp, dialErrors, dialInParallel } from './parallel-dial.ts';

export interface JoinOptions {
  readonly identity: Identity;
  /** This machine's display name. */
  readonly name: string;
  /** The platform to show on the inviter's screen, such as `linux x64`. */
  readonly os: string;
  /** Called with the verification words as soon as they are known, possibly before the inviter has decided. */
  readonly onWords?: (comparison: WordComparison) => void;
  /**
   * Asks the local user to confirm that the verification words match. Used when no shared secret authenticates the
   * inviter.
   */
  readonly agree?: (comparison: WordComparison, disconnected: AbortSignal) => Promise<boolean>;
  /** Stores the membership. The inviter is told whether that has succeeded. */
  readonly enter: (joined: JoinedSwarm) => Promise<Result<null>>;
  readonly signal?: AbortSignal;
  readonly now?: () => WallTime;
}

/** The outcome of joining: a verified membership set and initial addresses. */
export interface JoinedSwarm {
  readonly membership: MembershipSet;
  readonly addresses: readonly string[];
  readonly role: Role;
  readonly words: readonly string[];
}

const answerTimeoutMs = 15_000;
const triesMax = 5;
const retryMs = 500;
/** How long to wait for the inviter's decision: the maximum lifetime of an invitation. */
const decisionTimeoutMs = 86_400_000;

/**
 * Joins a swarm with an invitation link. Fails with `invitation-malformed`, `-expired`, `-used`, `-wrong-secret`,
 * `-foreign`, `-denied`, `unsupported-version`, `peer-unreachable`, `timed-out` or `cancelled`. Never throws.
 */
export async function joinWithLink(link: string, options: JoinOptions): Promise<Result<JoinedSwarm>> {
  const parsed = parseInvitation(link);
  if (!parsed.ok) return parsed;
  const invitation = parsed.value;
  if (invitation.inviter === options.identity.id) {
    return fail('invitation-foreign', msg('join.ownInvitation'), msg('join.openLinkElsewhere'));
  }
  const node = await createPairingNode(options.identity);
  try {
    await node.start();
    const channel = await dial(node, invitation, options);
    const joined = channel.ok ? await requestAdmission(channel.value, invitation, options) : channel;
    // An expired link reaches nothing, or a newer invitation on the same port. The local clock is checked only after a
    // failure, because the inviter's clock is authoritative.
    const mayBeStale =
      !joined.ok && joined.failure.code === (channel.ok ? 'invitation-wrong-secret' : 'peer-unreachable');
    return mayBeStale && (options.now?.() ?? Date.now()) >= invitation.expiresAt
      ? fail('invitation-expired', msg('join.invitationExpired'), msg('join.askForNewInvitation'))
      : joined;
  } catch (cause) {
    if (options.signal?.aborted === true) return fail('cancelled', msg('join.cancelled'));
    if (cause instanceof FailureError) return { ok: false, failure: cause.failure };
    return fail('internal', msg('join.failed', { reason: cause instanceof Error ? cause.message : String(cause) }));
  } finally {
    await node.stop();
  }
}

/**
 * Retries if the inviter accepts TCP but does not finish the handshake, which means that it is busy, as when many
 * machines join at once.
 */
async function openPairingStream(
  node: Libp2p,
  invitation: InvitationLink,
  cancelled: AbortSignal | undefined,
): Promise<Stream> {
  const { inviter, addresses } = invitation;
  const within = (ms: number): AbortSignal =>
    AbortSignal.any([AbortSignal.timeout(ms), ...(cancelled === undefined ? [] : [cancelled])]);
  for (let tries = 1; ; tries++) {
    const signal = within(answerTimeoutMs);
    try {
      const connection = await dialInParallel(node, inviter, addresses, { signal });
      return await connection.newStream(pairingProtocol, { signal });
    } catch (cause) {
      if (tries === triesMax || isOtherPeer(cause) || isUnknownProtocol(cause)) throw cause;
      if (!(await acceptsTcp(addresses, within(addressDialTimeoutMs)))) throw cause;
      await sleep(retryMs, undefined, { signal: cancelled });
    }
  }
}

async function dial(node: Libp2p, invitation: InvitationLink, options: JoinOptions): Promise<Result<PairingChannel>> {
  const { inviter, addresses } = invitation;
  try {
    const channel = new PairingChannel(inviter, await openPairingStream(node, invitation, options.signal));
    options.signal?.addEventListener(
      'abort',
      () => {
        channel.close('cancelled');
      },
      { once: true },
    );
    return ok(channel);
  } catch (cause) {
    if (options.signal?.aborted === true) return fail('cancelled', msg('join.cancelled'));
    if (isOtherPeer(cause)) {
      return fail('invitation-foreign', msg('join.wrongMachineAnswers'), msg('join.askForNewInvitation'));
    }
    if (isUnknownProtocol(cause))
      return fail('unsupported-version', msg('join.invitationTooOld'), msg('join.updateAndInviteAgain'));
    return fail(
      'peer-unreachable',
      msg('join.inviterUnreachable', { addresses: addresses.join(', ') || msg('join.anyAddress') }),
      msg('join.checkNetworkAndInvitation', { localNetworkHint }),
    );
  }
}

/** Runs the joiner's side of the pairing protocol, starting with `hello`. A nearby inviter has named its `swarm` already. */
export async function requestAdmission(
  channel: PairingChannel,
  invitation: Pick<InvitationLink, 'inviter' | 'secret'> & { readonly swarm?: SwarmId },
  options: JoinOptions,
): Promise<Result<JoinedSwarm>> {
  const { inviter, secret } = invitation;
  const { name, os, identity } = options;
  const joinerNonce = freshNonce();
  await channel.send({ type: 'hello', swarm: invitation.swarm, name, os, confirms: true });
  const first = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: answerTimeoutMs });
  const swarm = invitation.swarm ?? readSwarmId(first);
  if (first.type !== 'commitment' || swarm === null) return channel.failureFor(first);
  const transcript: Transcript = { swarm, inviter, joiner: identity.id, inviterNonce: first.commitment, joinerNonce };
  const proof = computePairingProof(secret, 'joiner', transcript);
  await channel.send({ type: 'proof', proof, nonce: joinerNonce });
  const compared = await deriveComparison(channel, secret, transcript);
  if (!compared.ok) return compared;
  options.onWords?.(compared.value);
  const answered = channel.receive({ bytesMax: pairingMessageBytesMax, timeoutMs: decisionTimeoutMs });
  if (options.agree !== undefined) {
    const disconnected = new AbortController();
    const abort = (): void => disconnected.abort();
    // An inviter that admits at once must not take the decision from the local user.
    void answered.then(({ type }) => type === 'admitted' || abort(), abort);
    const agrees = await options.agree(compared.value, disconnected.signal);
    // If this cannot be sent, `answered` has the outcome.
    if (agrees) await channel.send({ type: 'agreed' }).catch(() => undefined);
    else if (!disconnected.signal.aborted) {
      channel.close('the user declined');
      return fail('cancelled', msg('join.declinedHere'));
    }
  }
  const answer = await answered;
  if (answer.type !== 'admitted') return channel.failureFor(answer);
  if (!proofsMatch(answer.proof, computePairingProof(secret, 'inviter', transcript)))
    return foreign(msg('join.inviterLacksSecret'));
  const decoded = decodeMembership(answer.membership);
  if (!decoded.ok) return decoded;
  const membership = decoded.value;
  if (membership.swarm !== swarm) return foreign(msg('join.inviterInOtherSwarm'));
  const member = membership.member(identity.id);
  if (member === undefined) return foreign(msg('join.noValidGrant'));
  const joined = { membership, addresses: answer.addresses, role: member.role, words: compared.value.words };
  const entered = await options.enter(joined);
  await reportOutcome(channel, entered);
  return entered.ok ? ok(joined) : entered;
}

/** Returns once the inviter has read the report and closed the stream. If it is gone, the outcome stands all the same. */
async function reportOutcome(channel: PairingChannel, entered: Result<null>): Promise<void> {
  await channel
    .send(entered.ok ? { type: 'joined' } : { type: 'refused', failure: entered.failure })
    .then(() => channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: answerTimeoutMs }))
    .catch(() => undefined);
}

/**
 * The inviter names the swarm before the joiner reveals its nonce, so it cannot pick an id that yields particular
 * verification words.
 */
const readSwarmId = (message: PairingMessage): SwarmId | null =>
  message.type === 'commitment' && message.swarm !== undefined ? swarmId(message.swarm) : null;

/** Computes the verification words, after checking the inviter's revealed nonce against its commitment. */
async function deriveComparison(
  channel: PairingChannel,
  secret: string,
  transcript: Transcript,
): Promise<Result<WordComparison>> {
  const reveal = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: answerTimeoutMs });
  if (reveal.type !== 'reveal') return channel.failureFor(reveal);
  if (commitmentTo(reveal.nonce) !== transcript.inviterNonce) return foreign(msg('join.inviterChangedWords'));
  return ok({ words: comparisonWords(secret, { ...transcript, inviterNonce: reveal.nonce }) });
}

const foreign = (message: Text): Result<never> => fail('invitation-foreign', message, msg('join.doNotJoin'));

/** Whether the handshake found a different peer id than expected. libp2p wraps that error once per address. */
const isOtherPeer = (cause: unknown): boolean =>
  dialErrors(cause).some(
    ({ name, message }) => name === 'UnexpectedPeerError' || /unexpected peer|does not match/i.test(message),
  );
