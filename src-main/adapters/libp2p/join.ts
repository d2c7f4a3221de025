import { setTimeout as sleep } from 'node:timers/promises';
import type { Libp2p, Stream } from '@libp2p/interface';
import { fail, FailureError, ok } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { swarmId } from '../../../shared/domain/ids.ts';
import type { SwarmId, WallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { parseInvitation } from '../../swarm/invitation.ts';
import type { InvitationLink } from '../../swarm/link-text.ts';
import { decodeMembership } from '../../swarm/membership-set.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import {
  commitmentTo,
  comparisonWords,
  freshNonce,
  olderSideCaution,
  pairingHelloBytesMax,
  pairingMessageBytesMax,
  proofOf,
  proofsMatch,
} from '../../swarm/pairing.ts';
import type { Comparison, PairingMessage, Transcript } from '../../swarm/pairing.ts';
import type { Identity } from './identity.ts';
import { addressDialTimeoutMs } from './limits.ts';
import { localNetworkHint } from './local-network-hint.ts';
import { PairingChannel } from './pairing-channel.ts';
import { createPairingNode, olderPairingProtocol, pairingProtocol } from './pairing-node.ts';
import { acceptsTcp, dialErrors, dialInParallel } from './parallel-dial.ts';

export interface JoinOptions {
  readonly identity: Identity;
  /** What people will call this machine. */
  readonly name: string;
  /** For the inviter's screen, such as `linux x64`. */
  readonly os: string;
  /** What to compare, as soon as it is known; the inviter may still be thinking. */
  readonly onWords?: (shown: Comparison) => void;
  /** Where no secret vouches for the inviter: whether the person here says, too, that the words are the same. */
  readonly agree?: (shown: Comparison, left: AbortSignal) => Promise<boolean>;
  readonly signal?: AbortSignal;
  readonly now?: () => WallTime;
}

/** What the joiner takes away: a verified set, and addresses to begin with. Nothing is written to disk here. */
export interface Joined {
  readonly membership: MembershipSet;
  readonly addresses: readonly string[];
  readonly role: Role;
  readonly words: readonly string[];
}

const answerTimeoutMs = 15_000;
const triesMax = 5;
const tryAgainMs = 500;
/** The longest an invitation can live, so the longest a person can take. */
const decisionTimeoutMs = 86_400_000;

/**
 * Asks to be let in with a link. Fails with `invitation-malformed`, `-expired`, `-used`, `-wrong-secret`, `-foreign`,
 * `-denied`, `peer-unreachable`, `timed-out` or `cancelled`. Never throws.
 */
export async function joinWithLink(link: string, options: JoinOptions): Promise<Result<Joined>> {
  const parsed = parseInvitation(link);
  if (!parsed.ok) return parsed;
  const invitation = parsed.value;
  if (invitation.inviter === options.identity.id) {
    return fail(
      'invitation-foreign',
      'This machine made the invitation itself.',
      'Open the link on the machine that is to join.',
    );
  }
  const node = await createPairingNode(options.identity);
  try {
    await node.start();
    const channel = await dial(node, invitation, options);
    const joined = channel.ok ? await askIn(channel.value, invitation, options) : channel;
    // An expired link leads nowhere, or to a newer invitation on the same port. The clock is consulted only now, because
    // the inviter's is the one that counts.
    const mayBeStale =
      !joined.ok && joined.failure.code === (channel.ok ? 'invitation-wrong-secret' : 'peer-unreachable');
    return mayBeStale && (options.now?.() ?? Date.now()) >= invitation.expiresAt
      ? fail('invitation-expired', 'The invitation has expired.', 'Ask for a new invitation.')
      : joined;
  } catch (cause) {
    if (options.signal?.aborted === true) return fail('cancelled', 'Joining was cancelled.');
    if (cause instanceof FailureError) return { ok: false, failure: cause.failure };
    return fail('internal', `Joining failed: ${cause instanceof Error ? cause.message : String(cause)}.`);
  } finally {
    await node.stop();
  }
}

/** An inviter that listens but does not finish the handshake is busy, as with a whole room that joins: it is tried again. */
async function reach(node: Libp2p, invitation: InvitationLink, cancelled: AbortSignal | undefined): Promise<Stream> {
  const { inviter, addresses, swarm } = invitation;
  const protocols = [pairingProtocol, ...(swarm === undefined ? [] : [olderPairingProtocol])];
  const within = (ms: number): AbortSignal =>
    AbortSignal.any([AbortSignal.timeout(ms), ...(cancelled === undefined ? [] : [cancelled])]);
  for (let tries = 1; ; tries++) {
    const signal = within(answerTimeoutMs);
    try {
      const connection = await dialInParallel(node, inviter, addresses, { signal });
      return await connection.newStream(protocols, { signal });
    } catch (cause) {
      if (tries === triesMax || isOtherPeer(cause)) throw cause;
      if (!(await acceptsTcp(addresses, within(addressDialTimeoutMs)))) throw cause;
      await sleep(tryAgainMs, undefined, { signal: cancelled });
    }
  }
}

