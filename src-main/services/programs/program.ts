/** All that the engine may know about a program. CONTRIBUTING.md shows how to add one. */
import type { InstallHints } from '../../../shared/contract/known-programs.ts';
import type { ExecutableVersionProbe } from '../../ports/executable-version.ts';
import type { SelectedFile } from '../files/inputs/folder-walk.ts';
import type { FileFormat } from '../files/pieces/file-format.ts';
import type { Verifier } from './conversion.ts';
import type { FilePlaceholder, Planner } from './planning.ts';

export interface Program {
  /** The first word of its commands. */
  readonly name: string;
  /** Only a program that has this can be named in a job's `uses`. */
  readonly installation?: ProgramInstallation;
  /** The only argument that prints its version. Without it, the usual ones are tried. */
  readonly versionArgument?: string;
  readonly features?: Features;
  /** A first estimate of the memory that one task needs. */
  readonly peakMegabytes?: (features: readonly string[]) => number;
  /** Any command may use these. */
  readonly placeholders?: readonly FilePlaceholder[];
  /** Plans the jobs that have `NAME[project]` in their `uses`. */
  readonly planner?: Planner;
  /** Fits a task's command to the version on its worker. */
  readonly adaptCommand?: (argv: readonly string[], versionOf: ExecutableVersionProbe) => Promise<readonly string[]>;
  /** Present if processes that share a profile disturb each other. Each task then gets a temporary one. */
  readonly profile?: ProgramProfile;
  /** Returns a percentage if the output is this program's. It is asked about every task, since a script may start it. */
  readonly progress?: (sample: OutputSample) => number | null;
  /** Matches its error line for an input that is damaged or of the wrong kind. Like `progress`, it is tried for every task. */
  readonly unreadableInput?: RegExp;
  /** The kind of file that it splits and joins, whichever program works on the pieces. */
  readonly format?: FileFormat;
  /** For `--verify`. It is chosen by the command, so that a submitter cannot choose what else runs on a worker. */
  readonly verify?: Verifier;
}

type Variables = Readonly<Record<string, string>>;

/** The folder in which a program keeps a user's settings and state. */
export interface ProgramProfile {
  /** Whether a task's variables name a profile already. */
  isChosenBy(env: Variables): boolean;
  /** The variables that make `folder` the profile. */
  variables(folder: string): Variables;
  /** The folder with the settings of this machine's user, if there is one. */
  userSettings(env: Variables): string | undefined;
  /** Fills a new profile from that folder. */
  copySettings(source: string, folder: string): Promise<void>;
}

export interface ProgramInstallation extends InstallHints {
  /** By platform, where it is installed without being on the PATH. A path may start with a variable, and a name may have one `*`. */
  readonly folders?: Readonly<Record<string, readonly string[]>>;
  readonly nameOnWindows?: string;
  /** Other commands that come with it. */
  readonly companions?: readonly string[];
  /** Absent if no package works. */
  readonly download?: ProgramDownload;
}

interface ProgramDownload {
  readonly packages: readonly string[];
  /** For Linux x64. The exact size is known only after a download of the channel's index. */
  readonly megabytes: number;
  /** Present if other programs do the work: the main one, and the Python script in this program's `scripts` that drives them. */
  readonly substitute?: { readonly title: string; readonly script: string };
}

/** What one installation has and another lacks: encoders, picture formats or languages. */
export interface Features {
  /** A feature is present if `argv` succeeds and prints a line that matches. Feature names have no special characters. */
  test(feature: string): { readonly argv: readonly string[]; readonly line: string };
  /** A feature to test before any job asks. Only with it are outputs stored, so omit it if features are data files. */
  readonly usual?: string;
  /** What to ask machines for, given those that a job names and its files. */
  needed?(
    named: readonly string[],
    files: readonly Pick<SelectedFile, 'path' | 'absolute'>[],
  ): Promise<readonly string[]>;
}

/** A process's command line and a sample of what it has printed so far. */
export interface OutputSample {
  readonly command: string;
  /** The first part of the output. */
  readonly begin: string;
  /** The last part of the output. */
  readonly end: string;
}
