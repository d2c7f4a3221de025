/**
 * Decides what happens to one file on the submitter, from what its task was given, what it returned and what is there now. Every
 * form of job uses these rules, and `docs/reference/file-fates.md` is generated from them.
 */

/** The inputs of the rules. "Here" is the file's path on the submitter. An absent flag counts as false. */
export interface FileFacts {
  /** What the task did. A `leftover` was not sent, and an earlier command left all or a part of it on the worker. */
  readonly returned: 'created' | 'edited' | 'unchanged' | 'deleted' | 'leftover';
  /** What is at the path now: the version that the task was `given`, the one that it `returned`, or something else. */
  readonly here: 'nothing' | 'given' | 'returned' | 'other' | 'folder';
  /** Which task wrote what is there, if it is an unedited result. A `sibling` is another task of the same job. An earlier job's result that cannot be made again has none. */
  readonly producer?: 'this-task' | 'sibling' | 'earlier-run' | 'later-run' | 'other-job' | undefined;
  /** What is there was written or touched after the job was submitted. */
  readonly isRecent?: boolean;
  /** The task was given the file from this very path. */
  readonly isFromHere?: boolean;
  /** The task has edited the file from this path, which another job or the user has changed since the task got it. Under a lock, creating it counts too. */
  readonly isStaleEdit?: boolean;

  /** The job has no `--no-apply`, or `skein apply` is run. */
  readonly apply?: boolean;
  readonly overwrite?: boolean;
  /** The job is expected to edit its inputs: it runs in a project without `--no-apply`, or `--output` or `--state` names them. */
  readonly editsInputs?: boolean;
  /** The task returns every file that it created or changed, and not only those that `--output` names. */
  readonly returnsCreatedFiles?: boolean;
  /** In a project: the file was not sent, and `--output` names it. */
  readonly isExpectedOutput?: boolean;
  /** False for a job that was stored by a release up to 0.8, or whose files a browser has uploaded. */
  readonly replacesEarlierResults?: boolean;

  /** The task only added lines, which can be added here too. */
  readonly isAppend?: boolean;
  /** The task appended to a file of the user's that it was not given. */
  readonly lacksOldLines?: boolean;
  /** The file is a log that the command does not name, so its program may have appended to it. */
  readonly mayBeAppendedLog?: boolean;
  /** The file would land among the settings in the user's home folder, and `--output` does not name it. */
  readonly isHomeSetting?: boolean;
  /** The file belongs to a database that is open here, or was when its program crashed. */
  readonly isOpenDatabase?: boolean;
  /** Another result of this task has a name that this file system treats as the same name. */
  readonly isNameTaken?: boolean;

  readonly hasTaskFailed?: boolean;
  /** Other tasks were given the file too, and not all of them have succeeded. In a project, every task is given every file. */
  readonly isStillNeeded?: boolean;
  /** A file that the task created or changed is not here under its own name. */
  readonly lacksResults?: boolean;
  /** The task returned the file under a name that differs only in letter case, which this disk ignores. */
  readonly isRespelled?: boolean;
  /** The task deleted a folder that is not empty here. */
  readonly isNonEmptyFolder?: boolean;
  /** Another task deleted a file with the same content, and neither task returned any results. */
  readonly isTwin?: boolean;
  /**
   * The task may have moved the file out of the folder that was sent: it has left a file outside, or the command names a folder
   * there, and no result stands for the file.
   */
  readonly mayHaveMovedOutside?: boolean;
  /** The user has run `skein apply`. */
  readonly isConfirmed?: boolean;
  /** The user has run `skein apply --force`. */
  readonly isForced?: boolean;
}

/** Why a result is saved beside the file that has its name. */
export type BesideReason = 'setting' | 'input-gone' | 'old-lines' | 'in-use' | 'sibling' | 'changed' | 'existing';
/** Why a file stays although its task deleted it. */
export type KeepReason =
  | 'task-failed'
  | 'not-from-here'
  | 'changed'
  | 'in-use'
  | 'results-missing'
  | 'still-needed'
  | 'twins'
  | 'moved-outside'
  | 'not-empty';

/**
 * What to do with the file. `beside` saves the result under another name, whereas `set-aside` renames the existing file
 * and gives the result its name.
 */
export type Fate =
  | { readonly action: 'none' | 'write' | 'append' | 'replace' | 'set-aside' | 'delete' | 'rename' }
  | { readonly action: 'beside'; readonly reason: BesideReason }
  | { readonly action: 'keep'; readonly reason: KeepReason };

interface Rule {
  /** The condition as the manual prints it. */
  readonly when: string;
  readonly holds: (facts: FileFacts) => boolean | undefined;
  readonly fate: Fate;
}

const act = (action: Exclude<Fate, { reason: unknown }>['action']): Fate => ({ action });
const beside = (reason: BesideReason): Fate => ({ action: 'beside', reason });
const keep = (reason: KeepReason): Fate => ({ action: 'keep', reason });

