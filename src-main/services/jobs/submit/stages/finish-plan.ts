/** The last stage of planning: adds what depends on the final tasks and files, such as totals, warnings and hints for the scheduler. */
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { holdsSecret } from '../../../common/secret-text.ts';
import { hidesCommand } from '../../variables/job-secrets.ts';
import { checkOpenDatabases } from '../check/open-databases.ts';
import { planDependencies, type JobLookupDependencies } from '../reuse/job-dependencies.ts';
import { isRecipeOrPool } from '../resolve/side-effects.ts';
import { sandboxRemark, type SandboxRemarkDependencies } from '../plan/each-machine.ts';
import { filesOfPlan, inputBytesOf } from '../plan/planned-files.ts';
import type { ProgramPlanningDependencies } from '../plan/program-planning.ts';
import { taskCountOf, type SubmissionPlan, type Tasks } from '../plan/submission-plan.ts';
import { unseenFilesOf } from '../plan/unseen-files.ts';

export type FinishDependencies = JobLookupDependencies & ProgramPlanningDependencies & SandboxRemarkDependencies;

/** Throws a FailureError. */
export async function finishPlan(peer: FinishDependencies, tasks: Tasks): Promise<SubmissionPlan> {
  const { submission, messages } = tasks.job;
  const dependencies = planDependencies(peer, tasks);
  const assumedBytes = peer.programs.assumedPeakBytes(submission.uses ?? []);
  const { spec, remarks: raceRemarks } = checkRace({
    ...dependencies.spec,
    ...(isRecipeOrPool(submission) && { repeatable: true }),
    ...(assumedBytes > 0 && { assumedBytes }),
  });
  const isCommandShared = !hidesCommand(spec, peer.replica.state().levels.level);
  const inputBytes = inputBytesOf(tasks);
  return {
    ...tasks,
    stage: 'plan',
    spec,
    taskCount: taskCountOf(tasks),
    inputBytes,
    stdin: messages === null ? submission.stdin?.type : 'file',
    // The user has picked each file of an upload.
    unseen: peer.jobUploads.contains(submission.cwd) ? undefined : await unseenFilesOf(tasks),
    remarks: [
      ...(await checkOpenDatabases(tasks, peer.store.userFiles)),
      ...(isCommandShared && holdsSecret([...submission.argv, submission.setup ?? ''].join(' '))
        ? [msg('jobFile.secretShared')]
        : []),
      ...(await sandboxRemark(peer, spec)),
      ...folderRemark(tasks, inputBytes),
      ...tasks.remarks,
      ...dependencies.remarks,
      ...raceRemarks,
    ],
  };
}

/** Says which folder is sent, except before a command whose output is followed like that of a local one. */
function folderRemark(tasks: Tasks, inputBytes: number): readonly Text[] {
  const { mode, submission } = tasks.job;
  if (!mode.sendsFolder || submission.isFollowed === true) return [];
  const count = new Set(filesOfPlan(tasks).map(({ path }) => path)).size;
  const size = msg(count === 1 ? 'question.sizeOfOne' : 'question.size', { count, size: byteAmount(inputBytes) });
  return [msg('submit.sendingFolder', { folder: readableName(submission.cwd), size })];
}

/** Turns `--race` off, with a remark, where it cannot apply. Refusing would break recipes, which have it by default. */
function checkRace(asked: JobSpec): Pick<SubmissionPlan, 'spec' | 'remarks'> {
  const { race, ...spec } = asked;
  const option = traitsOf(asked).whyNoRace;
  if (race !== true || option === null) return { spec: asked, remarks: [] };
  return { spec, remarks: [msg('placement.raceOff', { option })] };
}
