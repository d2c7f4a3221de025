/** Describes the machines that share one member's key. */
import { joined, phrase, sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { RequestOf } from '../../formats/request-type.ts';
import type { requests } from '../../formats/requests.ts';

/** One of several processes that have run with the same key at the same time. */
export type Clone = RequestOf<typeof requests.identifyProcess>['clones'][number];

/**
 * The one that was last told to keep the key, or else the one with the oldest files. Null if that is unknown, as after a
 * whole disk was copied with its creation times.
 */
export function originalOf(clones: readonly Clone[]): Clone | null {
  const lastKeptAt = Math.max(...clones.map(({ keptAt }) => keptAt ?? 0));
  const candidates = clones.filter(({ keptAt }) => (keptAt ?? 0) === lastKeptAt);
  const [oldest, next] = candidates.toSorted((one, other) => (one.createdAt ?? 0) - (other.createdAt ?? 0));
  if (oldest === undefined || next === undefined) return oldest ?? null;
  const isUnknown = candidates.some(({ createdAt }) => createdAt === null) || oldest.createdAt === next.createdAt;
  return isUnknown ? null : oldest;
}

/** The one of these clones that `process` is, even after a restart; null if it is their original, or none of them. */
export function copyAmong(clones: readonly Clone[], process: Clone): Clone | null {
  const alike = clones.filter(({ createdAt, keptAt }) => createdAt === process.createdAt && keptAt === process.keptAt);
  const original = originalOf(clones);
  return original !== null && alike.includes(original) ? null : (alike[0] ?? null);
}

export function describeClones(name: string, clones: readonly Clone[]): Text {
  const isOneHost = new Set(clones.map(({ host, address }) => `${host} ${address}`)).size < clones.length;
  const labelOf = ({ host, address, home }: Clone): Text => {
    const detail = isOneHost ? home : address;
    return detail === null ? host : phrase`${host} (${detail})`;
  };
  const original = originalOf(clones);
  if (original === null) return msg('doctor.sameKey', { name, machines: joined(clones.map(labelOf), ', ') });
  const copies = clones.filter((clone) => clone !== original);
  return sentences(
    ...copies.map((copy) => msg('doctor.isCopy', { copy: labelOf(copy), name, original: labelOf(original) })),
  );
}

export const cloneRemedy = (isAlone: boolean): Text =>
  sentences(msg('doctor.createNewKey'), isAlone ? msg('doctor.keepKeyIfOtherGone') : '');
