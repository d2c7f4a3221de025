import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { digestOf } from '../machine/digest.ts';

/** The keys under which jobs share their run times. */
interface CommandKind {
  /** Digest of the executable and its arguments, with placeholders unexpanded. */
  readonly command: string;
  /** Digest of the words that name the code that runs. */
  readonly program: string;
  /** Whether the command has placeholders. */
  readonly varies: boolean;
}

const kinds = new WeakMap<JobSpec, CommandKind>();

export function commandKindOf(spec: JobSpec): CommandKind {
  const { slots, argv, digests } = spec;
  const kind = kinds.get(spec) ?? {
    command: digestOf([slots, digests?.command ?? argv]),
    program: digestOf([slots, digests ? (digests.program ?? argv.slice(0, 1)) : programWords(argv)]),
    varies: digests?.varies ?? hasPlaceholders(argv),
  };
  kinds.set(spec, kind);
  return kind;
}

export const hasPlaceholders = (argv: readonly string[]): boolean => argv.some((word) => /\{\w+\}/.test(word));

/** Equal for jobs of the same name, on machines that may see it and on those that may not. */
export const nameKeyOf = ({ name, digests }: JobSpec): string => digests?.name ?? name;

/** The name of an interpreter or a wrapper says nothing about the work. Its script does, or else all its arguments. */
export function programWords(argv: readonly string[]): readonly string[] {
  const [executable = '', first = ''] = argv;
  if (isCommandLauncher(executable)) return /^[\w./\\][\w./\\-]*\.[a-z]+$/i.test(first) ? [executable, first] : argv;
  const runsCode =
    /^(-e|--eval|run|exec)$/.test(first) || argv.some((word) => /^\w{2,}$/.test(word) && isCommandLauncher(word));
  return runsCode ? argv : [executable];
}
