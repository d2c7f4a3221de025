/**
 * Turns the fate that `fateOf` chose for a result into steps for the `FolderWriter`, and into remarks for the user.
 * `result-folder.ts` runs the steps.
 */
import { basename, dirname, join } from 'node:path';
import { assert } from '../../../../../shared/assert.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { StagedFile } from '../../../../../shared/domain/task.ts';
import { storedText, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { BesideReason, Fate } from '../../../../core/delivery/file-fate.ts';
import type { ChangeLine, Version } from '../../../../formats/change-log.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { Metadata } from '../../../../ports/user-files.ts';
import { type PathState, readPaths, unreadable } from '../../history/read-paths.ts';
import { isSameVersion } from '../../history/versions.ts';
import { conflictName } from '../../paths/name-suffix.ts';
import { realFolder } from '../../paths/real-path.ts';
import type { Content, Origin, Step } from '../../writer/steps.ts';
import { appendedBytes } from './appended-results.ts';
import { addedText, appendRuleOf, type Findings, hasContentOf, isSavedSince, type TaskFacts } from './file-facts.ts';
import { storeAsItIs } from './kept-contents.ts';
import { creationMode, resultMode } from './result-modes.ts';
import type { PathRules } from './result-paths.ts';
import { contentOf } from './placing-steps.ts';

export interface StepRules extends TaskFacts, Omit<PathRules, 'policy'> {
  /** The results that inherited their permissions from an input. The umask does not apply to them. */
  readonly inheritedModes?: ReadonlySet<string> | undefined;
  /** The user's file that the task has renamed to `name`, if there is one. */
  originOf(name: string): Origin | undefined;
}

/** How one result gets into the folder. */
export interface Placement {
  readonly steps: readonly Step[];
  /** For the user, once the steps have been taken. */
  readonly remarks: readonly Text[];
}

/** A result is also saved beside an existing file if there is no space for the undo copy of that file. */
export type ResultFate = Fate | { readonly action: 'beside'; readonly reason: 'no-room' };

const besideRemarks = {
  setting: 'results.wouldChangeSettings',
  'input-gone': 'files.inputDeleted',
  'old-lines': 'results.appendedBeside',
  sibling: 'results.existingFileKept',
  'in-use': 'results.databaseOpen',
  changed: 'results.existingFileKept',
  existing: 'results.existingFileKept',
  'no-room': 'results.noRoomToReplace',
} as const;

/** Why a result still waits when the job has ended. With `changed`, only `skein apply --force` gives it its name. */
const waitReasons = {
  setting: 'setting',
  'input-gone': 'changed',
  'old-lines': 'old-lines',
  sibling: 'existing',
  'in-use': 'in-use',
  changed: 'changed',
  existing: 'existing',
  'no-room': 'no-room',
} as const;

/** After so many tries, the search for a free name gives up if the folder cannot be read. */
const unreadableNamesMax = 100;

export class ResultSteps {
  readonly #rules: StepRules;
  /** The paths of this task's results. A file that needs another name must not get one of these. */
  readonly #reserved: Set<string>;
  readonly #hold: BlobPin;

  /** `hold` keeps the blobs that the steps need. */
  constructor(rules: StepRules, paths: Iterable<string>, hold: BlobPin) {
    this.#hold = hold;
    this.#rules = rules;
    this.#reserved = new Set(paths);
  }

  async placementOf(findings: Findings, fate: ResultFate): Promise<Placement> {
    const { steps, remarks } = await this.#stepsFor(findings, fate);
    const { entry, facts, localName } = findings;
    const [first, ...others] = steps;
    const lines = [...this.#collisionLines(findings, fate), ...(await this.#displacedLines(findings, fate))];
    const isFromEarlierRun = entry.type === 'file' && entry.leftover === 'untouched' && facts.here === 'nothing';
    return {
      steps: first === undefined ? [] : [this.#withLines(first, lines), ...others],
      remarks: isFromEarlierRun
        ? [...remarks, msg('results.fromEarlierRun', { path: readableName(localName) })]
        : remarks,
    };
  }

  async #stepsFor(findings: Findings, fate: ResultFate): Promise<Placement> {
    switch (fate.action) {
      case 'write':
      case 'replace':
        return this.#write(findings, fate.action);
      case 'append':
        return { steps: await this.#append(findings), remarks: [] };
      case 'beside':
        return this.#beside(findings, fate.reason);
      case 'set-aside':
        return this.#setAside(findings);
      default:
        return { steps: [], remarks: [] };
    }
  }

  /** The change log line that records that this task wrote a file that another task of the job had written. */
  #collisionLines({ facts, found, path }: Findings, { action }: ResultFate): readonly ChangeLine[] {
    const isWritten = (facts.returned === 'created' || facts.returned === 'edited') && action !== 'append';
    const isSameContent = facts.here === 'returned';
    if (facts.producer !== 'sibling' || !isWritten || (isSameContent && found.stat?.bytes === 0)) return [];
    // Equal edits or appends may have had to add up, as those of a counter do.
    const mayAddUp =
      facts.lacksOldLines === true || (facts.returned === 'edited' && !this.#rules.policy.mergesSameEdits);
    const isConflict = !isSameContent || mayAddUp;
    return [this.#rules.changes.collided(path, isConflict)];
  }

  /** The line for a result that is written where it cannot stay: in a diverted folder, or apart from the input that it is an edit of. */
  async #displacedLines(findings: Findings, { action }: ResultFate): Promise<readonly ChangeLine[]> {
    const { entry, facts, path, isDiverted } = findings;
    const { policy, changes, hasFailed, hasSubfolder, namedOutputs } = this.#rules;
    if (hasFailed || (action !== 'write' && action !== 'replace')) return [];
    if (isDiverted) return [await this.#divertedLine(findings, path)];
    const original = this.#rules.sourceOf(entry.path);
    const given = this.#rules.givenVersion(entry.path);
    if (facts.returned !== 'edited' || given?.type !== 'file' || original === null) return [];
    const isElsewhere = changes.nameOf(original) !== changes.nameOf(path);
    if (!isElsewhere || !policy.changesOriginals || hasSubfolder || namedOutputs.has(entry.path)) return [];
    return [changes.savedBeside(entry, { path: original, beside: path, given })];
  }

  async #write(findings: Findings, action: 'write' | 'replace'): Promise<Placement> {
    const { changes } = this.#rules;
    const { path, facts } = findings;
    if (facts.here === 'nothing') return { steps: [this.#creating(findings, path)], remarks: [] };
    const found = await this.#withVersion(findings);
    if (found.stat === undefined) return this.#beside(findings, 'existing');
    const note = action === 'replace' && this.#isUnseen(findings) ? 'unseen' : undefined;
    return {
      steps: [changes.replacing(path, found, this.#versionOf(findings, found), this.#contentOf(findings), note)],
      remarks: [],
    };
  }

  /** Whether the job's summary should say that the task never saw the file that it replaces. */
  #isUnseen({ entry, path, producer, isGivenVersion }: Findings): boolean {
    if (isGivenVersion || this.#rules.changes.isWritten(path)) return false;
    // The command may have meant to continue the earlier result, which the worker did not have.
    return producer === undefined || (entry.type === 'file' && entry.lackedEarlier === true);
  }

  /** Renames the earlier result that is at the path, and writes the new one in its place. */
  async #setAside(findings: Findings): Promise<Placement> {
    const { changes, producerName } = this.#rules;
    const { path, localName, producer } = findings;
    const found = await this.#withVersion(findings);
    if (found.stat === undefined) return this.#beside(findings, 'existing');
    const owner = producer?.name ?? producerName;
    const aside = await this.#findFreeName(path, owner);
    const names = { path: readableName(localName), other: readableName(basename(aside.path)) };
    return {
      steps: [changes.settingAside(path, found, aside.path), this.#creating(findings, path)],
      remarks: [msg('results.renamed', { ...names, owner: storedText(owner) })],
    };
  }

  /** Leaves the existing file alone, and saves the result under another name. */
  async #beside(findings: Findings, reason: BesideReason | 'no-room'): Promise<Placement> {
    const { changes, producerName, store } = this.#rules;
    const { entry, path, localName } = findings;
    const isSameResult = (candidate: string, found: PathState) =>
      hasContentOf(candidate, found, entry, changes.versionOf(entry), store);
    const beside = await this.#findFreeName(path, producerName, isSameResult);
    // If an earlier try has already saved the result under that name, it is still logged as a new file.
    const created = this.#creating(findings, beside.path);
    const step: Step = beside.found.stat ? { ...created, type: 'replace', expected: beside.found } : created;

    const lines = await this.#besideLines(findings, beside.path, reason);
    const names = { path: readableName(localName), other: readableName(basename(beside.path)) };
    const isNewTable = reason === 'old-lines' && findings.facts.producer === 'sibling';
    const remark = msg(isNewTable ? 'results.appendedToNew' : besideRemarks[reason], names);
    return { steps: [this.#withLines(step, lines)], remarks: [remark] };
  }

  /** The line with which `skein apply` can give the result its own name. */
  async #besideLines(
    findings: Findings,
    beside: string,
    reason: BesideReason | 'no-room',
  ): Promise<readonly ChangeLine[]> {
    const { changes, hasFailed } = this.#rules;
    const { entry, path, isDiverted, facts } = findings;
    const given = this.#rules.givenVersion(entry.path);
    const isEditOfInput =
      facts.returned === 'edited' && facts.isNameTaken !== true && this.#rules.sourceOf(entry.path) === path;
    if (isEditOfInput && reason !== 'setting' && given !== undefined && given.type !== 'folder') {
      const isAppend = (await addedText(entry, this.#rules)) !== null;
      return [changes.savedBeside(entry, { path, beside, given, isAppend })];
    }

    const isConflict = this.#collisionLines(findings, { action: 'beside', reason }).length > 0;
    if (hasFailed || isConflict) return [];
    if (isDiverted) return [await this.#divertedLine(findings, beside)];
    const { version } = await this.#withVersion(findings);
    const isAppend = reason === 'old-lines' && version?.type === 'file';
    const isBlocked = version?.type === 'folder' || facts.isNameTaken === true;
    const isChanged = facts.isRecent === true && !isAppend;
    const why = isBlocked ? 'blocked' : waitReasons[isChanged ? 'changed' : reason];
    const replaced = isBlocked ? null : version;
    const isUnseen = replaced !== null && !isAppend && !findings.isGivenVersion && findings.producer === undefined;
    return [changes.savedBeside(entry, { path, beside, given: replaced, isAppend, isUnseen, reason: why })];
  }

  /** If the user's own link has diverted the result, `skein apply` follows it. */
  async #divertedLine({ entry, ownPath }: Findings, beside: string): Promise<ChangeLine> {
    const path = join(await realFolder(dirname(ownPath)).catch(() => dirname(ownPath)), basename(ownPath));
    const [{ stat, version } = unreadable] = await readPaths(this.#rules.store.userFiles, [path]);
    const given = version?.type === 'folder' ? null : version;
    const reason = given !== null && isSavedSince(stat, this.#rules.submittedAt) ? 'changed' : 'blocked';
    const isUnseen = given !== null && !isSameVersion(given, this.#rules.givenVersion(entry.path) ?? null);
    return this.#rules.changes.savedBeside(entry, { path, beside, given, reason, isUnseen });
  }

  /** Adds the task's new lines to the file that all tasks share, exactly once. */
  async #append(findings: Findings): Promise<readonly Step[]> {
    const { appends, store, umask, changes } = this.#rules;
    const { entry, path, found, added, defaultAclBits } = findings;
    assert(appends !== undefined && added !== null && entry.type === 'file', 'the task has added lines');
    const given = this.#rules.given(entry.path);
    const { stat = null } = found;
    const steps: Step[] = [];
    // Only the job's first append to a file logs the version before it.
    let before = changes.isWritten(path) ? undefined : (await this.#withVersion(findings)).version;
    let size = stat?.bytes ?? 0;

    // If the results folder does not have the file, it starts as a copy of the input.
    const start = stat === null ? (given ?? (await this.#unsentOriginalOf(entry))) : undefined;
    if (start?.type === 'file') {
      const copy = changes.creating(
        path,
        this.#rules.givenVersion(entry.path) ?? changes.versionOf(start),
        contentOf(start),
      );
      steps.push({ ...copy, lines: copy.lines.filter(({ kind }) => kind !== 'placed') });
      before = null;
      size = start.bytes;
    }

    const createMode = stat === null && steps.length === 0 ? creationMode(entry, { umask, defaultAclBits }) : undefined;
    const isModeChanged = given?.type === 'file' && given.mode !== entry.mode;
    const metadata: Metadata = isModeChanged
      ? { mode: resultMode(entry, { umask, replacedMode: stat?.mode ?? null, given }) }
      : {};

    const writtenBytes = await appendedBytes(added, path, stat?.bytes ?? 0, appends, store);
    const part = { ...added, at: added.at + writtenBytes, bytes: added.bytes - writtenBytes };
    // The file is not opened without need, since the append itself may have made it read-only.
    if (stat !== null && part.bytes === 0 && (metadata.mode ?? stat.mode) === stat.mode) return [];
    const isNew = writtenBytes === 0 && added.bytes > 0;
    if (isNew) {
      const { hash, at, bytes, text } = added;
      const isCertain = appendRuleOf(entry, appends) !== null;
      const append = { name: entry.path, path, offset: size, part: { hash, at, bytes }, isCertain };
      await appends.begin(append, text.isLines ? text : undefined);
    }
    const logged = isNew ? { offset: size, text: added.text, before } : undefined;
    return [...steps, changes.appending(path, { part, createMode, metadata }, logged)];
  }

  /** The user's file to which a task has appended in its view, without having its content. */
  async #unsentOriginalOf({ path }: StagedFile): Promise<StagedFile | undefined> {
    const { appends, store } = this.#rules;
    const source = appends?.judged?.has(path) === true ? this.#rules.sourceOf(path) : null;
    const stored = source === null ? null : await storeAsItIs(source, store, this.#hold);
    return stored === null ? undefined : { ...stored, path };
  }

  /** A job fails by such lines, so its step waits until they can be logged. */
  #withLines(step: Step, lines: readonly ChangeLine[]): Step {
    if (lines.length === 0) return step;
    return { ...step, lines: [...lines, ...step.lines], isUndoOptional: false };
  }

  #creating(findings: Findings, path: string) {
    return this.#rules.changes.creating(path, this.#versionOf(findings, null), this.#contentOf(findings));
  }

  #contentOf({ entry }: Findings): Content {
    return contentOf(entry, this.#rules.originOf(entry.path));
  }

  /** The version that the result gets in the folder, with the permissions that it should have there. */
  #versionOf({ entry, facts, defaultAclBits }: Findings, replaced: PathState | null): Version {
    const { changes, inheritedModes } = this.#rules;
    // If the content is the same, only `chmod` can have changed the permissions.
    const umask = facts.returned === 'unchanged' && replaced !== null ? 0 : this.#rules.umask;
    const version = changes.versionOf(entry);
    if (entry.type === 'link' || version.type !== 'file' || inheritedModes?.has(entry.path) === true) return version;
    const replacedMode = replaced?.stat?.type === 'file' ? replaced.stat.mode : null;
    return {
      ...version,
      mode: resultMode(entry, { umask, defaultAclBits, replacedMode, given: this.#rules.given(entry.path) }),
    };
  }

  /**
   * Hashes a large file that `examine` skipped, now that it is to be changed. The stat from `examine` is kept, so that
   * the writer notices any change since then.
   */
  async #withVersion({ found, path }: Findings): Promise<PathState> {
    if (found.version !== null || !found.stat) return found;
    const [read = unreadable] = await readPaths(this.#rules.store.userFiles, [path]);
    return read.version === null ? unreadable : { stat: found.stat, version: read.version };
  }

  /**
   * Finds a free name like `report (from job 81).pdf`, adding a number if necessary. A name counts as free if `isSame`
   * accepts the file that has it.
   */
  async #findFreeName(
    wanted: string,
    producerName: string,
    isSame: (path: string, found: PathState) => Promise<boolean> = () => Promise.resolve(false),
  ): Promise<{ readonly path: string; readonly found: PathState }> {
    for (let count = 1; ; count++) {
      const path = conflictName(wanted, producerName, count);
      if (this.#reserved.has(path)) continue;
      const [found = unreadable] = await readPaths(this.#rules.store.userFiles, [path]);
      if (found.stat === null || (await isSame(path, found))) return { path, found };
      // If the folder cannot be read, the attempt to write the file will report why.
      if (found.stat === undefined && count > unreadableNamesMax) return { path, found };
    }
  }
}
