import { ok, type Result } from '../../shared/domain/failure.ts';
import { swarmId, wallTime } from '../../shared/domain/ids.ts';
import { parseJson } from '../../shared/domain/json.ts';
import { msg } from '../../shared/language/msg.ts';
import { invitationAddressesMax } from './address-codec.ts';
import { malformedInvitation, newerInvitationFailure, type InvitationLink } from './invitation-link-codec.ts';
import { isNodeId } from './signature.ts';

/**
 * Parses the link format used up to commit ba7614d: a JSON array of version, swarm id, swarm name, inviter, addresses,
 * secret, role and expiry.
 */
export function parseLegacyInvitation(content: Buffer): Result<InvitationLink> {
  const fields = parseJson(content.toString('utf8'));
  if (!Array.isArray(fields)) return malformedInvitation(msg('join.badLinkContents'));
  const [version, swarm, , inviter, addresses, secret, , expiresAt] = fields as readonly unknown[];
  if (version !== 1) return newerInvitationFailure;
  if (!isHex(swarm, 64) || !isNodeId(inviter) || !isAddresses(addresses) || !isHex(secret, 32) || !isTime(expiresAt))
    return malformedInvitation(msg('join.badLinkContents'));
  return ok({ swarm: swarmId(swarm), inviter, addresses, secret, expiresAt: wallTime(expiresAt) });
}

const isHex = (value: unknown, chars: number): value is string =>
  typeof value === 'string' && value.length === chars && /^[0-9a-f]+$/.test(value);

const isTime = (value: unknown): value is number => Number.isSafeInteger(value);

const isAddresses = (value: unknown): value is readonly string[] =>
  Array.isArray(value) &&
  value.length <= invitationAddressesMax &&
  value.every((item) => typeof item === 'string' && item.length <= 200);
