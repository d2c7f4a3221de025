import { createHash } from 'node:crypto';
import * as z from 'zod/mini';

const uuid = z.uuid();

/**
 * Turns a caller's key into the UUID that machines exchange and remember. The mailbox is part of it, so that an order's number can be
 * the key of one message to each.
 */
export function mailKey(box: string, key: string): string {
  if (uuid.safeParse(key).success) return key;
  const hex = createHash('sha256')
    .update(JSON.stringify([box, key]))
    .digest('hex');
  // Version 8 of RFC 9562 is for identifiers that an application derives itself.
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(12, 15)}-8${hex.slice(15, 18)}-${hex.slice(18, 30)}`;
}
