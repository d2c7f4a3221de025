/**
 * Decides whether a task gets a path of the submitter's. `docs/protocols/view-consent.md` has these rules as a table, and a test
 * compares the two.
 */

/** `change` stands for creating, editing, renaming and deleting. */
export type Access = 'exists' | 'list' | 'open' | 'change';

/** The inputs of the rules. They describe a resolved path, which leads through no link. An absent flag counts as false. */
export interface ConsentFacts {
  readonly access: Access;
  readonly isFolder?: boolean;
  /** Nothing is at the path. Only a change can be about such a path. */
  readonly isNew?: boolean;

  /** The user has typed this very path. */
  readonly isTyped?: boolean;
  /** It is the job's folder or its repository. */
  readonly isJobFolder?: boolean;
  /** It lies in the job's folder, in its repository or in a typed folder. `wide` if all of those that contain it are wide. */
  readonly within?: 'narrow' | 'wide' | undefined;
  /** A task has to pass it on the way to the job's folder, a typed path, the home or the fonts. */
  readonly isOnTheWay?: boolean;

  /** In `/proc`, `/sys` or `/dev`. */
  readonly isKernelFile?: boolean;
  readonly isNodeState?: boolean;
  readonly isKey?: boolean;
  readonly isSecret?: boolean;
  readonly isExcluded?: boolean;
  /** Git ignores it by a pattern whose files the user has told to stay. */
  readonly isStaying?: boolean;
  /** It belongs to installed dependencies, and the worker has another system or processor, or the job installs its own. */
  readonly isUnfitDependency?: boolean;

  /** A hidden file directly in the home, a file in `~/.config` or one of its subfolders, or the file to which such a name links. Also all data. */
  readonly isSetting?: boolean;
  /** A program's file or folder in `~/.local/share`, at any depth. */
  readonly isData?: boolean;
  /** One of the home's hidden folders and caches, or an entry of one. The job's folder and typed folders do not count. */
  readonly isHiddenInHome?: boolean;
  readonly isFont?: boolean;
  /** `/tmp`, or what lies in it, apart from the entries that hold the job's folder or a typed path. */
  readonly isPrivateTemporary?: boolean;
  readonly isAtTopOfTemporary?: boolean;

  /** The user's answer about this very path. */
  readonly answer?: 'yes' | 'no' | undefined;
  /** The user has answered "its folder" for a folder that contains it. */
  readonly isInSentFolder?: boolean;

  readonly isSingleTask?: boolean;
  readonly isOnSubmitter?: boolean;
  /** Somebody follows the job on a terminal or in the window. */
  readonly isSomebodyThere?: boolean;
}

export type AskReason = 'setting' | 'secret' | 'wide' | 'elsewhere';
/** `workers-own`: the task has the worker's folder in that place. */
export type AbsentReason = 'workers-own' | 'node-state' | 'key' | 'excluded' | 'declined' | 'dependencies' | 'setting';

/** For a change, `send` means that it may be delivered, and `absent` that it stays on the worker. */
export type Verdict =
  | { readonly action: 'send' }
  | { readonly action: 'ask'; readonly reason: AskReason }
  | { readonly action: 'absent'; readonly reason: AbsentReason };

interface Rule {
  /** The condition as the protocol's page prints it. */
  readonly when: string;
  readonly holds: (facts: ConsentFacts) => boolean | undefined;
  readonly verdict: Verdict;
}

const send: Verdict = { action: 'send' };
const ask = (reason: AskReason): Verdict => ({ action: 'ask', reason });
const absent = (reason: AbsentReason): Verdict => ({ action: 'absent', reason });

