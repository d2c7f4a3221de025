import { randomBytes } from 'node:crypto';
import type { Libp2p, Stream } from '@libp2p/interface';
import { defaultPorts } from '../../../shared/domain/address.ts';
import { fail, ok } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { nodeId, wallTime } from '../../../shared/domain/ids.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import { invitationAddressesMax } from '../../swarm/address-codec.ts';
import { formatInvitation } from '../../swarm/invitation.ts';
import type { Invitation } from '../../swarm/invitation.ts';
import { OpenInvitation } from '../../swarm/open-invitation.ts';
import { parseMultiaddr, isLinkLocal6 } from './endpoint.ts';
import { admitJoiner } from './pairing-admission.ts';
import type { AdmissionContext } from './pairing-admission.ts';
import { outwardAddresses, startOnFirstFree, withFallback } from './listening.ts';
import { usableLinks } from './local-addresses.ts';
import { PairingChannel } from './pairing-channel.ts';
import type { SimulatedCable } from './simulated-cable.ts';
import { createPairingNode, isAnswering, pairingProtocol } from './pairing-node.ts';

export interface InviterOptions extends AdmissionContext {
  /** Default: all addresses. */
  readonly listenHost?: string;
  readonly cable?: SimulatedCable;
}

export interface InvitationSettings {
  readonly role: Role;
  readonly ttlMs: number;
  readonly autoApprove?: boolean;
  /** How many machines may join with the invitation. Default: one. */
  readonly machines?: number;
}

export interface IssuedInvitation {
  readonly id: string;
  readonly link: string;
  readonly invitation: Invitation;
  readonly machines: number;
  /** How many machines have been admitted or denied. */
  readonly used: number;
}

export interface Inviter {
  /** Opens one invitation. Fails with `not-authorised`, `limit-reached` or `internal`. */
  open(settings: InvitationSettings): Promise<Result<IssuedInvitation>>;
  /** The unexpired invitations, including used ones, oldest first. */
  list(): readonly IssuedInvitation[];
  /** Revokes an invitation, also for joiners that are awaiting approval. Returns false if there is no such invitation. */
  withdraw(id: string): boolean;
  close(): Promise<void>;
}

const invitationsOpenMax = 8;
/** Includes finished invitations that still listen in order to refuse joiners. */
const invitationsRetainedMax = 16;
/** Concurrent pairings allowed beyond the number of machines that an invitation is for. */
const extraPairingsMax = 3;
/** How long an expired or withdrawn invitation keeps listening, so that joiners get a reason rather than no answer. */
const lingerMs = 60_000;

export const createInviter = (options: InviterOptions): Inviter => new Libp2pInviter(options);

class Libp2pInviter implements Inviter {
  readonly #options: InviterOptions;
  readonly #sessions = new Set<InvitationSession>();

  constructor(options: InviterOptions) {
    this.#options = options;
  }

