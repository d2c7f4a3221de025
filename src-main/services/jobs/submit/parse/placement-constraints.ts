import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { unwrapResult, failureError, type Result } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { parseRequirement, parseRequirementList } from '../../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { sentences } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

type PlacementConstraints = Pick<JobSpec, 'needs' | 'notOn' | 'prefer'>;
type MemberResolver = (text: string) => Result<NodeId>;

/**
 * Parses a submission's `needs`, `notOn` and `prefer` into the form stored in the log. Throws a FailureError that names
 * the invalid part.
 */
export function parsePlacementConstraints(
  { needs: needsText = '', notOn = [], prefer = [] }: Pick<CheckedSubmission, 'needs' | 'notOn' | 'prefer'>,
  resolveMember: MemberResolver,
): PlacementConstraints {
  const needs = unwrapResult(parseRequirementList(needsText));
  const excluded = [...new Set(asList(notOn).map((name) => unwrapResult(resolveMember(name))))].sort();
  const preferences = [...new Set(asList(prefer).map((preference) => parsePreference(preference, resolveMember)))];
  return {
    ...(needs.length === 0 ? {} : { needs }),
    ...(excluded.length === 0 ? {} : { notOn: excluded }),
    ...(preferences.length === 0 ? {} : { prefer: preferences }),
  };
}

const asList = (value: string | readonly string[]): readonly string[] => (typeof value === 'string' ? [value] : value);

/** A machine name takes precedence over text that would also parse as a requirement. */
function parsePreference(preference: string, resolveMember: MemberResolver): string {
  const member = resolveMember(preference);
  if (member.ok) return member.value;
  const needs = parseRequirementList(preference);
  const [need, second] = needs.ok ? needs.value : [];
  const requirement = need === undefined || second !== undefined ? null : parseRequirement(need);
  if (need !== undefined && requirement?.ok === true && requirement.value.type !== 'program') return need;
  const { message } = member.failure;
  const hint = sentences(msg('submit.selectByAttribute'), member.failure.hint);
  throw failureError('bad-input', message, hint);
}
