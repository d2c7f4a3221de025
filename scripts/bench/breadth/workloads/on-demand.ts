/** The project's build as a script. The command names only the script, so the task has to fetch the sources that it opens. */
import { ok } from 'node:assert/strict';
import type { Submission } from '../../../../shared/contract/submission.ts';
import type { Trial } from '../trial.ts';
import { asLines, workFolder, writeForBoth } from './folders.ts';
import { buildScript, verifyBuild, writeProject } from './project.ts';

export const scriptFile = 'build.sh';

export const onDemandSubmission = (trial: Trial): Submission => ({
  name: trial.name,
  argv: ['sh', scriptFile],
  cwd: workFolder(trial),
  on: trial.reader.name,
});

export async function writeScriptedProject(trial: Trial): Promise<void> {
  await writeProject(trial);
  await writeForBoth(trial, scriptFile, asLines([buildScript]));
}

/** A worker without a view is sent the whole folder, and builds the same result. */
export async function verifyFetchedBuild(trial: Trial): Promise<void> {
  await verifyBuild(trial);
  const { view } = await trial.writer.api.tasks.show({ selector: 'last', limit: 1 });
  ok(view.job.name === trial.name, `the last job is not ${trial.name}`);
  const count = view.fetched?.count ?? 0;
  ok(count >= trial.items.length, `only ${count} of ${trial.items.length} sources were fetched on demand`);
}
