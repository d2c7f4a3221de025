import { createHash } from 'node:crypto';
import type { SwarmId } from '../../../shared/domain/ids.ts';

/** The DNS names under which a group of machines find each other. */
export interface MdnsService {
  /** The service type. Its name has at most 15 characters (RFC 6335, section 5.1) and is listed in electron-builder.yml. */
  readonly type: string;
  /** The name to query: the type itself, or a subtype of it (RFC 6763, section 7.1). */
  readonly name: string;
}

/** The service of machines that can join a swarm, or admit others to theirs. */
export const nearbyService: MdnsService = { type: '_skein-nearby._udp.local', name: '_skein-nearby._udp.local' };

/** The members of one swarm. The subtype is a hash, so that a listener learns neither the swarm's id nor its name. */
export function memberService(swarm: SwarmId): MdnsService {
  const hash = createHash('sha256').update(`mdns ${swarm}`).digest('hex').slice(0, 20);
  const type = '_skein._udp.local';
  return { type, name: `_${hash}._sub.${type}` };
}
