import { SvelteSet } from 'svelte/reactivity';
import type { Submission } from '../../shared/contract/submission.ts';
import type { SkeinClient } from '../../shared/contract/client.ts';
import type { JobSchedule } from '../../shared/domain/plan.ts';
import type { PickedEntry } from './chosen-files.ts';
import type { NodeUploadClient } from './browser-upload.svelte.ts';
import { JobInputFiles } from './job-input-files.svelte.ts';
import { DraftFields } from './draft-fields.svelte.ts';
import { findProblems } from './draft-problems.ts';
import { splitAtCommas, splitLines } from './draft-text.ts';
import { toSchedule, toSubmission } from './draft-to-submission.ts';
import { fillFields } from './submission-to-draft.ts';

/** A workflow of several jobs, parsed from text. The form itself holds only one job. */
export interface DraftSteps {
  readonly text: string;
  readonly name: string;
  readonly steps: Parameters<SkeinClient['plans']['follow']>[0]['steps'];
  readonly later?: JobSchedule | undefined;
}

/** The fields that a reload keeps as they are. */
const keptFields = [
  'name',
  'command',
  'chosenShell',
  'cwd',
  'each',
  'globs',
  'lines',
  'rows',
  'hasHeader',
  'queue',
  'numbers',
  'inputs',
  'project',
  'exclude',
  'gitignore',
  'outputs',
  'noOutput',
  'outputFolder',
  'overwrite',
  'resultsTo',
  'env',
  'on',
  'needs',
  'notOn',
  'prefer',
  'assign',
  'policy',
  'priority',
  'newOnly',
  'firstOnly',
  'lock',
  'retries',
  'timeoutMinutes',
  'stopAfter',
  'after',
  'gather',
  'slots',
  'memory',
  'copied',
  'when',
  'time',
  'timeZone',
  'skipMissed',
  'overlap',
  'steps',
  'planId',
  'note',
  'history',
] as const satisfies readonly (keyof SubmitDraft)[];

/** A draft as plain data. */
export interface DraftSnapshot {
  readonly fields: Partial<Pick<SubmitDraft, (typeof keptFields)[number]>>;
  readonly shownOptions: readonly string[];
  readonly ownCwd: string;
  readonly files: Pick<JobInputFiles, 'taken' | 'names'>;
}

/** The state of the submit form. It lives as long as the window, so leaving the page loses nothing. */
export class SubmitDraft extends DraftFields {
  /** A workflow, which replaces all the other fields. */
  steps = $state.raw<DraftSteps | null>(null);
  /** The schedule that this draft changes. */
  planId = $state<number | null>(null);

  /** The value of `cwd` before it was replaced by the folder of the picked files. */
  #ownCwd = '';

  /** The ids of the options that the form shows, in the order in which they were added. */
  readonly shownOptions = new SvelteSet<string>();
  /** What the copy of another machine's job still lacks. */
  note = $state('');

  /** The commands that were run, for the arrow keys. */
  history: readonly string[] = [];

  readonly problems = $derived.by(() => findProblems(this));
  readonly submission = $derived.by(() => toSubmission(this));
  readonly plan = $derived.by(() => toSchedule(this));

  /** Fills the form from a job's original submission and its schedule. */
  fill(submission: Submission, schedule?: JobSchedule): void {
    this.clear();
    fillFields(this, submission, schedule);
  }

  snapshot(): DraftSnapshot {
    return {
      fields: Object.fromEntries(keptFields.map((name) => [name, this[name]])),
      shownOptions: [...this.shownOptions],
      ownCwd: this.#ownCwd,
      files: { taken: this.files.taken, names: this.files.names },
    };
  }

  /** Fills a new draft. */
  restore({ fields, shownOptions, ownCwd, files }: DraftSnapshot): void {
    Object.assign(this, fields);
    // Release 0.9 stored each list of machines as one text with commas.
    if (typeof fields.on === 'string') {
      this.on = splitAtCommas(fields.on);
      this.notOn = splitAtCommas(this.notOn).join('\n');
      this.prefer = splitAtCommas(this.prefer).join('\n');
    }
    for (const option of shownOptions) this.shownOptions.add(option);
    this.#ownCwd = ownCwd;
    if (files.taken !== null) this.files.reuse(files.taken, files.names);
  }

