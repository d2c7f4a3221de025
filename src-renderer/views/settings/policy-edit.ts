import type { Policy, PolicyChange } from '../../../shared/contract/peers.ts';
import { noSharingConditions } from '../../../shared/domain/sharing-conditions.ts';

export type PolicyEdit = Partial<
  Omit<Policy, 'lastListed' | 'declined' | 'sandboxed' | 'saved' | 'paused' | 'keepBytes'>
>;

/** What the controls show until the node has answered. */
export const emptyPolicy: Policy = {
  accepts: { from: 'nobody' },
  sandboxed: false,
  fullRights: [],
  only: [],
  saved: [],
  asks: false,
  answers: [],
  cores: null,
  memoryBytes: null,
  slots: 1,
  when: noSharingConditions,
  wakes: false,
  paused: null,
  keepBytes: null,
  filesPerSecond: null,
  tags: [],
  staysAwake: false,
  management: false,
};

/** The node merges composite fields part by part, so it also gets the values that the edit started from. */
export const toPolicyChange = (
  { accepts, fullRights, only, answers, when, tags }: Policy,
  edit: PolicyEdit,
): PolicyChange => ({
  ...edit,
  base: {
    ...(edit.accepts && { accepts }),
    ...(edit.fullRights && { fullRights }),
    ...(edit.only && { only }),
    ...(edit.answers && { answers }),
    ...(edit.when && { when }),
    ...(edit.tags && { tags }),
  },
});
