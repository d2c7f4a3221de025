/** Ends an attempt whose process has tried to use a network that its sandbox lacks. No exit code says whether its result is whole. */
import { stat } from 'node:fs/promises';
import type { JobManifest, JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { MissedNetwork } from '../../../../ports/process-runner.ts';
import type { AttemptEnd } from './attempt-context.ts';
import { broken, rejected } from './attempt-outcomes.ts';

const reason = (): Text => msg('run.missedNetwork');

/** A rejection keeps the whole job away from this machine, and cancels it if no other machine may run it. */
export const rejectedForNetwork = (): AttemptEnd => rejected(reason());

/** The task goes to another machine, unless running it again would repeat an effect or output that its user has got. */
export async function endWithoutNetwork(
  missed: MissedNetwork,
  spec: JobSpec,
  { isFollowed }: JobManifest,
  stdoutPath: string,
): Promise<AttemptEnd> {
  // A sandbox that never had a network has no effects but its results.
  const mayRepeat = traitsOf(spec).mayRepeat || (spec.mayHaveEffects === true && missed === 'from-start');
  const wasSeen = spec.interactive !== undefined || (isFollowed === true && !(await isEmptyOutput(stdoutPath)));
  return mayRepeat && !wasSeen ? rejectedForNetwork() : broken(reason(), false);
}

/** The file of a stream to which nothing was written may not exist. */
export const isEmptyOutput = (path: string): Promise<boolean> =>
  stat(path).then(
    ({ size }) => size === 0,
    () => true,
  );
