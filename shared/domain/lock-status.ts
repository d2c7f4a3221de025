import { capitalized, distinctTexts, joined, phrase, type Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';
import { formatApproximateDuration } from './approximate-duration.ts';
import { formatNameList } from './format-name-list.ts';
import type { Absence } from './member.ts';

export const lockModes = ['exclusive', 'shared', 'permit'] as const;

/** The modes whose holders are shown as readers. */
export const isReader: Record<(typeof lockModes)[number], boolean> = { exclusive: false, shared: true, permit: false };
export const lockStatusKinds = ['held', 'held-offline', 'delayed', 'awaited', 'uncertain', 'free'] as const;
export type LockStatusKind = (typeof lockStatusKinds)[number];

interface Claim {
  readonly node: { readonly name: string };
  readonly job?: number | undefined;
}

interface Holder extends Claim {
  readonly node: { readonly name: string; readonly id?: string };
  readonly label: string;
  readonly keeps: boolean;
  readonly mode: (typeof lockModes)[number];
  readonly reachable: boolean;
  readonly away?: Absence | undefined;
}

interface LockFacts {
  readonly name: string;
  readonly permits: number | null;
  readonly holders: readonly Holder[];
  readonly delays: readonly (Claim & { readonly delayMs: number })[];
  readonly waiters: readonly (Claim & { readonly names: readonly string[] })[];
}

interface LockStatus {
  readonly kind: LockStatusKind;
  readonly text: Text;
}

/** A label is often a whole command. */
const labelCharsMax = 60;

/** Whether the user of the machine `self` took the lock by hand. What a program or a task holds there is not theirs to release. */
export const isOwnHold = ({ keeps, node }: Pick<Holder, 'keeps' | 'node'>, self: string | undefined): boolean =>
  keeps && self !== undefined && node.id === self;

/** The status of a lock that every view and confirmation shows, as told to the user of the machine `self`. */
export function lockStatus(lock: LockFacts, hasCoordinator: boolean, self?: string): LockStatus {
  const { holders, delays, waiters } = lock;
  // Without a coordinator, even a lock that looks free may have been granted on the other side of a partition.
  if (!hasCoordinator)
    return status('uncertain', [
      msg('lock.noCoordinator'),
      holders.length === 0 ? msg('lock.lastFree') : msg('lock.lastHeld', { who: describeHolders(holders, self) }),
      waiting(waiters),
    ]);
  if (holders.length > 0) {
    const absences = distinctTexts(holders.filter(({ reachable }) => !reachable).map(absence));
    const lost = delays.length === 0 ? '' : msg('lock.partlyDelayed', delayValues(delays));
    const kind = absences.length === 0 ? 'held' : 'held-offline';
    return status(kind, [holding(lock, self), formatNameList(absences), lost, waiting(waiters)]);
  }
  if (delays.length > 0) {
    const hasRoom = delays.length < (lock.permits ?? 1);
    return status('delayed', [
      hasRoom ? msg('lock.partlyDelayed', delayValues(delays)) : msg('lock.delayed', delayValues(delays)),
      waiting(waiters),
    ]);
  }
  const [next, ...behind] = waiters;
  if (next === undefined) return status('free', [msg('lock.free')]);
  // Only a job or a request for several locks stays in the queue of a lock that nobody holds.
  const who = nameOf(next);
  const others = next.names.filter((name) => name !== lock.name);
  return status('awaited', [
    msg('lock.free'),
    others.length === 0
      ? msg('lock.nextWhenStarted', { who })
      : msg('lock.nextNeedsOthers', { who, others: formatNameList(others.map((name) => `“${name}”`)) }),
    waiting(behind),
  ]);
}

function status(kind: LockStatusKind, clauses: readonly Text[]): LockStatus {
  const present = clauses.filter((clause) => clause !== '');
  return { kind, text: phrase`${capitalized(joined(present, '; '))}.` };
}

function holding({ holders, permits }: LockFacts, self: string | undefined): Text {
  const who = describeHolders(holders, self);
  const held = holders.every(({ mode }) => isReader[mode])
    ? msg('lock.heldForReading', { who })
    : msg('lock.held', { who });
  const until = holders.every(({ keeps }) => keeps) ? [msg('lock.untilReleased')] : [];
  const share =
    permits === null
      ? []
      : [msg(permits === 1 ? 'lock.permitUsed' : 'lock.permitsUsed', { count: holders.length, permits })];
  return joined([joined([held, ...until], ', '), ...share], '; ');
}

function describeHolders(holders: readonly Holder[], self: string | undefined): Text {
  const [holder] = holders;
  if (holder === undefined || holders.length > 1)
    return formatNameList(
      distinctTexts(holders.map((each) => (isOwnHold(each, self) ? msg('lock.you') : nameOf(each)))),
    );
  const who = describeHolder(holder, self);
  const chars = [...holder.label.replaceAll(/\s+/g, ' ').trim()];
  if (chars.length === 0) return who;
  return phrase`${who} (${chars.slice(0, labelCharsMax).join('')}${chars.length > labelCharsMax ? '…' : ''})`;
}

function describeHolder(holder: Holder, self: string | undefined): Text {
  const { job, keeps, node } = holder;
  if (job !== undefined) return msg('lock.jobOn', { job, machine: node.name });
  if (isOwnHold(holder, self)) return msg('lock.you');
  return msg(keeps ? 'lock.personAt' : 'lock.programOn', { machine: node.name });
}

function absence({ node: { name }, away }: Holder): Text {
  if (away === undefined) return msg('lock.holderUnreachable', { name });
  return away === 'asleep' ? msg('lock.holderAsleep', { name }) : msg('lock.holderOff', { name });
}

const delayValues = (delays: LockFacts['delays']): { who: Text; duration: Text } => ({
  who: namesOf(delays),
  duration: formatApproximateDuration(Math.max(1_000, ...delays.map(({ delayMs }) => delayMs))),
});

function waiting(waiters: readonly Claim[]): Text {
  if (waiters.length === 0) return '';
  const who = namesOf(waiters);
  return waiters.length === 1 ? msg('lock.oneWaits', { who }) : msg('lock.severalWait', { count: waiters.length, who });
}

const nameOf = ({ job, node }: Claim): Text => (job === undefined ? node.name : msg('node.job', { job }));
const namesOf = (claims: readonly Claim[]): Text => formatNameList(distinctTexts(claims.map(nameOf)));