/** The rules for a file or link that the task returned. The first rule that holds decides. */
export const resultRules: readonly Rule[] = [
  {
    when: 'it is a hidden file or folder in your home folder, and `--output` does not name it',
    holds: (facts) => facts.isHomeSetting,
    fate: beside('setting'),
  },
  {
    when: 'the task left its input as it was, and you have changed or deleted yours since',
    holds: (facts) =>
      facts.returned === 'unchanged' &&
      (facts.here === 'nothing' ? facts.isFromHere : facts.here !== 'returned' && facts.isRecent) &&
      (facts.returnsCreatedFiles || !facts.overwrite),
    fate: act('none'),
  },
  {
    when: 'you have deleted the input, and the job has no `--overwrite`',
    holds: (facts) => facts.here === 'nothing' && facts.isFromHere && !facts.overwrite,
    fate: beside('input-gone'),
  },
  {
    when: 'the task [only added lines](inputs-and-results.md#appended-lines)',
    holds: (facts) => facts.isAppend && !facts.isNameTaken && facts.here !== 'folder',
    fate: act('append'),
  },
  {
    when: 'the task appended to a file that it was not given',
    holds: (facts) => facts.lacksOldLines,
    fate: beside('old-lines'),
  },
  {
    when: 'the task edited a version that another job or you have changed since, even to the same content',
    holds: (facts) => facts.isStaleEdit,
    fate: beside('changed'),
  },
  {
    when: 'the name is free, or the file already has this content',
    holds: (facts) => facts.here === 'nothing' || facts.here === 'returned',
    fate: act('write'),
  },
  {
    when: 'a folder is in the way, or another result of the task has the same name on this system',
    holds: (facts) => facts.here === 'folder' || facts.isNameTaken,
    fate: beside('existing'),
  },
  {
    when: 'the file belongs to an SQLite database that is open here',
    holds: (facts) => facts.isOpenDatabase && facts.returned !== 'unchanged',
    fate: beside('in-use'),
  },
  {
    when: 'another task of the job has written the file, unless the job has both `--no-apply` and `--output`',
    holds: (facts) => facts.producer === 'sibling' && (facts.apply || facts.returnsCreatedFiles),
    fate: beside('sibling'),
  },
  {
    when: 'your file is the version that the task was given, and the job has no `--no-apply`, has `--overwrite`, or is no project and has an `--output`; also if `--state` names the file',
    holds: (facts) => facts.here === 'given' && (facts.apply || facts.overwrite || facts.editsInputs),
    fate: act('replace'),
  },
  {
    when: 'the file is newer than the job: you have saved it, a later run of the job has, or another job has and this one has no `--output`',
    holds: ({ producer, isRecent, returnsCreatedFiles }) =>
      producer === 'later-run' ||
      (isRecent && (producer === undefined || (returnsCreatedFiles && producer !== 'earlier-run'))),
    fate: beside('changed'),
  },
  {
    when: 'the file is yours, and the result may continue another: a `.log` file that the command does not name, or a file that an earlier command left on the worker',
    holds: (facts) => facts.producer === undefined && (facts.mayBeAppendedLog || facts.returned === 'leftover'),
    fate: beside('existing'),
  },
  {
    when: 'the file is an earlier result that nobody has edited and that [can be made again](../your-files.md#what-comes-back), the job has `--overwrite`, or it is a project without `--no-apply` and `--output` names the file',
    holds: ({ producer, replacesEarlierResults, overwrite, isExpectedOutput }) =>
      (producer !== undefined && replacesEarlierResults) || producer === 'this-task' || overwrite || isExpectedOutput,
    fate: act('replace'),
  },
  {
    when: 'the file is such an earlier result, and the job’s files were dropped into a browser, or the job or its schedule was created before Skein 0.9',
    holds: (facts) => facts.producer !== undefined,
    fate: act('set-aside'),
  },
  { when: 'the task left its input as it was', holds: (facts) => facts.returned === 'unchanged', fate: act('none') },
  { when: 'any other file is in the way', holds: () => true, fate: beside('existing') },
];

/** The rules for an input that the task deleted or renamed. With `--no-apply`, they say what `skein apply` would do. */
export const deletionRules: readonly Rule[] = [
  { when: 'the task failed', holds: (facts) => facts.hasTaskFailed, fate: keep('task-failed') },
  {
    when: 'the file was not sent from this path, lies behind a link, or the job has `--into` or `--split`',
    holds: (facts) => !facts.isFromHere,
    fate: keep('not-from-here'),
  },
  { when: 'the file is gone here too', holds: (facts) => facts.here === 'nothing', fate: act('none') },
  { when: 'only the letter case of its name has changed', holds: (facts) => facts.isRespelled, fate: act('rename') },
  {
    when: 'your file is no longer the version that the task was given',
    holds: (facts) => facts.here !== 'given' && !facts.isForced,
    fate: keep('changed'),
  },
  {
    when: 'the file belongs to an SQLite database that is open here',
    holds: (facts) => facts.isOpenDatabase,
    fate: keep('in-use'),
  },
  {
    when: 'a file that the task created or changed, ignored ones included, is not here under its own name',
    holds: (facts) => facts.lacksResults && !facts.isForced,
    fate: keep('results-missing'),
  },
  {
    when: 'other tasks were given the file too, and the job has not succeeded',
    holds: (facts) => facts.isStillNeeded,
    fate: keep('still-needed'),
  },
  {
    when: 'another task deleted a file with the same content, neither returned anything, and you have not run `skein apply`',
    holds: (facts) => facts.isTwin && !facts.isConfirmed,
    fate: keep('twins'),
  },
  {
    when: 'the task [may have moved it out of its folder](undo.md#edits-and-deletions), and you have not run `skein apply`',
    holds: (facts) => facts.mayHaveMovedOutside && !facts.isConfirmed,
    fate: keep('moved-outside'),
  },
  {
    when: 'it is a folder that is not empty here',
    holds: (facts) => facts.isNonEmptyFolder && !facts.isForced,
    fate: keep('not-empty'),
  },
  { when: 'otherwise', holds: () => true, fate: act('delete') },
];

export function fateOf(facts: FileFacts): Fate {
  const rules = facts.returned === 'deleted' ? deletionRules : resultRules;
  return rules.find(({ holds }) => holds(facts) === true)?.fate ?? beside('existing');
}
