import type { Policy, PolicyChange } from '../../../shared/contract/peers.ts';
import { filesPerSecondMin } from '../../../shared/domain/accept-limits.ts';
import { toSizeOption } from '../../../shared/domain/byte-sizes.ts';
import { noSharingConditions } from '../../../shared/domain/sharing-conditions.ts';
import { toEnglishTime } from '../../../shared/language/i18n.ts';
import type { FormDraft } from '../../state/form-draft.svelte.ts';
import { formatAllowedPrograms, toAllowList, toApprovals, type AllowedSavedJobRow } from './allowed-saved-jobs.ts';
import { parseCoresInput, parseMemoryInput, parseSizeInput, toSharingLimitInputs } from './limit-inputs.ts';

/** The policy as the form's inputs hold it. Older nodes lack some of its fields. */
export const toPolicyFields = ({ accepts = { from: 'nobody' }, ...policy }: Partial<Policy>) => ({
  from: accepts.from,
  members: accepts.from === 'listed' ? accepts.members : [],
  programs: formatAllowedPrograms(policy.only ?? []),
  savedJobs: (policy.saved ?? []).map(({ name }) => name),
  asks: policy.asks ?? false,
  ...toSharingLimitInputs(policy.cores ?? null, policy.memoryBytes ?? null),
  slots: policy.slots ?? 1,
  network: policy.filesPerSecond ? toSizeOption(policy.filesPerSecond) : '',
  ...(policy.when ?? noSharingConditions),
  wakes: policy.wakes ?? false,
  staysAwake: policy.staysAwake ?? false,
  tags: (policy.tags ?? []).join(', '),
});
export type PolicyFields = ReturnType<typeof toPolicyFields>;

type Edits = Pick<FormDraft<PolicyFields>, 'fields' | 'base' | 'has'>;

/** Only what the user has changed. `reviewed` are the saved jobs to allow in the version that was shown. */
export function toPolicyChange(draft: Edits, reviewed: readonly AllowedSavedJobRow[]): PolicyChange {
  // The node merges these part by part, so it also gets the values that the edit started from.
  const composite = ({ from, members, programs, savedJobs, hours, onMains, nobodyHere, tags }: PolicyFields) => ({
    ...(draft.has('from', 'members') && { accepts: from === 'listed' ? { from, members } : { from } }),
    ...(draft.has('programs', 'savedJobs') && { only: toAllowList(programs, savedJobs) }),
    ...(draft.has('hours', 'onMains', 'nobodyHere') && { when: { hours: toEnglishTime(hours), onMains, nobodyHere } }),
    ...(draft.has('tags') && { tags: tags.split(/[\s,]+/).filter(Boolean) }),
  });
  const { fields } = draft;
  return {
    ...composite(fields),
    base: composite(draft.base),
    ...(reviewed.length > 0 && { anew: toApprovals(reviewed) }),
    ...(draft.has('asks') && { asks: fields.asks }),
    ...(draft.has('cores') && { cores: parseCoresInput(fields) }),
    ...(draft.has('memory') && { memoryBytes: parseMemoryInput(fields) }),
    ...(draft.has('slots') && { slots: fields.slots }),
    ...(draft.has('network') && { filesPerSecond: parseSizeInput(fields.network, filesPerSecondMin) }),
    ...(draft.has('wakes') && { wakes: fields.wakes }),
    ...(draft.has('staysAwake') && { staysAwake: fields.staysAwake }),
  };
}

const strictestFirst = ['nobody', 'listed', 'everyone'];

/** The choices among the edits that allow less than `stored`; null if there are none. */
export function toRestriction(stored: PolicyFields, fields: PolicyFields): PolicyChange | null {
  const isStricter = strictestFirst.indexOf(fields.from) < strictestFirst.indexOf(stored.from);
  const strict: PolicyFields = {
    ...stored,
    from: isStricter ? fields.from : stored.from,
    members: isStricter ? fields.members : stored.members.filter((id) => fields.members.includes(id)),
    asks: stored.asks || fields.asks,
    nobodyHere: stored.nobodyHere || fields.nobodyHere,
    onMains: stored.onMains || fields.onMains,
    wakes: stored.wakes && fields.wakes,
  };
  const has: Edits['has'] = (...names) => names.some((name) => String(strict[name]) !== String(stored[name]));
  return JSON.stringify(strict) === JSON.stringify(stored)
    ? null
    : toPolicyChange({ fields: strict, base: stored, has }, []);
}