/** The first rule that holds decides. */
export const consentRules: readonly Rule[] = [
  {
    when: 'it is in `/proc`, `/sys` or `/dev`',
    holds: (facts) => facts.isKernelFile,
    verdict: absent('workers-own'),
  },
  {
    when: 'it belongs to the home of a Skein node',
    holds: (facts) => facts.isNodeState,
    verdict: absent('node-state'),
  },
  {
    when: 'it is a key, unless the task runs on the submitter, creates it, or changes one that was typed',
    holds: (facts) =>
      facts.isKey && !facts.isOnSubmitter && !(facts.access === 'change' && (facts.isNew || facts.isTyped)),
    verdict: absent('key'),
  },
  {
    when: '`--exclude` or a `.skeinignore` file matches it',
    holds: (facts) => facts.isExcluded,
    verdict: absent('excluded'),
  },
  { when: 'the user has typed it', holds: (facts) => facts.isTyped, verdict: send },
  {
    when: "the task looks for, or creates, a folder on the way to the job's folder, a typed path, the home or the fonts",
    holds: (facts) => facts.isOnTheWay && (facts.access === 'exists' || facts.isNew),
    verdict: send,
  },
  {
    when: "the task changes the home's hidden folders, or a settings file that is no data",
    holds: (facts) => facts.access === 'change' && ((facts.isSetting && !facts.isData) || facts.isHiddenInHome),
    verdict: absent('workers-own'),
  },
  {
    when: 'the user has answered no for it; a folder still exists',
    holds: (facts) => facts.answer === 'no' && !(facts.access === 'exists' && facts.isFolder),
    verdict: absent('declined'),
  },
  { when: 'the user has answered yes for it', holds: (facts) => facts.answer === 'yes', verdict: send },
  {
    when: 'git ignores it by a pattern that the user has told to stay, and the task does not change it',
    holds: (facts) => facts.isStaying && facts.access !== 'change',
    verdict: absent('declined'),
  },
  {
    when: 'it is an installed dependency that does not fit the worker, and the task does not change it',
    holds: (facts) => facts.isUnfitDependency && facts.access !== 'change',
    verdict: absent('dependencies'),
  },
  {
    when: "the job's only task creates it at the top of `/tmp`",
    holds: (facts) => facts.access === 'change' && facts.isAtTopOfTemporary && facts.isSingleTask,
    verdict: send,
  },
  {
    when: 'it is hidden in the home and no font, or in the private part of `/tmp` and no change in a folder there',
    holds: (facts) =>
      !facts.isFont &&
      (facts.isHiddenInHome ||
        (facts.isPrivateTemporary && (facts.access !== 'change' || facts.isAtTopOfTemporary || facts.isOnTheWay))),
    verdict: absent('workers-own'),
  },
  { when: 'the task runs on the submitter', holds: (facts) => facts.isOnSubmitter, verdict: send },
  {
    when: 'it is data, and either a folder that the task looks for, or in a folder with a yes and new or no secret',
    holds: (facts) =>
      facts.isData &&
      ((facts.access === 'exists' && facts.isFolder) || (facts.isInSentFolder && (facts.isNew || !facts.isSecret))),
    verdict: send,
  },
  {
    when: 'it is a settings file that the task does not change, and nobody is there to answer',
    holds: (facts) => facts.isSetting && facts.access !== 'change' && !facts.isSomebodyThere,
    verdict: absent('setting'),
  },
  { when: 'the task only asks whether it exists', holds: (facts) => facts.access === 'exists', verdict: send },
  {
    when: 'it looks like a secret, and the task does not create it',
    holds: (facts) => facts.isSecret && !facts.isNew,
    verdict: ask('secret'),
  },
  { when: 'it is a settings file', holds: (facts) => facts.isSetting, verdict: ask('setting') },
  {
    when: "it is in the job's folder, its repository or a typed folder, and that is not wide",
    holds: (facts) => facts.within === 'narrow',
    verdict: send,
  },
  { when: 'the user has answered yes for its folder', holds: (facts) => facts.isInSentFolder, verdict: send },
  { when: 'the task reads a font', holds: (facts) => facts.isFont && facts.access !== 'change', verdict: send },
  {
    when: "the task lists the job's wide folder, or changes something in a wide folder that is the job's or was typed",
    holds: (facts) =>
      facts.access === 'list' ? facts.isJobFolder : facts.access === 'change' && facts.within === 'wide',
    verdict: send,
  },
  { when: 'it is in such a wide folder', holds: (facts) => facts.within === 'wide', verdict: ask('wide') },
  { when: 'otherwise', holds: () => true, verdict: ask('elsewhere') },
];

export const verdictOf = (facts: ConsentFacts): Verdict =>
  consentRules.find(({ holds }) => holds(facts) === true)?.verdict ?? ask('elsewhere');
