import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { baselines } from './baselines.ts';
import { runSteps } from './features.ts';
import { forwardedService, stepLimitMs, type Driver, type Trial } from './trial.ts';
import { workFolder } from './workloads/folders.ts';
import { pipeSubmission, resultFiles, splitSubmission, textFile } from './workloads/large-text.ts';
import { onDemandSubmission } from './workloads/on-demand.ts';
import { projectSubmission } from './workloads/project.ts';
import { schedulesOf } from './workloads/schedules.ts';
import { watchOf } from './workloads/watched-folder.ts';
import { workflowOf } from './workloads/workflow.ts';

const script = fileURLToPath(new URL('steps.py', import.meta.url));
const library = fileURLToPath(new URL('../../../python', import.meta.url));

/** The script times itself, so the start of Python does not count. */
export function openPython(): Driver {
  const options = { env: { ...process.env, PYTHONPATH: library }, timeout: stepLimitMs };
  return {
    run: (feature, trial) =>
      runSteps(feature, trial, async (step, baseline) => {
        // Only the command line cuts a stream into blocks.
        if (step === 'split --pipe') return null;
        // Thousands of items do not fit into an argument.
        const input = join(trial.folder, 'trial.json');
        await writeFile(input, JSON.stringify(describeTrial(trial)));
        const { stdout } = await promisify(execFile)('python3', [script, step, input], options);
        const { seconds, lines } = JSON.parse(stdout) as { seconds: number; lines: unknown[] };
        return { seconds, lines, baseline, baselineSeconds: await baselines[baseline](trial) };
      }),
  };
}

/** The script gets its jobs from here, so that they are the same as those of the other interfaces. */
function describeTrial(trial: Trial): object {
  const { name, items, folder, revision, writer, reader } = trial;
  return {
    name,
    items,
    folder,
    revision,
    reader: reader.name,
    writerHome: writer.home,
    readerHome: reader.home,
    forwardedService,
    project: projectSubmission(trial),
    onDemand: onDemandSubmission(trial),
    split: splitSubmission(trial),
    pipe: {
      submission: pipeSubmission(trial),
      input: join(workFolder(trial), textFile),
      result: join(workFolder(trial), resultFiles.pipe),
    },
    workflow: workflowOf(trial),
    schedules: schedulesOf(trial),
    watch: watchOf(trial),
  };
}