  get isEmpty(): boolean {
    const typed = [this.command, this.name, this.globs, this.lines, this.rows, this.env, this.inputs, this.outputs];
    return typed.every((text) => text === '') && this.steps === null && this.files.chosen.length === 0;
  }

  /** Whether the tasks are for the dropped or picked files, rather than for others typed in since. */
  get hasFiles(): boolean {
    return this.each === 'files' && this.files.taken?.folder === this.cwd;
  }

  /** Adds dropped or picked files to the job, one task each. */
  async takeFiles(node: NodeUploadClient, chosen: readonly PickedEntry[]): Promise<void> {
    if (chosen.length === 0) return;
    if (!this.hasFiles && this.files.coming === null) {
      this.leaveFiles(node);
      this.#ownCwd = this.cwd;
    }
    this.each = 'files';
    const { files } = this;
    const taken = await files.take(node, chosen);
    // The files may have been passed to another job in the meantime.
    if (taken !== null && files === this.files) {
      this.each = 'files';
      this.cwd = taken.folder;
      this.globs = taken.files.join('\n');
    }
  }

  /** Makes one task for each of the files, which are ready. */
  useFiles(files: JobInputFiles): void {
    if (files.taken === null) return;
    this.#resetFilePaths();
    this.adoptFiles(files, this.cwd);
    this.each = 'files';
    this.cwd = files.taken.folder;
    this.globs = files.taken.files.join('\n');
  }

  /** Discards the dropped or picked files. */
  leaveFiles({ client }: Pick<NodeUploadClient, 'client'>): void {
    this.#resetFilePaths();
    this.files.leave(client);
    if (this.each === 'files' && this.globs === '') this.each = 'once';
  }

  /** Takes over the files of another form whose job was moved into this one. */
  adoptFiles(files: JobInputFiles, ownCwd: string): void {
    this.files = files;
    this.#ownCwd = ownCwd;
  }

  /** Removes the files from this form and returns them, for use by another job. */
  passFiles(): JobInputFiles {
    const { files } = this;
    this.#resetFilePaths();
    this.files = new JobInputFiles();
    return files;
  }

  #resetFilePaths(): void {
    if (!this.hasFiles) return;
    if (this.files.taken?.results !== null) this.cwd = this.#ownCwd;
    this.globs = '';
  }

  bringsBack(pattern: string): boolean {
    return splitLines(this.outputs).includes(pattern);
  }

  bringBack(pattern: string, on: boolean): void {
    const others = splitLines(this.outputs).filter((output) => output !== pattern);
    this.outputs = [...others, ...(on ? [pattern] : [])].join('\n');
    this.noOutput = false;
  }

  clear(): void {
    this.#resetFilePaths();
    this.files.clear();
    this.steps = this.planId = null;
    this.name = this.command = this.globs = this.lines = this.rows = this.queue = this.inputs = this.outputs = '';
    this.exclude = this.needs = this.notOn = this.prefer = this.stopAfter = this.after = this.gather = '';
    this.outputFolder = this.resultsTo = this.env = this.lock = this.timeoutMinutes = '';
    this.on = [];
    this.each = 'once';
    this.hasHeader = true;
    this.when = 'now';
    this.time = this.timeZone = this.note = '';
    this.skipMissed = this.overlap = false;
    this.chosenShell = null;
    this.assign = 'coordinator';
    this.policy = 'fastest';
    this.priority = '';
    this.newOnly = this.firstOnly = this.overwrite = this.gitignore = this.noOutput = false;
    this.project = undefined;
    this.retries = 0;
    this.slots = 1;
    this.copied = {};
    this.shownOptions.clear();
    this.memory = '';
  }
}
