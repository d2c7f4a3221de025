import { randomBytes } from 'node:crypto';
import type { Libp2p, Stream } from '@libp2p/interface';
import { defaultPorts } from '../../../shared/domain/address.ts';
import { fail, FailureError, ok } from '../../../shared/domain/failure.ts';
import type { Failure, Result } from '../../../shared/domain/failure.ts';
import { nodeId, swarmId, wallTime } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role, PairingAnswer } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { OpenInvitation } from '../../swarm/open-invitation.ts';
import { noSecret, pairingHelloBytesMax } from '../../swarm/pairing-protocol.ts';
import { isDisplayName } from '../../swarm/signed-records.ts';
import { parseDnsaddrRecords, formatDnsaddrRecords } from './address-book.ts';
import type { Identity } from './identity.ts';
import { formatMultiaddr, parseHostAndPort, parseMultiaddr } from './endpoint.ts';
import { outwardAddresses, startOnFirstFree } from './listening.ts';
import { localNetworkHint } from './local-network-hint.ts';
import { requestAdmission } from './join.ts';
import { watchInterfaces } from './interface-watch.ts';
import type { JoinedSwarm } from './join.ts';
import { admitJoiner } from './pairing-admission.ts';
import type { JoinRequest } from './pairing-admission.ts';
import { nearbyService } from './mdns-services.ts';
import { MdnsDiscovery } from './mdns.ts';
import { isInOwnSubnet } from './own-subnets.ts';
import type { SimulatedCable } from './simulated-cable.ts';
import { PairingChannel } from './pairing-channel.ts';
import { createPairingNode, isAnswering, isUnknownProtocol, pairingHandshakeMs } from './pairing-node.ts';
import { dialInParallel } from './parallel-dial.ts';

/** A machine in the local network that could join a swarm, or admit this machine to its own. */
export interface NearbyMachine {
  readonly id: NodeId;
  readonly name: string;
  readonly os: string;
  /** The name of the swarm that it admits machines to; null if it belongs to none. */
  readonly swarm: string | null;
  /** Set if it is the only member of that swarm. */
  readonly alone?: true | undefined;
}

/** A request for the local user to approve pairing with a nearby machine. */
export interface MeetingRequest extends JoinRequest {
  /** The swarm that this machine would join. If absent, the other machine is asking to join this one's. */
  readonly swarm?: string;
}

export interface NearbyOptions {
  readonly identity: Identity;
  readonly name: string;
  readonly os: string;
  /** Default: all addresses. */
  readonly listenHost?: string;
  readonly cable?: SimulatedCable;
  /** This machine's swarm; null if it belongs to none. */
  readonly membership: () => MembershipSet | null;
  readonly memberAddresses: () => readonly string[];
  readonly confirm: (request: MeetingRequest, signal: AbortSignal) => Promise<PairingAnswer>;
  /** Completes the join after this machine has been admitted. */
  readonly enter: (joined: JoinedSwarm) => Promise<Result<null>>;
  readonly changed: () => void;
  readonly logger: Logger;
}

interface DiscoveredMachine extends NearbyMachine {
  readonly addresses: readonly string[];
  readonly heardAt: number;
}

type Confirm = (request: Omit<MeetingRequest, 'outcome'>, signal: AbortSignal) => Promise<PairingAnswer>;

/** A pairing in progress. Resolves to the id of the request shown to the user. */
type Pairing = Promise<Result<string>>;

const protocol = '/skein/meet/1';
/** The same messages, opened by an inviter. It tells a machine that is alone in its swarm to take the joiner's part. */
const inviteProtocol = '/skein/meet-invite/1';
const role: Role = 'worker';
const seenMax = 100;
/** A machine is forgotten after three rounds of mDNS queries without an answer. */
const forgetMs = 35_000;
/**
 * Bounds the wait when the user enters the address of a machine and neither has a swarm, so that each waits for the
 * other's offer.
 */
const offerTimeoutMs = 5_000;
/** How long the two users have to compare the verification words. */
const pairingMs = 600_000;
const pairingsMax = 8;
/** The rate limit on inbound pairings, so that a man in the middle cannot retry until the verification words match. */
const inboundPairingsPerHour = 60;
/** A connection with no pairing in progress is closed after this time. */
const idleMs = 10_000;

/**
 * Pairing without a link. Machines without a swarm and swarm admins discover each other, and either side may start.
 * A machine that is alone in its swarm can be either side. There is no shared secret: the verification words bind both keys, and the users of both machines must confirm that
 * they match. Only machines in this one's subnets are answered.
 */