  async open(settings: InvitationSettings): Promise<Result<IssuedInvitation>> {
    const { identity, membership } = this.#options;
    if (membership.member(identity.id)?.role !== 'admin') {
      return fail('not-authorised', msg('join.mayNotInvite'), msg('join.askAdminToInvite'));
    }
    const over = [...this.#sessions].filter((session) => session.isOver);
    if (this.#sessions.size - over.length >= invitationsOpenMax) {
      return fail(
        'limit-reached',
        msg('join.tooManyInvitations', { max: String(invitationsOpenMax) }),
        msg('join.revokeAnInvitation'),
      );
    }
    // Free a port that firewall rules cover, by closing a finished invitation that only listens to refuse joiners.
    const ports = withFallback(this.#options.listenHost, defaultPorts.invitation).filter((port) => port !== 0);
    const onFixedPort = [...this.#sessions].filter(({ port }) => ports.includes(port));
    const evicted =
      onFixedPort.length === ports.length ? onFixedPort.find(({ isOver, isBusy }) => isOver && !isBusy) : undefined;
    const closing = (evicted ?? (this.#sessions.size >= invitationsRetainedMax ? over[0] : undefined))?.close();
    const session = new InvitationSession(this.#options, () => this.#sessions.delete(session));
    this.#sessions.add(session);
    await closing;
    const opened = await session.open(settings);
    if (!opened.ok) this.#sessions.delete(session);
    return opened;
  }

  list(): readonly IssuedInvitation[] {
    return [...this.#sessions].flatMap((session) => session.issued ?? []);
  }

  withdraw(id: string): boolean {
    const session = [...this.#sessions].find(({ issued }) => issued?.id === id);
    session?.withdraw();
    return session !== undefined;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#sessions].map((session) => session.close()));
  }
}

/** One invitation with its own listening node. */
class InvitationSession {
  readonly #options: InviterOptions;
  readonly #onClosed: () => void;
  readonly #id = randomBytes(4).toString('hex');
  readonly #ended = new AbortController();
  #node: Libp2p | null = null;
  #invitation: OpenInvitation | null = null;
  #autoApprove = false;
  #activePairings = 0;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: InviterOptions, onClosed: () => void) {
    this.#options = options;
    this.#onClosed = onClosed;
  }

  get isOver(): boolean {
    return this.#invitation?.isOver(this.#now()) === true;
  }

  get isBusy(): boolean {
    return this.#activePairings > 0;
  }

  get port(): number {
    return parseMultiaddr(this.#invitation?.invitation.addresses[0] ?? '')?.port ?? 0;
  }

  /** Null if the invitation has expired or was withdrawn. */
  get issued(): IssuedInvitation | null {
    const open = this.#invitation;
    if (open === null || this.#now() >= open.invitation.expiresAt) return null;
    const { invitation, machines, used } = open;
    if (this.isOver && used < machines) return null;
    return { id: this.#id, link: formatInvitation(invitation), invitation, machines, used };
  }

  async open(settings: InvitationSettings): Promise<Result<IssuedInvitation>> {
    const { identity, membership, listenHost, cable } = this.#options;
    const { machines = 1 } = settings;
    this.#autoApprove = settings.autoApprove ?? false;
    const ports = withFallback(listenHost, defaultPorts.invitation);
    const started = await startOnFirstFree(listenHost, ports, async (listen) => {
      const node = await createPairingNode(identity, { listen, machines, cable });
      this.#node = node;
      await node.handle(
        pairingProtocol,
        (stream, connection) => this.#handleJoiner(nodeId(connection.remotePeer.toString()), stream),
        { maxInboundStreams: 2 },
      );
      return node;
    });
    if (!started.ok) return started;
    const addresses = invitationAddresses(started.value);
    const invitation: Invitation = {
      swarm: membership.swarm,
      inviter: identity.id,
      addresses,
      secret: randomBytes(16).toString('hex'),
      role: settings.role,
      expiresAt: wallTime(this.#now() + settings.ttlMs),
    };
    this.#invitation = new OpenInvitation(invitation, machines);
    this.#closeLater(settings.ttlMs + lingerMs);
    return ok({ id: this.#id, link: formatInvitation(invitation), invitation, machines, used: 0 });
  }

  withdraw(): void {
    this.#invitation?.withdraw();
    this.#ended.abort();
    this.#closeLater(lingerMs);
  }

  async close(): Promise<void> {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#ended.abort();
    this.#onClosed();
    const node = this.#node;
    this.#node = null;
    await node?.stop();
  }

  #closeLater(ms: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.close(), ms);
    this.#timer.unref();
  }

  async #handleJoiner(joiner: NodeId, stream: Stream): Promise<void> {
    const channel = new PairingChannel(joiner, stream);
    if (this.#invitation === null || this.#activePairings >= this.#invitation.machines + extraPairingsMax) {
      channel.close('busy');
      return;
    }
    this.#activePairings += 1;
    try {
      const outcome = await admitJoiner(channel, this.#options, {
        invitation: this.#invitation,
        autoApprove: this.#autoApprove,
        bothAgree: false,
        ended: this.#ended.signal,
        isAnswering: () => isAnswering(this.#node, joiner),
      });
      if (!outcome.ok) await channel.send({ type: 'refused', failure: outcome.failure });
      await channel.finish();
    } catch (cause) {
      this.#options.logger.debug('pairing ended early', { joiner, cause: String(cause) });
      channel.close('pairing ended');
    } finally {
      this.#activePairings -= 1;
    }
  }

  #now(): WallTime {
    return this.#options.now?.() ?? wallTime(Date.now());
  }
}

/** Each IPv6 address adds 28 characters to a link, so a link-local one is left out if its interface has a better one. */
function invitationAddresses(node: Libp2p): readonly string[] {
  const best = usableLinks().map(({ address }) => address);
  const isUseful = (host = ''): boolean => !isLinkLocal6(host) || best.includes(host);
  return outwardAddresses(node)
    .filter((address, index) => index === 0 || isUseful(parseMultiaddr(address)?.host))
    .slice(0, invitationAddressesMax);
}
