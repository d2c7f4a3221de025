import { knownProgramSchema, type KnownProgram } from '../../../shared/contract/known-programs.ts';
import { formatPackageNames } from '../../../shared/domain/environment.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import type { ProgramUse } from '../../../shared/domain/program-use.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ExecutableVersionProbe } from '../../ports/executable-version.ts';
import type { SelectedFile } from '../files/inputs/folder-walk.ts';
import type { FileFormat } from '../files/pieces/file-format.ts';
import type { FilePlaceholder } from './planning.ts';
import type { OutputSample, Program, ProgramInstallation, ProgramProfile } from './program.ts';

const featuresMax = 8;

/** Returns a command's standard output; null if it fails. An earlier output will do if it `suffices`. */
type RunCheck = (argv: readonly string[], suffices: (output: string) => boolean) => Promise<string | null>;

/** The engine's only way to the programs. Where several could answer, the first one does. */
export class ProgramRegistry {
  readonly all: readonly Program[];
  readonly formats: readonly FileFormat[];
  readonly placeholders: readonly FilePlaceholder[];

  constructor(programs: readonly Program[]) {
    this.all = programs;
    this.formats = programs.flatMap(({ format }) => format ?? []);
    this.placeholders = programs.flatMap(({ placeholders = [] }) => placeholders);
  }

  get(name: string | undefined): Program | undefined {
    return this.all.find((program) => program.name === name);
  }

  installationOf(name: string | undefined): ProgramInstallation | undefined {
    return this.get(name)?.installation;
  }

  /** The packages that bring a command, which may be a program's companion. */
  packagesFor(command: string): readonly string[] {
    const program =
      this.all.find(({ installation }) => installation?.companions?.includes(command)) ?? this.get(command);
    return program?.installation?.download?.packages ?? [];
  }

  /** A program goes by its usual name, rather than by those of its packages. */
  titleOfPackages(packages: readonly string[]): string {
    const names = formatPackageNames(packages.toSorted());
    const known = this.all
      .map(({ installation }) => installation)
      .find((each) => each?.download && formatPackageNames(each.download.packages.toSorted()) === names);
    return known?.download?.substitute?.title ?? known?.title ?? formatPackageNames(packages);
  }

  describe(): KnownProgram[] {
    return this.all.flatMap(({ name, installation, planner }) =>
      installation
        ? knownProgramSchema.parse({ ...installation, name, callerVariables: planner?.callerVariables ?? [] })
        : [],
    );
  }

  /** Parses `tesseract[osd,eng+deu]`. Throws `bad-input`. */
  readonly parseUse = (text: string): ProgramUse => {
    const [, program = '', listed = ''] = /^\s*(\w+)\s*(?:\[([\w\s,+/-]{0,150})\])?\s*$/.exec(text) ?? [];
    const features = [...new Set(listed.match(/\w[\w/-]*/g))];
    if (this.installationOf(program) !== undefined && features.length <= featuresMax) return { program, features };
    const names = this.describe().map(({ name }) => name);
    throw usageError(
      msg('packages.unknownUse', { text }),
      msg('packages.knownPrograms', { programs: names.join(', ') }),
    );
  };

  /** Adds the features that reading these files takes. */
  async completeUse(
    { program, features }: ProgramUse,
    files: readonly Pick<SelectedFile, 'path' | 'absolute'>[],
  ): Promise<ProgramUse> {
    return { program, features: (await this.get(program)?.features?.needed?.(features, files)) ?? features };
  }

  async missingFeatures({ program, features }: ProgramUse, run: RunCheck): Promise<readonly string[]> {
    const missing: string[] = [];
    for (const feature of features) {
      const test = this.get(program)?.features?.test(feature);
      if (test === undefined) continue;
      const suffices = (output: string): boolean => new RegExp(`^${test.line}`, 'im').test(output);
      if (!suffices((await run(test.argv, suffices)) ?? '')) missing.push(feature);
    }
    return missing;
  }

  /** The memory that a task with these programs is assumed to need until one has been measured; 0 if unknown. */
  assumedPeakBytes(uses: readonly string[]): number {
    const peaks = uses
      .map(this.parseUse)
      .map(({ program, features }) => this.get(program)?.peakMegabytes?.(features) ?? 0);
    return 1_024 ** 2 * Math.max(0, ...peaks);
  }

  async adaptCommand(argv: readonly string[], versionOf: ExecutableVersionProbe): Promise<readonly string[]> {
    return this.get(argv[0])?.adaptCommand?.(argv, versionOf) ?? argv;
  }

  profileNeededWith(env: Readonly<Record<string, string>>): ProgramProfile | undefined {
    return this.all.find(({ profile }) => profile?.isChosenBy(env) === false)?.profile;
  }

  reportsUnreadableInput(errorLine: string): boolean {
    return this.all.some(({ unreadableInput }) => unreadableInput?.test(errorLine));
  }

  /** Derives a percentage from ordinary output. Returns null if no program recognises it. */
  progressOf(sample: OutputSample): number | null {
    for (const { progress } of this.all) {
      const percent = progress?.(sample) ?? null;
      if (percent !== null && percent >= 0 && percent <= 100) return Math.round(percent * 10) / 10;
    }
    return null;
  }
}