export class NearbyPairing {
  readonly #options: NearbyOptions;
  readonly #seen = new Map<NodeId, DiscoveredMachine>();
  readonly #pairings = new Map<NodeId, Pairing>();
  /** This machine's side in each pairing in progress. */
  readonly #channels = new Map<PairingChannel, 'joiner' | 'inviter'>();
  readonly #ended = new AbortController();
  #inboundTimes: number[] = [];
  #announcedState: string;
  #node: Libp2p | null = null;
  #discovery: MdnsDiscovery | null = null;
  #stopPolling: (() => void) | null = null;

  constructor(options: NearbyOptions) {
    this.#options = options;
    this.#announcedState = options.name;
  }

  /** Falls back to any free port, since mDNS announces whichever port is used. */
  async start(port: number = defaultPorts.meeting): Promise<Result<null>> {
    const { identity, listenHost, cable } = this.#options;
    const started = await startOnFirstFree(listenHost, [port, 0], async (listen) => {
      const node = await createPairingNode(identity, { listen, machines: pairingsMax, accepts: isInOwnSubnet, cable });
      await node.handle([protocol, inviteProtocol], (stream, connection) =>
        this.#handleInbound(nodeId(connection.remotePeer.toString()), stream),
      );
      return node;
    });
    if (!started.ok) return started;
    this.#node = started.value;
    this.#stopPolling = watchInterfaces(() => this.#poll());
    return ok(null);
  }

