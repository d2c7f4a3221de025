import { assert } from '../../shared/assert.ts';
import { ok } from '../../shared/domain/failure.ts';
import type { Result } from '../../shared/domain/failure.ts';
import { wallTime } from '../../shared/domain/ids.ts';
import type { SwarmId } from '../../shared/domain/ids.ts';
import type { Role } from '../../shared/domain/member.ts';
import { packAddresses, unpackAddresses } from './address-bytes.ts';
import { contentOf, damaged, linkTo, newer, unquote, type InvitationLink } from './link-text.ts';
import { readOlderInvitation } from './older-invitation.ts';
import { nodeIdOf, publicKeyOf } from './signature.ts';

/** An invitation as the inviter knows it. */
export interface Invitation extends InvitationLink {
  readonly swarm: SwarmId;
  readonly role: Role;
}

const version = 2;

/** The version in one byte, the inviter's key in 32, the secret in 16, the seconds in 4, then the addresses. */
export function formatInvitation({ inviter, addresses, secret, expiresAt }: InvitationLink): string {
  const key = publicKeyOf(inviter);
  assert(key !== null, 'an inviter has an Ed25519 key');
  const expiry = Buffer.alloc(4);
  expiry.writeUInt32BE(Math.floor(expiresAt / 1_000));
  return linkTo(Buffer.concat([Buffer.of(version), key, Buffer.from(secret, 'hex'), expiry, packAddresses(addresses)]));
}

/** Reads a link. Fails with `invitation-malformed`, or `unsupported-version` for one of a newer program. Never throws. */
export function parseInvitation(link: string): Result<InvitationLink> {
  const content = contentOf(link);
  if (!content.ok) return content;
  const bytes = unquote(content.value);
  if (bytes === null) return readOlderInvitation(content.value);
  if (bytes[0] !== version) return newer;
  const addresses = unpackAddresses(bytes.subarray(53));
  if (addresses === null) return damaged('its content makes no sense');
  return ok({
    inviter: nodeIdOf(bytes.subarray(1, 33)),
    addresses,
    secret: bytes.toString('hex', 33, 49),
    expiresAt: wallTime(bytes.readUInt32BE(49) * 1_000),
  });
}