async function dial(node: Libp2p, invitation: InvitationLink, options: JoinOptions): Promise<Result<PairingChannel>> {
  const { inviter, addresses } = invitation;
  try {
    const channel = new PairingChannel(inviter, await reach(node, invitation, options.signal));
    options.signal?.addEventListener(
      'abort',
      () => {
        channel.close('cancelled');
      },
      { once: true },
    );
    return ok(channel);
  } catch (cause) {
    if (options.signal?.aborted === true) return fail('cancelled', 'Joining was cancelled.');
    if (isOtherPeer(cause)) {
      return fail(
        'invitation-foreign',
        'Another machine answers at the address in the invitation.',
        'Ask for a new invitation.',
      );
    }
    return fail(
      'peer-unreachable',
      `The inviting machine does not answer at ${addresses.join(', ') || 'any address'}.`,
      `Check that both machines are in the same network and that the inviting one still shows the invitation.${localNetworkHint} If that one has a firewall, run this there: skein doctor`,
    );
  }
}

/** The joining side of one conversation, from its `hello` on. */
export async function askIn(
  channel: PairingChannel,
  invitation: Pick<InvitationLink, 'swarm' | 'inviter' | 'secret'>,
  options: JoinOptions,
): Promise<Result<Joined>> {
  const { inviter, secret } = invitation;
  const { commits } = channel;
  const { name, os, identity } = options;
  const joinerNonce = freshNonce();
  await channel.send({ type: 'hello', swarm: invitation.swarm, name, os, ...(commits ? {} : { nonce: joinerNonce }) });
  const first = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: answerTimeoutMs });
  const inviterNonce = inviterPartIn(first, commits);
  const swarm = invitation.swarm ?? swarmIn(first);
  if (inviterNonce === null || swarm === null) return refusalOf(first);
  const transcript: Transcript = { swarm, inviter, joiner: identity.id, inviterNonce, joinerNonce };
  const proof = proofOf(secret, 'joiner', transcript);
  await channel.send({ type: 'proof', proof, ...(commits ? { nonce: joinerNonce } : {}) });
  const compared = await compare(channel, secret, transcript);
  if (!compared.ok) return compared;
  options.onWords?.(compared.value);
  const answered = channel.receive({ bytesMax: pairingMessageBytesMax, timeoutMs: decisionTimeoutMs });
  if (options.agree !== undefined) {
    const left = new AbortController();
    void answered.catch(() => undefined).finally(() => left.abort());
    const agrees = await options.agree(compared.value, left.signal);
    if (agrees) await channel.send({ type: 'agreed' });
    else if (!left.signal.aborted) {
      channel.close('the person said no');
      return fail('cancelled', 'This machine did not join: somebody here said no.');
    }
  }
  const answer = await answered;
  if (answer.type !== 'admitted') return refusalOf(answer);
  if (!proofsMatch(answer.proof, proofOf(secret, 'inviter', transcript)))
    return foreign('The inviting machine does not know the secret of the invitation.');
  const decoded = decodeMembership(answer.membership);
  if (!decoded.ok) return decoded;
  const membership = decoded.value;
  if (membership.swarm !== swarm) return foreign('The inviting machine answered with another swarm.');
  const member = membership.member(identity.id);
  if (member === undefined) return foreign('The inviting machine sent no valid grant for this one.');
  return ok({ membership, addresses: answer.addresses, role: member.role, words: compared.value.words });
}

function inviterPartIn(message: PairingMessage, commits: boolean): string | null {
  if (commits) return message.type === 'commitment' ? message.commitment : null;
  return message.type === 'challenge' ? message.nonce : null;
}

/** Told before the joiner has shown anything, so that nobody can choose it by what the words will be. */
const swarmIn = (message: PairingMessage): SwarmId | null =>
  message.type === 'commitment' && message.swarm !== undefined ? swarmId(message.swarm) : null;

/** What the person is to compare, once the inviter has shown that it kept to its part. */
async function compare(channel: PairingChannel, secret: string, transcript: Transcript): Promise<Result<Comparison>> {
  if (!channel.commits) return ok({ words: comparisonWords(secret, transcript), caution: olderSideCaution });
  const reveal = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: answerTimeoutMs });
  if (reveal.type !== 'reveal') return refusalOf(reveal);
  if (commitmentTo(reveal.nonce) !== transcript.inviterNonce)
    return foreign('The inviting machine chose its part of the words anew after it knew ours.');
  return ok({ words: comparisonWords(secret, { ...transcript, inviterNonce: reveal.nonce }) });
}

const refusalOf = (message: PairingMessage): Result<never> =>
  message.type === 'refused'
    ? { ok: false, failure: message.failure }
    : fail('malformed', 'The inviting machine answered something that has no place in pairing.');

const foreign = (message: string): Result<never> =>
  fail('invitation-foreign', message, 'Do not join; ask for a new invitation.');

/** The handshake says whose key answered; the library wraps that once per address. */
const isOtherPeer = (cause: unknown): boolean =>
  dialErrors(cause).some(
    ({ name, message }) => name === 'UnexpectedPeerError' || /unexpected peer|does not match/i.test(message),
  );
