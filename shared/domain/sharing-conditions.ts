import type { WallTime } from './ids.ts';

/** When a machine runs other members' tasks. Jobs submitted on the machine itself always run. */
export interface SharingConditions {
  /** Times of the week, such as “22:00-07:00, weekends”; empty for any. */
  readonly hours: string;
  /** Only while on mains power. */
  readonly onMains: boolean;
  /** Only while nobody is using the machine. */
  readonly nobodyHere: boolean;
}

export const noSharingConditions: SharingConditions = { hours: '', onMains: false, nobodyHere: false };

/** Why a machine currently does not run other members' tasks although its owner accepts them. */
export type Unavailability =
  { readonly why: 'hours'; readonly until: WallTime } | { readonly why: 'battery' } | { readonly why: 'person' };
