import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { Policy } from '../../../../shared/contract/peers.ts';
import { formatAllowlist } from '../../../../shared/domain/accept-limits.ts';
import { toSizeOption } from '../../../../shared/domain/byte-sizes.ts';
import { noSharingConditions } from '../../../../shared/domain/sharing-conditions.ts';
import type { CliContext } from '../cli-context.ts';
import { formatCountOf } from '../terminal/format.ts';
import { subjectOf } from '../arguments/machine-option.ts';
import { formatSharingTerms } from './sharing-terms.ts';

export async function formatPolicy(context: CliContext, policy: Policy): Promise<string> {
  const { client } = await context.node();
  const { accepts, only = [], asks, slots, cores = null, memoryBytes = null, filesPerSecond = null } = policy;
  const part = [
    ...(cores === null ? [] : [formatCountOf(cores, 'core')]),
    ...(memoryBytes === null ? [] : [`${toSizeOption(memoryBytes)} of memory`]),
  ];
  const when = formatSharingTerms(policy.when ?? noSharingConditions);
  return [
    `${subjectOf(context)} runs commands from: ${await formatAccepted(client, accepts)}.`,
    ...(await formatRights(client, policy)),
    ...(only.length === 0 ? [] : [`Only: ${formatAllowlist(only)}.`]),
    ...(asks === true ? ['You are asked first.'] : []),
    ...(part.length === 0 ? [] : [`Others get ${part.join(' and ')} of it.`]),
    ...(filesPerSecond === null ? [] : [`Files: ${toSizeOption(filesPerSecond)} a second.`]),
    `Slots: ${slots}.`,
    ...(policy.wakes === true ? ['Others may wake it.'] : []),
    ...(policy.management ? ['Admins may manage it.'] : []),
    ...(when === 'always' ? [] : [`When: ${when}.`]),
  ].join(' ');
}

async function formatAccepted(client: SkeinClient, accepts: Policy['accepts']): Promise<string> {
  if (accepts.from !== 'listed') return accepts.from;
  return accepts.members.length === 0 ? 'nobody' : formatMachines(client, accepts.members);
}

async function formatRights(client: SkeinClient, policy: Policy): Promise<string[]> {
  const { accepts, sandboxed, fullRights } = policy;
  if (accepts.from === 'nobody') return [];
  if (!sandboxed) return ['Sandbox: off.'];
  return [
    'Sandbox: on.',
    ...(fullRights.length === 0 ? [] : [`Full rights: ${await formatMachines(client, fullRights)}.`]),
  ];
}

export async function formatMachines(client: SkeinClient, ids: readonly string[]): Promise<string> {
  const { peers } = (await client.peers.list()).view;
  return ids.map((id) => peers.find((peer) => peer.id === id)?.name ?? id).join(', ');
}
