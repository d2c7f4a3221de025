import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { unwrapResult, failureError, type Result } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { parseRequirement, parseRequirementList } from '../../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { sentences } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

type PlacementConstraints = Pick<JobSpec, 'needs' | 'notOn' | 'prefer'>;
type MemberNamed = (text: string) => Result<NodeId>;

/**
 * Parses a submission's `needs`, `notOn` and `prefer` into the form stored in the log. Throws a FailureError that names
 * the invalid part.
 */
export function parsePlacementConstraints(
  { needs: needsText = '', notOn = [], prefer = [] }: Pick<CheckedSubmission, 'needs' | 'notOn' | 'prefer'>,
  memberNamed: MemberNamed,
): PlacementConstraints {
  const needs = unwrapResult(parseRequirementList(needsText));
  const excluded = [...new Set([notOn].flat().map((name) => unwrapResult(memberNamed(name))))].sort();
  const preferences = [...new Set([prefer].flat().map((preference) => parsePreference(preference, memberNamed)))];
  return {
    ...(needs.length === 0 ? {} : { needs }),
    ...(excluded.length === 0 ? {} : { notOn: excluded }),
    ...(preferences.length === 0 ? {} : { prefer: preferences }),
  };
}

/** A machine name takes precedence over text that would also parse as a requirement. */
function parsePreference(preference: string, memberNamed: MemberNamed): string {
  const member = memberNamed(preference);
  if (member.ok) return member.value;
  const needs = parseRequirementList(preference);
  const [need, second] = needs.ok ? needs.value : [];
  const read = need === undefined || second !== undefined ? null : parseRequirement(need);
  if (need !== undefined && read?.ok === true && read.value.type !== 'program') return need;
  const { message } = member.failure;
  const hint = sentences(msg('submit.selectByAttribute'), member.failure.hint);
  throw failureError('bad-input', message, hint);
}
