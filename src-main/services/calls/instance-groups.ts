/**
 * Decides which instances of a service are interchangeable. A name alone does not say so: two people may each offer their
 * own database as `db`.
 */
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { ServiceInstance } from './registry.ts';

/** The instance that a call or a forwarded port has chosen, and whose group it stays with. */
export interface GroupPin {
  readonly group: string;
  readonly machine: string;
}

const serverPrefix = 'server:';
/** Stands for the instances that name no group. They are balanced with any group but that of a single server. */
const anyGroup = '';

/** The group of a server that has no replicas. */
export const serverGroup = (node: NodeId, address: number | string): string => `${serverPrefix}${node}:${address}`;

/** An instance has no group if its calls may be retried on any other, or if its node or library is too old to name one. */
const groupOf = ({ group, speaks, isRepeatable, node, number }: ServiceInstance): string =>
  group ?? (speaks === 'tcp' && !isRepeatable ? serverGroup(node, number) : anyGroup);

const matches = (one: string, other: string): boolean =>
  one === other || ([one, other].includes(anyGroup) && ![one, other].some((group) => group.startsWith(serverPrefix)));

export const pinOf = (instance: ServiceInstance): GroupPin => ({ group: groupOf(instance), machine: instance.node });

export function areInterchangeable(instances: readonly ServiceInstance[]): boolean {
  const groups = [...new Set(instances.map(groupOf))];
  return groups.every((one) => groups.every((other) => matches(one, other)));
}

/** The instances of the pinned group or, once that is gone, of the pinned machine, whose owner may have changed the command. */
export function pinnedTo<Instance extends ServiceInstance>(pin: GroupPin, instances: readonly Instance[]): Instance[] {
  const inGroup = instances.filter((instance) => matches(groupOf(instance), pin.group));
  return inGroup.length > 0 ? inGroup : instances.filter(({ node }) => node === pin.machine);
}

/** Leaves out the instances that refuse this caller, unless all do: their refusal then explains why the call fails. */
export function openTo<Instance extends ServiceInstance>(
  caller: NodeId,
  instances: readonly Instance[],
): readonly Instance[] {
  const open = instances.filter(({ node, callers }) => node === caller || (callers?.includes(caller) ?? true));
  return open.length > 0 ? open : instances;
}
