/**
 * Schedules, watches, workflow steps and the requests of jobs store a submission, in which an absent field means its default.
 * A version mark says which defaults those are. This is the only place that knows those of earlier releases.
 */
import * as z from 'zod/mini';
import { submissionSchema, type DeliveryOptions, type Submission } from '../../shared/contract/submission.ts';
import { projectProgramOf } from '../../shared/domain/program-use.ts';

/** Releases up to 0.8 wrote no mark, and 0.9 wrote 1. */
export const submissionVersion = 2;

type Defaulted = Partial<Submission>;

/** How releases up to 0.8 delivered results. */
export const earlierDelivery: DeliveryOptions = {
  replacesEarlierResults: false,
  changesOriginals: false,
  editsProject: true,
  defersLargeResults: true,
};

/** Releases up to 0.8 asked nothing about files. `gitignore` does not express that, since it also filters folders and globs. */
const withEarlierFileRules = <Stored extends Defaulted>(submission: Stored, sendsSecrets: boolean): Stored => ({
  ...submission,
  ...(!submission.project && { onlyNamed: true }),
  answers: [{ subject: { type: 'git' }, travels: false }],
  fixedInputs: true,
  sendsSecrets,
  delivery: earlierDelivery,
});

const unaskedSchema = z.looseObject({ unasked: z.object({ sendsSecrets: z.boolean() }) });

/** Release 0.9 marked those rules with `unasked` when it stored such a submission again. */
function fromUnasked<Stored>(stored: Stored): Stored | Defaulted {
  const { data } = unaskedSchema.safeParse(stored);
  if (data === undefined) return stored;
  const { unasked, ...submission } = data;
  return withEarlierFileRules(submission, unasked.sendsSecrets);
}

export const storedSubmissionSchema = z.pipe(z.transform<unknown, unknown>(fromUnasked), submissionSchema);

/** Spells out what an unmarked submission meant. */
function fromUnmarked<Stored extends Defaulted>(submission: Stored): Stored {
  const { apply = false, namedFiles = false, createdFiles = false, project } = submission;
  const leftOutSecrets = typeof project === 'object' ? project.isFiltered === true : project === true;
  return {
    ...withEarlierFileRules(submission, !leftOutSecrets),
    apply,
    namedFiles,
    awaitsWriters: namedFiles,
    createdFiles: createdFiles || apply || Boolean(project),
  };
}

/** Up to version 1, a mistake was only a warning, and a single command had placeholders. */
function fromVersion1<Stored extends Defaulted>(submission: Stored): Stored {
  const { argv = [], each, list, matrix, shards, replicas, eachResult } = submission;
  const type = list?.type ?? each?.type ?? 'once';
  const isList =
    type !== 'once' || (matrix ?? shards ?? replicas ?? eachResult ?? projectProgramOf(submission)) !== undefined;
  return {
    ...(isList ? submission : withPlaceholdersSpelledOut(submission)),
    ...((isList || argv.some((word) => word.startsWith(':::'))) && { asWritten: true }),
  };
}

function withPlaceholdersSpelledOut<Stored extends Defaulted>(submission: Stored): Stored {
  const { argv = [], outputs = [], env = {}, stdoutTo, on = [] } = submission;
  if (
    ![...argv, ...outputs, ...Object.values(env), stdoutTo ?? ''].some((text) =>
      /\{(file|name|stem|ext|index|line|)\}/.test(text),
    )
  )
    return submission;
  if ([on].flat().join().toLowerCase() === 'all') return { ...submission, each: { type: 'machines' } };

  const fill = (text: string): string =>
    text.replace(/(?<!\$)\{(\{(?:file|name|stem|ext|index|line)\}|index)\}/g, (_, inner: string) =>
      inner === 'index' ? '0' : inner,
    );
  return {
    ...submission,
    argv: argv.map(fill),
    outputs: outputs.map(fill),
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, fill(value)])),
    ...(stdoutTo !== undefined && { stdoutTo: fill(stdoutTo) }),
  };
}

const upgrade = <Stored extends Defaulted>(submission: Stored, version: unknown): Stored =>
  fromVersion1(version === undefined ? fromUnmarked(submission) : submission);

const isCurrent = (version: unknown): boolean => typeof version === 'number' && version >= submissionVersion;

export const upgradeRequest = (request: Record<string, unknown>): Record<string, unknown> =>
  isCurrent(request['version']) ? request : upgrade(fromUnasked(request), request['version']);

interface HasSubmission {
  readonly submission: Defaulted;
}

interface VersionedPlan extends HasSubmission {
  readonly version?: number | undefined;
  readonly workflow?: { readonly steps: readonly HasSubmission[] } | undefined;
  readonly batch?: HasSubmission | undefined;
}

export function upgradePlan<Plan extends VersionedPlan>(plan: Plan): Plan {
  const { version, submission, workflow, batch } = plan;
  if (isCurrent(version)) return plan;
  const steps = workflow?.steps.map((step) => ({ ...step, submission: upgrade(step.submission, version) })) ?? [];
  return {
    ...plan,
    version: submissionVersion,
    submission: upgrade(submission, version),
    ...(workflow && { workflow: { ...workflow, steps } }),
    ...(batch && { batch: { ...batch, submission: upgrade(batch.submission, version) } }),
  };
}
