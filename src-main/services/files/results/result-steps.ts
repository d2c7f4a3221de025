/** Turns the fate of a result into steps for the writer. */
import { basename } from 'node:path';
import { assert } from '../../../../shared/assert.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { storedText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { BesideReason, Fate } from '../../../core/delivery/file-fate.ts';
import type { ChangeLine, Version } from '../../../formats/change-log.ts';
import { type Found, readPaths, unreadable } from '../history/read-paths.ts';
import { conflictName } from '../paths/name-suffix.ts';
import type { Content, Origin, Step } from '../writer/steps.ts';
import { appendedBytes } from './appended-results.ts';
import { addedText, type Findings, holds, type ResultPolicy } from './file-facts.ts';
import { creationMode, resultMode } from './result-modes.ts';
import type { PathRules } from './result-paths.ts';
import { contentOf } from './task-changes.ts';

export interface StepRules extends ResultPolicy, PathRules {
  /** The results that have the permissions of the input whose content they have, to which the umask does not apply. */
  readonly ownModes?: ReadonlySet<string> | undefined;
  originOf(name: string): Origin | undefined;
  /** Whether the input of this name was read from `path`. */
  isSentFrom(name: string, path: string): boolean;
}

/** How one result gets into the folder. */
export interface Placement {
  readonly steps: readonly Step[];
  /** For the user, once the steps have been taken. */
  readonly remarks: readonly Text[];
}

/** A result is also saved beside a file that could not be replaced as its rule says. */
export type ResultFate = Fate | { readonly action: 'beside'; readonly reason: 'no-room' };

const besideRemarks = {
  setting: 'results.wouldChangeSettings',
  'input-gone': 'files.inputDeleted',
  'old-lines': 'results.appendedBeside',
  sibling: 'results.existingFileKept',
  'in-use': 'results.databaseOpen',
  edited: 'results.editedResultKept',
  existing: 'results.existingFileKept',
  'no-room': 'results.noRoomToReplace',
} as const;

export class ResultSteps {
  readonly #rules: StepRules;
  /** The paths that results want, which must not be given to others that make way. */
  readonly #reserved: Set<string>;

  constructor(rules: StepRules, paths: Iterable<string>) {
    this.#rules = rules;
    this.#reserved = new Set(paths);
  }

  async placementOf(findings: Findings, fate: ResultFate): Promise<Placement> {
    const { steps, remarks } = await this.#follow(findings, fate);
    const { facts, localName } = findings;
    const [first, ...others] = steps;
    const isFromEarlierRun = facts.returned === 'cached' && facts.here === 'nothing';
    return {
      steps: first === undefined ? [] : [withLines(first, this.#collision(findings, fate)), ...others],
      remarks: isFromEarlierRun
        ? [...remarks, msg('results.fromEarlierRun', { path: readableName(localName) })]
        : remarks,
    };
  }

  async #follow(findings: Findings, fate: ResultFate): Promise<Placement> {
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
      case 'discard':
        return { steps: [], remarks: [msg('results.leftoverIgnored', { path: readableName(findings.localName) })] };
      default:
        return { steps: [], remarks: [] };
    }
  }

  #collision({ facts, found, path }: Findings, { action }: ResultFate): readonly ChangeLine[] {
    const isWritten = (facts.returned === 'created' || facts.returned === 'edited') && action !== 'append';
    const isSameContent = facts.here === 'returned';
    if (facts.producer !== 'sibling' || !isWritten || (isSameContent && found.stat?.bytes === 0)) return [];
    return [this.#rules.changes.collided(path, !isSameContent || facts.returned === 'edited')];
  }

