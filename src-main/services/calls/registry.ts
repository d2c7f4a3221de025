import * as z from 'zod/mini';
import { kvKey, ownerOf, type KvKey, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import { prefixRange } from '../../core/kv/sorted-keys.ts';
import type { KvEntry } from '../../core/kv/records.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import { orElse, validElements, flag } from '../../formats/fields.ts';

/** How a service is used: with HTTP calls, or over raw TCP connections. */
export type ServiceProtocol = 'http' | 'tcp';

/** What a machine publishes about a service instance. `speaks` is its protocol. */
export interface ServiceRegistration {
  readonly speaks: ServiceProtocol;
  readonly version: string;
  readonly tags: readonly string[];
  /** Whether a call that may already have started can be retried on another instance. */
  readonly isRepeatable: boolean;
  /** Whether each call runs a command. Unless this is false, it is assumed to. */
  readonly isCommand?: boolean | undefined;
  /** Instances of the same group are interchangeable; see `instance-groups.ts`. */
  readonly group?: string | undefined;
  /** The machines that may call the service; null for all except observers. */
  readonly callers?: readonly string[] | null | undefined;
}

/** One instance of a service: a process on one machine. */
export interface ServiceInstance extends ServiceRegistration {
  readonly id: string;
  readonly service: string;
  readonly node: NodeId;
  readonly number: number;
  readonly since: WallTime;
}

/** The prefix of the registry's keys. Each key expires with the session of the machine that wrote it. */
export const registryPrefix = 'skein/services/';

export const serviceInstanceKey = (service: string, node: NodeId, number: number): KvKey =>
  kvKey(`${registryPrefix}${service}/${node}/${number}`);

export function encodeRegistration(registration: ServiceRegistration): string {
  const { speaks, version, tags, isRepeatable, isCommand, group, callers } = registration;
  return JSON.stringify({ v: 1, speaks, version, tags, isRepeatable, isCommand, group, callers: callers ?? undefined });
}

/** All instances, or those of one service. Invalid entries under the prefix are skipped. */
export function listServiceInstances({ kv }: SwarmStateView, service?: string): readonly ServiceInstance[] {
  const prefix = service === undefined ? registryPrefix : `${registryPrefix}${service}/`;
  const range = prefixRange(prefix);
  return kv.list(range, kv.count(range)).flatMap((entry) => instanceOf(entry) ?? []);
}

/** Caches parsed entries, because parsing would take longer than the rest of a short call. */
const parsedEntries = new WeakMap<KvEntry, ServiceInstance | null>();

function instanceOf(entry: KvEntry): ServiceInstance | null {
  const known = parsedEntries.get(entry);
  if (known !== undefined) return known;
  const instance = readInstance(entry);
  parsedEntries.set(entry, instance);
  return instance;
}

/**
 * An entry is valid only if it is bound to a session of the machine in its key, so that no machine can register for
 * another.
 */
function readInstance(entry: KvEntry): ServiceInstance | null {
  const [service = '', owner, number] = entry.key.slice(registryPrefix.length).split('/');
  const registration = parseRegistration(entry.value);
  if (registration === null || entry.session === null || owner !== ownerOf(entry.session) || owner !== entry.by)
    return null;
  return { ...registration, id: entry.key, service, node: entry.by, number: Number(number), since: entry.at };
}

const registrationSchema = z.object({
  speaks: z.enum(['http', 'tcp']),
  version: orElse(z.string(), ''),
  tags: validElements(z.string()),
  isRepeatable: flag,
  isCommand: z.optional(z.boolean()),
  group: z.optional(z.string()),
  callers: z.optional(z.array(z.string())),
});

export const parseRegistration = (text: string): ServiceRegistration | null =>
  registrationSchema.safeParse(parseJson(text)).data ?? null;
