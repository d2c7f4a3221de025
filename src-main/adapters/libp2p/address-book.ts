import { multiaddr } from '@multiformats/multiaddr';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { records } from '../../formats/records.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord } from '../../store/record.ts';
import { isNodeId } from '../../swarm/signature.ts';
import { addressCharsMax, addressesPerPeerMax } from './limits.ts';

const peersMax = 1_000;
const pinnedPerPeerMax = 4;
/**
 * How many addresses to take from a list that another member passes on. The rest are old and would evict better
 * addresses.
 */
const secondHandMax = 8;

export interface PeerAddress {
  readonly id: NodeId;
  /** A multiaddr without the trailing peer id. */
  readonly address: string;
}

/**
 * The members' last known addresses, as hints for the dialler. The last address that worked comes first, and every list
 * is bounded.
 */
export class AddressBook {
  readonly #addresses = new Map<NodeId, readonly string[]>();
  /** Addresses entered by the user, which discovered addresses never evict. */
  readonly #pinned = new Map<NodeId, readonly string[]>();
  /** The listening port of the last run, reused so that the addresses other members remember stay valid. */
  listenPort: number | null = null;
  /** Counts the changes that are worth saving. Periodic announcements that only reorder the alternatives are not. */
  changes = 0;
  #onNew: (id: NodeId) => void = () => undefined;

  of(id: NodeId): readonly string[] {
    return [...new Set([...(this.#addresses.get(id) ?? []), ...(this.#pinned.get(id) ?? [])])];
  }

  all(): readonly string[] {
    return [...this.#addresses.values()].flat();
  }

  /** Sets the handler that is called when a peer gains a new address. */
  onNew(handler: (id: NodeId) => void): void {
    this.#onNew = handler;
  }

  /**
   * Inserts current addresses after the last one that worked, evicting the oldest. Ignores addresses that cannot be
   * dialled.
   */
  add(id: NodeId, texts: readonly string[]): void {
    const known = this.#addresses.get(id) ?? [];
    const addresses = texts.flatMap((text) => (known.includes(text) ? text : (dialableAddress(text) ?? [])));
    this.#store(this.#addresses, id, [...known.slice(0, 1), ...addresses, ...known], addressesPerPeerMax);
    if (addresses.some((address) => !known.includes(address))) this.#onNew(id);
  }

  /** Adds the unknown addresses reported by a third member, without reordering the known ones. */
  addSecondHand(id: NodeId, texts: readonly string[]): void {
    const known = this.of(id);
    const unknown = texts.slice(0, secondHandMax).filter((text) => !known.includes(text));
    this.add(id, unknown);
  }

  /** Moves an address to the front after a successful dial. */
  confirm(id: NodeId, text: string): void {
    this.#prepend(this.#addresses, id, text, addressesPerPeerMax);
  }

  pin(id: NodeId, text: string): void {
    this.#prepend(this.#pinned, id, text, pinnedPerPeerMax);
  }

  /** The addresses as plain data, to be stored or sent to other members. */
  toJson(isWanted: (id: NodeId) => boolean): Readonly<Record<string, readonly string[]>> {
    return Object.fromEntries([...this.#addresses].filter(([id]) => isWanted(id)));
  }

  pinnedToJson(): Readonly<Record<string, readonly string[]>> {
    return Object.fromEntries(this.#pinned);
  }

  #prepend(lists: Map<NodeId, readonly string[]>, id: NodeId, text: string, max: number): void {
    const address = dialableAddress(text);
    if (address !== null) this.#store(lists, id, [address, ...(lists.get(id) ?? [])], max);
  }

  #store(lists: Map<NodeId, readonly string[]>, id: NodeId, addresses: readonly string[], max: number): void {
    const next = [...new Set(addresses)].slice(0, max);
    if (next.length === 0 || (!lists.has(id) && lists.size >= peersMax)) return;
    const known = lists.get(id) ?? [];
    lists.set(id, next);
    if (next[0] !== known[0] || next.some((address) => !known.includes(address))) this.changes += 1;
  }
}

/** Bounds the result of `toJson` from another machine or a file, and skips invalid members. */
export const boundedAddressLists = (
  lists: ReturnType<AddressBook['toJson']>,
): readonly (readonly [NodeId, readonly string[]])[] =>
  Object.entries(lists)
    .slice(0, peersMax)
    .flatMap(([id, list]) => (isNodeId(id) ? [[id, list.slice(0, addressesPerPeerMax)] as const] : []));

export async function openAddressBook(home: string): Promise<AddressBook> {
  const addressBook = new AddressBook();
  const { peers = {}, pinned = {}, listenPort = null } = (await new StoredRecord(records.addresses, home).read()) ?? {};
  for (const [id, list] of boundedAddressLists(peers)) addressBook.add(id, list);
  for (const [id, list] of boundedAddressLists(pinned)) for (const text of list.toReversed()) addressBook.pin(id, text);
  addressBook.listenPort = listenPort;
  return addressBook;
}

export const saveAddressBook = (home: string, addressBook: AddressBook, logger: Logger): Promise<void> =>
  new StoredRecord(records.addresses, home, { logger }).write({
    version: 1,
    listenPort: addressBook.listenPort,
    peers: addressBook.toJson(() => true),
    pinned: addressBook.pinnedToJson(),
  });

/** Adds addresses to the stored address book while the network is not running, such as after pairing. */
export async function rememberAddresses(home: string, addresses: readonly string[], logger: Logger): Promise<void> {
  const addressBook = await openAddressBook(home);
  for (const text of addresses) {
    const parsed = parsePeerAddress(text);
    if (parsed !== null) addressBook.add(parsed.id, [parsed.address]);
  }
  await saveAddressBook(home, addressBook, logger);
}

/** Splits `/ip4/…/tcp/…/p2p/ID`; null for anything else. */
export function parsePeerAddress(text: string): PeerAddress | null {
  const match = /^(.*)\/p2p\/([1-9A-HJ-NP-Za-km-z]{1,64})$/.exec(text.slice(0, addressCharsMax));
  const address = dialableAddress(match?.[1] ?? '');
  const id = match?.[2];
  return address !== null && isNodeId(id) ? { id: nodeId(id), address } : null;
}

const addressPrefix = 'dnsaddr=';

export const isDnsaddrRecord = (text: string): boolean => text.startsWith(addressPrefix);

/** Formats addresses that end in a peer id as TXT records, following the libp2p mDNS specification. */
export const formatDnsaddrRecords = (addresses: readonly string[]): readonly string[] =>
  addresses.map((address) => `${addressPrefix}${address}`);

/** Extracts the peer addresses from a machine's TXT records. */
export const parseDnsaddrRecords = (texts: readonly string[]): readonly PeerAddress[] =>
  texts.flatMap((text) => (isDnsaddrRecord(text) ? (parsePeerAddress(text.slice(addressPrefix.length)) ?? []) : []));

/**
 * Normalises a TCP multiaddr by removing the peer id and the IPv6 zone, which is only meaningful on one machine.
 * Returns null if it cannot be dialled.
 */
function dialableAddress(text: string): string | null {
  if (text.length > addressCharsMax) return null;
  const plain = /^(?:\/ip6zone\/[^/]+)?(\/(?:ip[46]|dns[46]?)\/[^/%]+\/tcp\/\d+)(?:\/p2p\/[^/]+)?$/.exec(text)?.[1];
  if (plain === undefined) return null;
  try {
    return multiaddr(plain).toString();
  } catch {
    return null;
  }
}
