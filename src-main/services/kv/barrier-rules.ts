/**
 * ZooKeeper's double barrier: one key with a session for each participant, and one that marks the barrier as open. Each
 * participant reads all changes of these keys in order, so it also finds out about a round that opened while it was away.
 * One that loses its session during a round is still awaited, and returns under a key that no other round counts.
 */
import type { BarrierState } from '../../../shared/contract/barrier.ts';
import type { KvChange } from '../../../shared/contract/kv.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';

type Transaction = Parameters<SkeinServices['kv']['transact']>[0];

export interface Participant {
  readonly name: string;
  readonly parties: number;
  readonly participant: string;
}

export const barrierKeys = ({ name }: Participant, round = 0) => ({
  all: `barrier/${name}/`,
  inside: `barrier/${name}/in/`,
  open: `barrier/${name}/open`,
  back: `barrier/${name}/back/${round}/`,
});

export function afterChange(self: Participant, state: BarrierState, change: KvChange): BarrierState {
  const keys = barrierKeys(self, state.round);
  const { key, revision, by } = change.type === 'put' ? change.entry : change;
  if (key === keys.open) {
    if (change.type === 'removed') return { ...state, openedAt: 0 };
    const isOwnRound = state.place === 'inside' && state.round === 0;
    return { ...state, openedAt: revision, ...(isOwnRound && { round: revision, unfinished: state.arrived }) };
  }
  const isInside = key.startsWith(keys.inside);
  if (!isInside && !key.startsWith(keys.back)) return state;
  const moveTo = (place: BarrierState['place']) => (key.endsWith(`/${self.participant}`) ? place : state.place);
  if (change.type === 'put')
    return isInside
      ? { ...state, place: moveTo('inside'), arrived: state.arrived + 1 }
      : { ...state, place: moveTo('back'), away: state.away.filter((_, at) => at !== state.away.indexOf(by.id)) };
  const arrived = state.arrived - Number(isInside);
  const isOfOwnRound = state.round !== 0 && (!isInside || state.openedAt === state.round);
  if (!isOfOwnRound) return { ...state, arrived, place: moveTo(state.round === 0 ? 'outside' : 'finished') };
  return change.cause === 'session-ended'
    ? { ...state, arrived, place: moveTo('away'), away: [...state.away, by.id] }
    : { ...state, arrived, place: moveTo('finished'), unfinished: Math.max(0, state.unfinished - 1) };
}

/** What the participant has to write now, if anything. One that leaves just as the barrier opens counts as having finished. */
export function nextWrite(self: Participant, state: BarrierState, isLeaving: boolean): Transaction | null {
  const { place, arrived, openedAt } = state;
  const keys = barrierKeys(self, state.round);
  const key = `${place === 'away' || place === 'back' ? keys.back : keys.inside}${self.participant}`;
  const enter = { type: 'put', key, value: String(self.parties), withSession: true } as const;
  // Whoever finds the barrier open and empty closes it, so the last participant need not survive.
  if (openedAt !== 0 && arrived === 0) return write({ type: 'delete', key: keys.open }, has(keys.open, openedAt));
  if (place === 'away') return write(enter, has(key, 0));
  if (isLeaving) return place === 'inside' || place === 'back' ? write({ type: 'delete', key }) : null;
  if (openedAt !== 0 || state.round !== 0) return null;
  if (place === 'outside') return write(enter, has(keys.open, 0), has(key, 0));
  if (arrived < self.parties) return null;
  const open = { type: 'put', key: keys.open, value: String(self.parties), withSession: false } as const;
  return write(open, has(keys.open, 0), { ...has(key, 0), relation: 'not-equal' });
}

/** A missing key has revision 0. */
const has = (key: string, revision: number) => ({ type: 'revision', key, relation: 'equal', revision }) as const;

const write = (
  operation: Transaction['thenOperations'][number],
  ...compares: Transaction['compares']
): Transaction => ({
  compares,
  thenOperations: [operation],
  elseOperations: [],
});
