import { ok } from '../../shared/domain/failure.ts';
import type { Result } from '../../shared/domain/failure.ts';
import { swarmId, wallTime } from '../../shared/domain/ids.ts';
import { invitationAddressesMax } from './address-bytes.ts';
import { damaged, newer, type InvitationLink } from './link-text.ts';
import { parseJson } from './records.ts';
import { isNodeId } from './signature.ts';

/** What links held up to commit ba7614d: version, swarm and its name, inviter, addresses, secret, role and expiry as JSON. */
export function readOlderInvitation(content: Buffer): Result<InvitationLink> {
  const fields = parseJson(content.toString('utf8'));
  if (!Array.isArray(fields)) return damaged('its content makes no sense');
  const [version, swarm, , inviter, addresses, secret, , expiresAt] = fields as readonly unknown[];
  if (version !== 1) return newer;
  if (!isHex(swarm, 64) || !isNodeId(inviter) || !isAddresses(addresses) || !isHex(secret, 32) || !isTime(expiresAt))
    return damaged('its content makes no sense');
  return ok({ swarm: swarmId(swarm), inviter, addresses, secret, expiresAt: wallTime(expiresAt) });
}

const isHex = (value: unknown, chars: number): value is string =>
  typeof value === 'string' && value.length === chars && /^[0-9a-f]+$/.test(value);

const isTime = (value: unknown): value is number => Number.isSafeInteger(value);

const isAddresses = (value: unknown): value is readonly string[] =>
  Array.isArray(value) &&
  value.length <= invitationAddressesMax &&
  value.every((item) => typeof item === 'string' && item.length <= 200);
