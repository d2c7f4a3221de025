/** Describes the machines that share one member's key. */
import { joined, phrase, sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { RequestOf } from '../../formats/request-type.ts';
import type { requests } from '../../formats/requests.ts';

/** One of several processes that have run with the same key at the same time. */
export type Clone = RequestOf<typeof requests.identifyProcess>['clones'][number];

/** The one with the oldest files. Null if that is unknown, as after a whole disk was copied with its creation times. */
export function originalOf(clones: readonly Clone[]): Clone | null {
  if (clones.some(({ createdAt }) => createdAt === null)) return null;
  const [oldest, next] = clones.toSorted((one, other) => (one.createdAt ?? 0) - (other.createdAt ?? 0));
  return oldest === undefined || oldest.createdAt === next?.createdAt ? null : oldest;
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

export const cloneRemedy = (isOriginalAway: boolean): Text =>
  sentences(msg('doctor.createNewKey'), isOriginalAway ? msg('doctor.restartIfOriginalGone') : '');
