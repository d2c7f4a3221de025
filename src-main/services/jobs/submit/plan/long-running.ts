/** Applies the options for servers and other long-running commands to a submission, before it is planned. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { serviceNameSchema } from '../../../../../shared/contract/services.ts';
import { type ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isPlainRelativePath } from '../../../files/manifests/portable-paths.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import { jobFolderOf } from '../resolve/job-folder.ts';

/** Checks `--keep-running`, `--replicas`, `--port` and `--state`, and makes one task per replica. Throws `bad-input`. */
export function withLongRunningOptions(submission: ResolvedSubmission): ResolvedSubmission {
  const { keepRunning, replicas, port, name = '', each, once, lock } = submission;
  const state = submission.state?.replaceAll('\\', '/').replace(/^\.\/|\/+$/g, '');
  if (state !== undefined && !isPlainRelativePath(state))
    throw usageError(
      msg('submit.invalidStateFolder', { path: submission.state ?? '' }),
      msg('submit.stateFolderExample'),
    );
  if (port !== undefined && submission.isFollowed !== true && !serviceNameSchema.safeParse(name).success)
    throw usageError(msg('submit.portNeedsName'), msg('submit.serviceNameExample'));

  const checked = state === undefined ? submission : withStateFolder(submission, state);
  if (keepRunning !== true) {
    if (replicas !== undefined) throw usageError(msg('submit.replicasNeedKeepRunning'), msg('submit.useArray'));
    return checked;
  }
  refuseTogether('--keep-running', {
    '--once': once === true,
    '--apply': submission.apply === true,
    '--each-message': each.type === 'messages',
    '--output': submission.outputs.length > 0,
  });
  if ((replicas ?? 1) > 1)
    refuseTogether('--replicas', { '--lock': lock !== undefined, '--each-…': each.type !== 'once' });
  return {
    ...checked,
    policy: submission.policy ?? 'spread',
    noOutput: true,
    each: replicas === undefined || replicas === 1 ? each : { type: 'range', from: 1, to: replicas, step: 1 },
  };
}

/** If the state folder exists on this machine, it is sent as an input and becomes the initial state. */
function withStateFolder(submission: ResolvedSubmission, state: string): ResolvedSubmission {
  const folder = join(submission.cwd, jobFolderOf(submission).workdir, state);
  const inputs = [...submission.inputs];
  if (existsSync(folder)) inputs.push(folder);
  return { ...submission, state, inputs };
}
