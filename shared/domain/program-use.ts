/** A program with the features that a job needs of it: encoders, picture formats or languages. */
export interface ProgramUse {
  readonly program: string;
  readonly features: readonly string[];
}

export const programUsesMax = 8;

export const formatProgramUse = ({ program, features }: ProgramUse): string =>
  features.length === 0 ? program : `${program}[${features.join(',')}]`;

/** The program in a requirement or a use, such as `ffmpeg>=6` or `ffmpeg[libx264]`. */
export const programNameIn = (text: string): string => text.replace(/[<>=[].*/, '');

/** The program that finds out a job's tasks and files by itself, if any: that of `blender[project]`. */
export const projectProgramOf = ({
  uses = [],
}: {
  readonly uses?: readonly string[] | undefined;
}): string | undefined => uses.filter((use) => use.endsWith('[project]')).map(programNameIn)[0];
