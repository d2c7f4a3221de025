/** Plans a job from real files, on a machine that has run no job before. */
import { submissionSchema, type Submission } from '../../../../../shared/contract/submission.ts';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../../src-main/core/levels/feature-levels.ts';
import type { FileStatReader } from '../../../../../src-main/ports/file-stats.ts';
import type { SubmissionPlan } from '../../../../../src-main/services/jobs/submit/plan/submission-plan.ts';
import { resolveSubmission } from '../../../../../src-main/services/jobs/submit/stages/resolve-submission.ts';
import {
  planJob,
  type SubmissionPlanDependencies,
} from '../../../../../src-main/services/jobs/submit/steps/plan-job.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { ProjectIndexes } from '../../../../../src-main/services/files/projects/project-indexes.ts';
import { testFileStats } from '../../fakes.ts';
import { runTool } from '../../../../../src-main/adapters/process/local-tool.ts';

const members = [
  { id: nodeId('n1'), name: 'here' },
  { id: nodeId('n2'), name: 'there' },
];

export async function planOnDisk(
  submission: Submission,
  ...machine: Parameters<typeof peerOnDisk>
): Promise<SubmissionPlan> {
  const peer = peerOnDisk(...machine);
  return planJob(peer, await resolveSubmission(peer, submissionSchema.parse(submission)), null);
}

export function peerOnDisk(
  statReader: FileStatReader = testFileStats,
  level = supportedLevel,
  /** Replaces parts of the machine. */
  parts: object = {},
): SubmissionPlanDependencies {
  return {
    store: { statReader, userFiles: { areOpenDatabases: async () => [] } },
    membership: { members: () => members, formerMembers: () => [], onceNamed: () => [] },
    jobUploads: { resolveSubmission: async (asked: Submission) => asked, contains: () => false },
    programs: { get: () => undefined, placeholders: [], assumedPeakBytes: () => 0 },
    ledger: { files: { resultsAt: async () => new Map() }, disks: { unpluggedMountOf: async () => undefined } },
    projectIndexes: new ProjectIndexes(testFileStats, systemClock),
    programQueries: { askSandboxed: async () => new Map() },
    answers: { of: async () => [] },
    replica: { state: () => ({ levels: { level }, inventory: { attributesOf: () => null } }) },
    runTool,
    ...parts,
  } as unknown as SubmissionPlanDependencies;
}
