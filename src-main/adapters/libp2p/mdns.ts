import { createHash, randomBytes } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import multicastDns from 'multicast-dns';
import type { SwarmId } from '../../../shared/domain/ids.ts';
import type { Logger } from '../../ports/logger.ts';
import type { NetworkLink } from '../../ports/network-probe.ts';
import { watchInterfaces, type Interfaces } from './interface-watch.ts';

/** Of so many looks at the interfaces one asks who is there. */
const looksPerQuery = 5;
/** Everybody answers a question and hears all answers: so many looks lie between two for each machine that is known already. */
const looksPerKnown = 3;
const interfacesMax = 16;
const answersMax = 32;
const textBytesMax = 255;

/** What machines that can be joined, or let others in, have in common. */
export const nearbyService = 'nearby';

/** What the members of a swarm have in common: a hash, so that a listener learns neither its id nor its name. */
export const memberService = (swarm: SwarmId): string =>
  createHash('sha256').update(`mdns ${swarm}`).digest('hex').slice(0, 20);

export const serviceName = (service: string): string => `_skein-${service}._udp.local`;

export interface MdnsOptions {
  /** What they have in common: machines with the same one hear each other. */
  readonly service: string;
  /** What this machine tells whoever asks, at most 255 bytes each; with none it only listens. */
  readonly texts: () => readonly string[];
  /** What one machine has told, perhaps this one. */
  readonly onHeard: (texts: readonly string[]) => void;
  /** How many machines need not be found any more. */
  readonly known?: () => number;
  /** While it is, nothing is said or heard. */
  readonly isCut?: () => boolean;
  readonly logger: Logger;
}

/**
 * Finds machines in the local network, in the format of the libp2p mDNS specification. The library's own discovery
 * speaks on the system's default interface only, so there is one responder per usable interface here.
 * What it hears is a hint that anyone can forge; the handshake decides who it is.
 */
export class MdnsDiscovery {
  readonly #options: MdnsOptions;
  readonly #openResponder: typeof multicastDns;
  readonly #service: string;
  /** New on every start: it must not follow a machine from network to network. */
  readonly #label = randomBytes(16).toString('hex');
  readonly #responders = new Map<string, multicastDns.MulticastDNS>();
  /** Looks since anybody asked there: the answers were for all (RFC 6762, section 7.3). */
  readonly #unasked = new WeakMap<multicastDns.MulticastDNS, number>();
  #stopWatching: (() => void) | null = null;

  constructor(options: MdnsOptions, openResponder = multicastDns) {
    this.#openResponder = openResponder;
    this.#options = options;
    this.#service = serviceName(options.service);
  }

  start(): void {
    this.#look(networkInterfaces());
    this.#stopWatching = watchInterfaces((interfaces) => {
      this.#look(interfaces);
      this.#askWhereDue();
    });
  }

  async stop(): Promise<void> {
    this.#stopWatching?.();
    const responders = [...this.#responders.values()];
    this.#responders.clear();
    await Promise.all(
      responders.map(
        (responder) =>
          new Promise<void>((resolve) => {
            responder.destroy(resolve);
          }),
      ),
    );
  }

  /** Says again what this machine tells, because it has changed. */
  announce(): void {
    for (const responder of this.#responders.values()) this.#answer(responder);
  }

  /** Cables and radios come and go, and addresses change. */
  #look(interfaces: Interfaces): void {
    const usable = usableLinks(interfaces).map(({ address }) => address);
    for (const [address, responder] of this.#responders) {
      if (usable.includes(address)) continue;
      this.#responders.delete(address);
      responder.destroy();
    }
    for (const address of usable) if (!this.#responders.has(address)) this.#open(address);
  }

  get #isCut(): boolean {
    return this.#options.isCut?.() === true;
  }

  #askWhereDue(): void {
    const due = Math.max(looksPerQuery, looksPerKnown * (this.#options.known?.() ?? 0));
    for (const responder of this.#responders.values()) {
      const looks = (this.#unasked.get(responder) ?? 0) + 1;
      this.#unasked.set(responder, looks);
      if (looks >= due) this.#ask(responder);
    }
  }

  #ask(responder: multicastDns.MulticastDNS): void {
    this.#unasked.delete(responder);
    if (this.#isCut) return;
    responder.query({ questions: [{ name: this.#service, type: 'PTR' }] });
  }

  #open(address: string): void {
    const responder = this.#openResponder({ interface: address, bind: '0.0.0.0' });
    const complain = (cause: Error): void => {
      this.#options.logger.debug('local discovery is hindered', { interface: address, cause: cause.message });
    };
    responder.on('warning', complain);
    responder.on('error', complain);
    responder.on('query', ({ questions }) => {
      if (questions?.some(({ name }) => name === this.#service) !== true) return;
      this.#unasked.delete(responder);
      this.#answer(responder);
    });
    responder.on('response', ({ answers, additionals }) => {
      this.#hear([...(answers ?? []), ...(additionals ?? [])].slice(0, answersMax));
    });
    this.#responders.set(address, responder);
    this.#ask(responder);
    // Others need not wait until they ask again: this machine may have moved here from another network.
    this.#answer(responder);
  }

  #answer(responder: multicastDns.MulticastDNS): void {
    const instance = `${this.#label}.${this.#service}`;
    const texts = this.#options
      .texts()
      .filter((text) => Buffer.byteLength(text) <= textBytesMax)
      .slice(0, answersMax - 1);
    if (texts.length === 0 || this.#isCut) return;
    responder.respond([
      { name: this.#service, type: 'PTR', class: 'IN', ttl: 120, data: instance },
      ...texts.map((data) => ({ name: instance, type: 'TXT', class: 'IN', ttl: 120, data }) as const),
    ]);
  }

  #hear(answers: readonly { readonly name: string; readonly type: string; readonly data?: unknown }[]): void {
    if (this.#isCut || !answers.some(({ name, type }) => type === 'PTR' && name === this.#service)) return;
    const texts = answers.flatMap(({ type, data }) => (type === 'TXT' ? [data].flat() : []));
    this.#options.onHeard(texts.slice(0, answersMax).map((text) => String(text).slice(0, textBytesMax)));
  }
}

/** Each interface that leads out of this machine, with one of its addresses. */
export const usableLinks = (interfaces = networkInterfaces()): readonly NetworkLink[] =>
  Object.entries(interfaces)
    .flatMap(([name, addresses]) => {
      const found = addresses?.find(({ family, internal }) => family === 'IPv4' && !internal);
      return found === undefined ? [] : { name, address: found.address };
    })
    .slice(0, interfacesMax);