  async #write(findings: Findings, action: 'write' | 'replace'): Promise<Placement> {
    const { changes } = this.#rules;
    const { entry, path, facts, producer, isGivenVersion } = findings;
    if (facts.here === 'nothing') return { steps: [this.#creating(findings, path)], remarks: [] };
    const found = await this.#withVersion(findings);
    if (found.stat === undefined) return this.#beside(findings, 'existing');
    const isSeen = action === 'write' || isGivenVersion || changes.isWritten(path);
    // The command may have meant to continue the file.
    const isRestarted = entry.type === 'file' && entry.lackedEarlier === true;
    const isRerun = this.#rules.given(entry.path) === undefined && producer?.isRepeatable && !isRestarted;
    const note = isSeen ? undefined : isRerun ? 'rerun' : 'unseen';
    return {
      steps: [changes.replacing(path, found, this.#versionOf(findings, found), this.#contentOf(findings), note)],
      remarks: [],
    };
  }

  async #setAside(findings: Findings): Promise<Placement> {
    const { changes, from } = this.#rules;
    const { path, localName, producer } = findings;
    const found = await this.#withVersion(findings);
    if (found.stat === undefined) return this.#beside(findings, 'existing');
    const owner = producer?.name ?? from;
    const aside = await this.#findFreeName(path, owner);
    const names = { path: readableName(localName), other: readableName(basename(aside.path)) };
    return {
      steps: [changes.settingAside(path, found, aside.path), this.#creating(findings, path)],
      remarks: [msg('results.renamed', { ...names, owner: storedText(owner) })],
    };
  }

  async #beside(findings: Findings, reason: BesideReason | 'no-room'): Promise<Placement> {
    const { changes, from, store } = this.#rules;
    const { entry, path, localName, facts } = findings;
    const isSameResult = (at: string, found: Found) => holds(at, found, entry, changes.versionOf(entry), store);
    const beside = await this.#findFreeName(path, from, isSameResult);
    // If the result is there from an earlier try, it is logged as new all the same.
    const created = this.#creating(findings, beside.path);
    const step: Step = beside.found.stat ? { ...created, type: 'replace', expected: beside.found } : created;
    const given = this.#rules.givenVersion(entry.path);
    const isEditOfInput =
      facts.returned === 'edited' && reason !== 'setting' && this.#rules.isSentFrom(entry.path, path);
    const lines: ChangeLine[] = [];
    if (isEditOfInput && given !== undefined && given.type !== 'folder') {
      const isAppend = (await addedText(entry, this.#rules)) !== null;
      lines.push(changes.heldBack(entry, { path, beside: beside.path, given, isAppend }));
    }
    const names = { path: readableName(localName), other: readableName(basename(beside.path)) };
    return { steps: [withLines(step, lines)], remarks: [msg(besideRemarks[reason], names)] };
  }

  /** Adds the task's new lines to the file that all tasks share, exactly once. */
  async #append(findings: Findings): Promise<readonly Step[]> {
    const { appends, store, umask, changes } = this.#rules;
    const { entry, path, found, added, defaultRights } = findings;
    assert(appends !== undefined && added !== null && entry.type === 'file', 'the task has added lines');
    const given = this.#rules.given(entry.path);
    const { stat = null } = found;
    const steps: Step[] = [];
    let before = changes.isWritten(path) ? undefined : (await this.#withVersion(findings)).version;
    let size = stat?.bytes ?? 0;
    // In another folder, the file begins as a copy of the user's.
    if (stat === null && given?.type === 'file') {
      const copy = changes.creating(
        path,
        this.#rules.givenVersion(entry.path) ?? changes.versionOf(given),
        contentOf(given),
      );
      steps.push({ ...copy, lines: copy.lines.filter(({ kind }) => kind !== 'placed') });
      before = null;
      size = given.bytes;
    }
    const createMode = stat === null && steps.length === 0 ? creationMode(entry, { umask, defaultRights }) : undefined;
    const isModeChanged = given?.type === 'file' && given.mode !== entry.mode;
    const metadata = isModeChanged ? { mode: resultMode(entry, { umask, replaced: stat?.mode ?? null, given }) } : {};
    const done = await appendedBytes(added, path, stat?.bytes ?? 0, appends, store);
    const part = { ...added, at: added.at + done, bytes: added.bytes - done };
    const isNew = done === 0 && added.bytes > 0;
    if (isNew) await appends.record(entry.path, size, added.text.isLines ? added.text : undefined);
    const logged = isNew ? { offset: size, text: added.text, before } : undefined;
    return [...steps, changes.appending(path, { part, createMode, metadata }, logged)];
  }

  #creating(findings: Findings, path: string) {
    return this.#rules.changes.creating(path, this.#versionOf(findings, null), this.#contentOf(findings));
  }

  #contentOf({ entry }: Findings): Content {
    return contentOf(entry, this.#rules.originOf(entry.path));
  }

  #versionOf({ entry, facts, defaultRights }: Findings, replaced: Found | null): Version {
    const { changes, ownModes } = this.#rules;
    // If the content is the same, only `chmod` can have changed the permissions.
    const umask = facts.returned === 'unchanged' && replaced !== null ? 0 : this.#rules.umask;
    const version = changes.versionOf(entry);
    if (entry.type === 'link' || version.type !== 'file' || ownModes?.has(entry.path) === true) return version;
    const replacedMode = replaced?.stat?.type === 'file' ? replaced.stat.mode : null;
    return {
      ...version,
      mode: resultMode(entry, { umask, defaultRights, replaced: replacedMode, given: this.#rules.given(entry.path) }),
    };
  }

  /** A large file is read only once it is to be replaced. It must still be the one that was examined. */
  async #withVersion({ found, path }: Findings): Promise<Found> {
    if (found.version !== null || !found.stat) return found;
    const [read = unreadable] = await readPaths(this.#rules.store.userFiles, [path]);
    return read.version === null ? unreadable : { stat: found.stat, version: read.version };
  }

  /** A name like `report (from job 81).pdf`, with a number while that is taken by something that `isSame` does not recognise. */
  async #findFreeName(
    wanted: string,
    from: string,
    isSame: (path: string, found: Found) => Promise<boolean> = () => Promise.resolve(false),
  ): Promise<{ readonly path: string; readonly found: Found }> {
    for (let count = 1; ; count++) {
      const path = conflictName(wanted, from, count);
      if (this.#reserved.has(path)) continue;
      const [found = unreadable] = await readPaths(this.#rules.store.userFiles, [path]);
      // If the folder cannot be read, writing the file says why.
      if (found.stat === null || (await isSame(path, found)) || (found.stat === undefined && count > 100))
        return { path, found };
    }
  }
}

const withLines = (step: Step, lines: readonly ChangeLine[]): Step =>
  lines.length === 0 ? step : { ...step, lines: [...lines, ...step.lines] };
