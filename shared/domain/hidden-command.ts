/** How a job's command and its failures appear in the log, which every member keeps. */

/** Stands for a text that is not shown. */
export const hiddenText = '…';

/** What the scheduler needs to know of a command. Only the submitter can compute the digests, so nobody can test guesses. */
export interface CommandDigests {
  readonly command: string;
  /** Absent if the executable alone names the code that runs. */
  readonly program?: string | undefined;
  /** Absent if the job's name is public. */
  readonly name?: string | undefined;
  /** Whether the command has placeholders. */
  readonly varies: boolean;
  readonly isPoolWorker: boolean;
}

/** Whether a job's specification is the log's version, which must never run. */
export const isCommandHidden = ({ encrypted }: { readonly encrypted?: object | undefined }): boolean =>
  encrypted !== undefined;

/** The part of a command's first word that everybody may see. Users also put a variable or a whole command line there. */
export const publicProgramOf = (word: string): string => word.replace(/[\s=].*/s, '');
