/** Splits a job's specification into what every member may see, and what only those see who may read or run the job. */
import { win32 } from 'node:path';
import * as z from 'zod/mini';
import { hiddenText, publicProgramOf, type CommandDigests } from '../../../../shared/domain/hidden-command.ts';
import { commandHashIn, withHiddenValues } from '../../../../shared/domain/job-variables.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { hasPlaceholders, programWords } from '../../../core/tasks/command-kinds.ts';
import { isPoolWorker } from '../../../core/tasks/fairness/shares.ts';

export const privateFieldsSchema = z.object({
  name: z.string(),
  argv: z.array(z.string()),
  outputs: z.array(z.string()),
  setup: z.optional(z.string()),
  stdoutTo: z.optional(z.string()),
  state: z.optional(z.string()),
  workdir: z.optional(z.string()),
  /** See `withHiddenValues`. */
  commandHash: z.optional(z.string()),
});
type PrivateFields = z.infer<typeof privateFieldsSchema>;

/** The log only says whether a job has these. */
const optionalTexts = ['setup', 'stdoutTo', 'state', 'workdir'] as const;

export function privateFieldsOf({ name, argv, outputs, setup, stdoutTo, state, workdir, env }: JobSpec): PrivateFields {
  const commandHash = commandHashIn(env);
  return { name, argv: [...argv], outputs: [...outputs], setup, stdoutTo, state, workdir, commandHash };
}

export const withPrivateFields = (
  { encrypted: _encrypted, ...redacted }: JobSpec,
  { commandHash = '', ...fields }: PrivateFields,
): JobSpec => ({ ...redacted, ...fields, env: withHiddenValues(redacted.env, commandHash) });

/** `publicName` is undefined if the user has not chosen one. */
export function redact(spec: JobSpec, publicName: string | undefined, digest: (value: unknown) => string): JobSpec {
  const { argv, name, env, outputs } = spec;
  const program = programOf(argv);
  const words = programWords(argv);
  const digests: CommandDigests = {
    command: digest(argv),
    ...(words.length > 1 && { program: digest(words) }),
    ...(publicName === undefined && { name: digest(name) }),
    varies: hasPlaceholders(argv),
    isPoolWorker: isPoolWorker(spec),
  };
  return {
    ...spec,
    ...Object.fromEntries(optionalTexts.flatMap((field) => (spec[field] === undefined ? [] : [[field, hiddenText]]))),
    name: publicName ?? win32.basename(program).slice(0, name.length),
    argv: argv.length === 1 && argv[0] === program ? argv : [program, hiddenText],
    env: withHiddenValues(env, ''),
    outputs: outputs.length === 0 ? [] : [hiddenText],
    digests,
  };
}

/** A whole command line that was passed as one word fails, but has its arguments in it. */
function programOf([program = '', ...others]: readonly string[]): string {
  if (others.length > 0) return program.replace(/^(\w+)=.*/s, '$1');
  // The path of a program may have spaces.
  return win32.isAbsolute(program) ? program.replace(/\s+-\S.*/s, '') : publicProgramOf(program);
}

const lettersOf = (text: string): string => text.replaceAll(/[^\p{L}\p{N}]/gu, '');

/**
 * Whether a name only repeats the command: the start of it or of its shell code, or a file that it writes. Clients choose
 * such names for a job that has none, and stored plans keep them.
 */
export function repeatsCommand(name: string, argv: readonly string[], outputs: readonly string[]): boolean {
  const lines = [argv.join(' '), ...argv.filter((word) => /\s/.test(word))];
  const start = lettersOf(name);
  if (start !== '' && lettersOf(publicProgramOf(argv[0] ?? '')).startsWith(start)) return false;
  return (
    lines.some((line) => lettersOf(line).startsWith(start)) || outputs.some((path) => win32.basename(path) === name)
  );
}
