import { expect, it } from 'vitest';
import type { NodeId } from '../../../../../../shared/domain/ids.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { canAt } from '../../../../../../src-main/core/levels/feature-levels.ts';
import type { OutlookDependencies } from '../../../../../../src-main/services/jobs/views/executable-probe.ts';
import type { SubmissionPlan } from '../../../../../../src-main/services/jobs/submit/plan/submission-plan.ts';
import { restrictToVerifyingMachines } from '../../../../../../src-main/services/jobs/submit/plan/verification.ts';
import { level35, level36 } from '../../../../../released-levels.ts';
import { spec } from '../../../../core/state-machine/harness.ts';

const newer = 'newer' as NodeId;
const older = 'older' as NodeId;
const versionOf = (node: NodeId) => ({ supports: node === older ? level35 : level36 });
const peer = {
  self: newer,
  replica: { state: () => ({ levels: { level: level35, can: canAt(level35), versionOf } }) },
  membership: { members: () => [{ id: newer }, { id: older }], member: (name: string) => ({ name }) },
  jobs: { view: { workers: () => [newer, older].map((node) => ({ node, slots: 1, accepts: 'everyone' })) } },
} as unknown as OutlookDependencies;

it.each([
  ['avoids an older machine', [], [], [older], /^Left out.*: older\.$/],
  ['uses it if the newer one lacks the program', [], ['ffmpeg'], [], /do not check/],
  ['uses it if the newer one is excluded', [newer], [], [newer], /do not check/],
  ['says nothing if it is excluded anyway', [older], [], [older], /^$/],
])('a verified job %s', async (_, notOn, missing, expected, remark) => {
  const asked = { spec: spec({ notOn }), items: [], remarks: [] } as unknown as SubmissionPlan;
  const plan = await restrictToVerifyingMachines(peer, asked, new Map([[newer, missing]]));
  expect(plan.spec.notOn).toEqual(expected);
  expect(english(plan.remarks).join()).toMatch(remark);
});
