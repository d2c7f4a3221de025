/** A chain with one step for each item. Each step adds its item to the result of the step before it. */
import type { Submission } from '../../../../shared/contract/submission.ts';
import type { Trial } from '../trial.ts';
import { asLines, verifyResult, workFolder, writeForBoth } from './folders.ts';

export const workflowFile = 'workflow.yaml';

const firstLine = 'start';

interface Link {
  readonly name: string;
  readonly after: string[];
  readonly argv: string[];
  readonly input: string;
  readonly result: string;
}

export const stepName = (number: number): string => `step-${number}`;
const fileAfter = (number: number): string => `${stepName(number)}.txt`;

const chainOf = ({ items }: Trial): Link[] =>
  items.map((item, at) => ({
    name: stepName(at + 1),
    after: at === 0 ? [] : [stepName(at)],
    argv: ['sed', `${at + 1}a${item}`, fileAfter(at)],
    input: fileAfter(at),
    result: fileAfter(at + 1),
  }));

export interface Workflow {
  readonly name: string;
  readonly steps: { name: string; after: string[]; submission: Submission }[];
}

export const workflowOf = (trial: Trial): Workflow => ({
  name: trial.name,
  steps: chainOf(trial).map(({ name, after, argv, result }) => ({
    name,
    after,
    submission: { argv, cwd: workFolder(trial), on: trial.reader.name, onlyNamed: true, stdoutTo: result },
  })),
});

/** Writes the chain as a job file, and as a makefile for the baseline. */
export async function writeWorkflow(trial: Trial): Promise<void> {
  const chain = chainOf(trial);
  const steps = Object.fromEntries(
    chain.map(({ name, after, argv, result }) => [name, { command: argv, after, stdout: result }]),
  );
  const rules = chain.map(({ argv, input, result }) => `${result}: ${input}\n\t${argv.join(' ')} >$@`);
  await writeForBoth(trial, fileAfter(0), asLines([firstLine]));
  await writeForBoth(trial, workflowFile, JSON.stringify({ on: trial.reader.name, steps }));
  // The first rule is the one that make builds.
  await writeForBoth(trial, 'Makefile', asLines(rules.toReversed()));
}

export const verifyWorkflow = (trial: Trial): Promise<void> =>
  verifyResult(trial, fileAfter(trial.items.length), asLines([firstLine, ...trial.items]));