  /** Starts announcing this machine and discovering others by mDNS. */
  discover(): void {
    this.#discovery = new MdnsDiscovery({
      service: nearbyService,
      accepts: isInOwnSubnet,
      texts: () => this.texts(),
      onTexts: (texts) => this.receiveTexts(texts),
      // Members of a large swarm can query rarely, because machines without a swarm announce themselves.
      known: () => this.#options.membership()?.members().length ?? 0,
      isCut: () => this.#options.cable?.isOut === true,
      logger: this.#options.logger,
    });
    this.#discovery.start();
  }

  async stop(): Promise<void> {
    this.#ended.abort();
    this.#stopPolling?.();
    await this.#discovery?.stop();
    await this.#node?.stop();
  }

  /** The machines that could join this machine's swarm or admit it to theirs, sorted by name. */
  list(): readonly NearbyMachine[] {
    const membership = this.#options.membership();
    if (membership !== null && !this.#canAdmit(membership)) return [];
    return [...this.#seen.values()]
      .filter(({ id, swarm, alone }) => (this.#mayJoin || swarm === null || alone) && !membership?.isMember(id))
      .map(({ id, name, os, swarm, alone }) => ({ id, name, os, swarm, alone }))
      .sort((left, right) => left.name.localeCompare(right.name));
  }

  /**
   * Starts pairing with a discovered machine. Returns the id of the request now shown to the user. A member invites the
   * other machine, unless `join` is set or that one cannot leave its swarm.
   */
  async meet(id: NodeId, join = false): Promise<Result<string>> {
    const begun = this.#pairings.get(id);
    if (begun !== undefined) return begun;
    const seen = this.#seen.get(id);
    if (seen === undefined || this.#node === null)
      return fail('not-found', msg('join.noLongerVisible'), msg('join.checkSkeinRuns'));
    const node = this.#node;
    const joins = join || this.#options.membership() === null || (seen.swarm !== null && !seen.alone);
    const open = async (): Promise<PairingChannel> => {
      const signal = AbortSignal.timeout(pairingHandshakeMs);
      const connection = await dialInParallel(node, id, seen.addresses, { signal });
      return new PairingChannel(id, await connection.newStream(protocolOf(joins), { signal }));
    };
    const answer = await this.#pair(id, open, seen.name, joins);
    // If both sides started at the same moment, the other side's pairing continues.
    return answer.ok ? answer : (this.#pairings.get(id) ?? answer);
  }

  /** Like `meet`, for an address or host name entered by the user. */
  async meetAt(text: string, join = false): Promise<Result<string>> {
    const parsed = parseHostAndPort(text);
    if (!parsed.ok) return parsed;
    if (this.#node === null) return discoveryDisabled;
    const { host } = parsed.value;
    const port = parsed.value.port ?? defaultPorts.meeting;
    const signal = AbortSignal.timeout(pairingHandshakeMs);
    try {
      const connection = await dialInParallel(this.#node, null, [formatMultiaddr({ host, port })], { signal });
      const id = nodeId(connection.remotePeer.toString());
      const joins = join || this.#options.membership() === null;
      const open = async (): Promise<PairingChannel> =>
        new PairingChannel(id, await connection.newStream(protocolOf(joins), { signal }));
      return await (this.#pairings.get(id) ?? this.#pair(id, open, host, joins));
    } catch (cause) {
      this.#options.logger.debug('no member answered at the given address', { host, cause: String(cause) });
      return fail(
        'peer-unreachable',
        msg('join.nobodyAnswers', { host }),
        msg('join.startSkeinAndOpenPort', { port, localNetworkHint }),
      );
    }
  }

  async #handleInbound(id: NodeId, stream: Stream): Promise<void> {
    const channel = new PairingChannel(id, stream);
    const now = performance.now();
    this.#inboundTimes = this.#inboundTimes.filter((at) => at > now - 3_600_000);
    const begun = this.#pairings.has(id) && this.#options.identity.id < id;
    if (begun || this.#pairings.size >= pairingsMax || this.#inboundTimes.length >= inboundPairingsPerHour)
      return channel.close('busy');
    this.#inboundTimes.push(now);
    const name = this.#seen.get(id)?.name ?? msg('join.otherMachine');
    await this.#pair(id, async () => channel, name, stream.protocol === inviteProtocol && this.#mayJoin);
  }

  /** Runs a pairing to its end, but resolves as soon as there is a request to show to the user. */
  #pair(id: NodeId, open: () => Promise<PairingChannel>, name: Text, joins: boolean): Pairing {
    if (joins && !this.#mayJoin) return Promise.resolve(hasCompany);
    const shown = Promise.withResolvers<Result<string>>();
    const outcome = Promise.withResolvers<Result<null>>();
    const confirm: Confirm = (request, signal) => {
      const approval = this.#options.confirm({ ...request, outcome: outcome.promise }, signal);
      shown.resolve(ok(request.id));
      return approval;
    };
    const pairing = shown.promise;
    this.#pairings.set(id, pairing);
    const run = async (): Promise<Result<null>> => {
      const channel = await open();
      const membership = this.#options.membership();
      this.#channels.set(channel, joins || membership === null ? 'joiner' : 'inviter');
      const result = await (
        joins || membership === null
          ? this.#runAsJoiner(channel, confirm)
          : this.#runAsInviter(channel, membership, confirm)
      ).finally(() => this.#channels.delete(channel));
      if (!result.ok) await channel.send({ type: 'refused', failure: result.failure }).catch(() => undefined);
      await channel.finish().catch(() => undefined);
      return result;
    };
    void run()
      .catch((cause: unknown) => {
        this.#options.logger.debug('an exchange with a nearby machine ended early', { peer: id, cause: String(cause) });
        if (cause instanceof FailureError) return { ok: false as const, failure: cause.failure };
        if (!joins && isUnknownProtocol(cause))
          return fail('unsupported-version', msg('join.peerTooOld', { name }), msg('join.updateAndInviteAgain'));
        return fail('peer-unreachable', msg('join.peerDisconnected', { name }), msg('join.checkSkeinRuns'));
      })
      .then((result) => {
        if (this.#pairings.get(id) === pairing) this.#pairings.delete(id);
        outcome.resolve(result);
        shown.resolve(result.ok ? fail('already-exists', msg('join.alreadyMember', { name })) : result);
      });
    return pairing;
  }

  async #runAsInviter(channel: PairingChannel, membership: MembershipSet, confirm: Confirm): Promise<Result<null>> {
    const { identity, name, os, memberAddresses, logger } = this.#options;
    if (!this.#canAdmit(membership)) return notAnAdmin;
    const { swarm, genesis } = membership;
    await channel.send({ type: 'offer', swarm, swarmName: genesis.name, role, name, os });
    const expiresAt = wallTime(Date.now() + pairingMs);
    const fields = { swarm, inviter: identity.id, addresses: [], secret: noSecret };
    const invitation = new OpenInvitation({ ...fields, role, expiresAt }, 1);
    const approve = async (request: JoinRequest, signal: AbortSignal): Promise<PairingAnswer> => {
      const answer = await confirm(request, signal);
      if (!answer || this.#options.membership() !== membership) return false;
      this.#endConflicting(channel);
      return answer;
    };
    return admitJoiner(
      channel,
      { identity, membership, memberAddresses, confirm: approve, logger },
      {
        invitation,
        autoApprove: false,
        bothAgree: true,
        ended: this.#ended.signal,
        isAnswering: () => isAnswering(this.#node, channel.peer),
      },
    );
  }

  async #runAsJoiner(channel: PairingChannel, confirm: Confirm): Promise<Result<null>> {
    const { identity, name, os, enter } = this.#options;
    const offer = await channel.receive({ bytesMax: pairingHelloBytesMax, timeoutMs: offerTimeoutMs });
    if (offer.type === 'refused') return channel.failureFor(offer);
    if (offer.type !== 'offer') return withoutSwarm;
    const { peer } = channel;
    const about = {
      id: randomBytes(4).toString('hex'),
      member: peer,
      name: offer.name,
      os: offer.os,
      role: offer.role,
    };
    const joined = await requestAdmission(
      channel,
      { swarm: swarmId(offer.swarm), inviter: peer, secret: noSecret },
      {
        identity,
        name,
        os,
        agree: async (shown, left) => {
          const request = { ...about, ...shown, swarm: offer.swarmName, at: wallTime(Date.now()) };
          const signal = AbortSignal.any([left, AbortSignal.timeout(pairingMs)]);
          const agrees = Boolean(await confirm(request, signal)) && this.#mayJoin;
          if (agrees) this.#endConflicting(channel);
          return agrees;
        },
        enter: async (granted) => {
          if (!this.#mayJoin) return hasCompany;
          this.#endConflicting(channel);
          return enter(granted);
        },
      },
    );
    if (joined.ok) return ok(null);
    return this.#mayJoin ? joined : hasCompany;
  }

  /**
   * The user's latest yes counts, so that this machine neither joins two swarms nor admits a machine to one that it
   * then leaves.
   */
  #endConflicting(chosen: PairingChannel): void {
    for (const [other, side] of this.#channels)
      if (other !== chosen && [side, this.#channels.get(chosen)].includes('joiner'))
        other.close('paired with another machine');
  }

  /** Whether this machine has no swarm, or one without other members. */
  get #mayJoin(): boolean {
    return (this.#options.membership()?.members().length ?? 0) <= 1;
  }

  #canAdmit(membership: MembershipSet): boolean {
    return membership.member(this.#options.identity.id)?.role === 'admin';
  }

  /** This machine's mDNS TXT records; none if it is not available for pairing. */
  texts(): readonly string[] {
    const { identity, name, os, membership } = this.#options;
    const own = membership();
    if (this.#node === null || (own !== null && !this.#canAdmit(own))) return [];
    const addresses = outwardAddresses(this.#node).map((address) => `${address}/p2p/${identity.id}`);
    const swarm = own === null ? [] : [`swarm=${own.genesis.name}`, ...(this.#mayJoin ? ['alone=1'] : [])];
    return [`name=${name}`, `os=${os}`, ...swarm, ...formatDnsaddrRecords(addresses)];
  }

  /** Records a discovered machine from its TXT records. */
  receiveTexts(texts: readonly string[]): void {
    const told = (what: string): string | null =>
      texts.find((text) => text.startsWith(what))?.slice(what.length) ?? null;
    const found = parseDnsaddrRecords(texts);
    const id = found[0]?.id;
    const name = told('name=');
    const os = told('os=') ?? '';
    const swarm = told('swarm=');
    if (
      id === undefined ||
      id === this.#options.identity.id ||
      !isDisplayName(name) ||
      (swarm !== null && !isDisplayName(swarm))
    )
      return;
    if (!this.#seen.has(id) && this.#seen.size >= seenMax) return;
    const addresses = found
      .filter((one) => one.id === id && isInOwnSubnet(parseMultiaddr(one.address)?.host ?? ''))
      .map(({ address }) => address);
    // A router may forward mDNS from another subnet, whose machines would refuse this one.
    if (addresses.length === 0) return;
    const before = this.#seen.get(id);
    const alone = told('alone=') === '1' || undefined;
    this.#seen.set(id, { id, name, os: os.slice(0, 60), swarm, alone, addresses, heardAt: performance.now() });
    if (before?.name !== name || before.swarm !== swarm || before.alone !== alone) this.#options.changed();
  }

  #poll(): void {
    const now = performance.now();
    // Announce changes of name, swarm, role or company. `MdnsDiscovery` announces new addresses itself.
    const own = this.#options.membership();
    const told =
      own === null ? this.#options.name : `${own.swarm} ${String(this.#canAdmit(own))} ${String(this.#mayJoin)}`;
    if (told !== this.#announcedState) this.#discovery?.announce();
    this.#announcedState = told;
    for (const { id, heardAt } of this.#seen.values()) {
      if (now - heardAt < forgetMs) continue;
      this.#seen.delete(id);
      this.#options.changed();
    }
    for (const connection of this.#node?.getConnections() ?? []) {
      const isPairing = this.#pairings.has(nodeId(connection.remotePeer.toString()));
      if (!isPairing && Date.now() - connection.timeline.open > idleMs) void connection.close();
    }
  }
}

const protocolOf = (joins: boolean): string => (joins ? protocol : inviteProtocol);

const hasCompany = fail('already-exists', msg('join.hasCompany'), msg('swarm.leaveFirst'));

const discoveryDisabled: { readonly ok: false; readonly failure: Failure } = fail(
  'precondition-failed',
  msg('join.discoveryOff'),
  msg('join.enableDiscoveryOrInvite'),
);

const notAnAdmin: { readonly ok: false; readonly failure: Failure } = fail(
  'not-authorised',
  msg('join.mayNotInvite'),
  msg('join.askAdminToInvite'),
);

const withoutSwarm: { readonly ok: false; readonly failure: Failure } = fail(
  'precondition-failed',
  msg('join.neitherHasSwarm'),
  msg('join.createSwarmFirst'),
);
