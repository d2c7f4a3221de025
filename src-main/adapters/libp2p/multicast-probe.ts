import { randomBytes } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import type { NodeId, SwarmId } from '../../../shared/domain/ids.ts';
import type { MulticastProbeResult } from '../../ports/network-probe.ts';
import { parseDnsaddrRecords } from './address-book.ts';
import { parseMultiaddr, withoutZone } from './endpoint.ts';
import { usableLinks } from './local-addresses.ts';
import { memberService, nearbyService } from './mdns-services.ts';
import { openResponder } from './mdns.ts';

const queryEveryMs = 700;
/** Devices answer within half a second unless they are asleep. */
const listenMs = 2_500;
const othersMax = 1_000;
/** The service enumeration name, which any device that offers a service answers (RFC 6763, section 9). */
const everyService = '_services._dns-sd._udp.local';

/**
 * Tests multicast by sending mDNS queries and counting the hosts that answer. `self` is this machine's id; `swarm` adds
 * that swarm's service names to the queries.
 */
export async function probeMulticast(self: NodeId, swarm: SwarmId | null): Promise<MulticastProbeResult> {
  const own = new Set(
    Object.values(networkInterfaces()).flatMap((addresses) => addresses?.map(({ address }) => address) ?? []),
  );
  const probeName = `skein-${randomBytes(8).toString('hex')}.local`;
  const names = [everyService, probeName, nearbyService.name, ...(swarm === null ? [] : [memberService(swarm).name])];
  const questions = names.map((name) => ({ name, type: 'PTR' }) as const);
  const others = new Set<string>();
  let receivesOwnQuery = false;
  let copyAt: string | null = null;
  const responders = usableLinks().map(openResponder);
  for (const responder of responders) {
    // Socket errors are ignored, because they show up as missing answers.
    responder.on('warning', () => undefined);
    responder.on('error', () => undefined);
    responder.on('query', (query) => {
      if (query.questions?.some(({ name }) => name === probeName) === true) receivesOwnQuery = true;
    });
    responder.on('response', ({ answers, additionals }, { address }) => {
      if (own.has(withoutZone(address))) return;
      if (others.size < othersMax) others.add(address);
      const texts = [...(answers ?? []), ...(additionals ?? [])].flatMap(({ type, ...answer }) =>
        type === 'TXT' && 'data' in answer ? [answer.data].flat().map(String) : [],
      );
      const same = parseDnsaddrRecords(texts).find(({ id }) => id === self);
      if (same !== undefined) copyAt = parseMultiaddr(same.address)?.host ?? address;
    });
  }
  const sendQueries = (): void => {
    for (const responder of responders) responder.query({ questions });
  };
  sendQueries();
  const timer = setInterval(sendQueries, queryEveryMs);
  await new Promise((resolve) => setTimeout(resolve, listenMs));
  clearInterval(timer);
  await Promise.all(responders.map((responder) => new Promise<void>((resolve) => responder.destroy(() => resolve()))));
  return { receivesOwnQuery, others: others.size, copyAt };
}
