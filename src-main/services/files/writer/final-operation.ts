import { assert } from '../../../../shared/assert.ts';
import type { Version } from '../../../formats/change-log.ts';
import type { FileOperation, Metadata } from '../../../ports/user-files.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { changesOnlyMetadata, isCutInPlace, type PendingStep } from './batch.ts';

/** Translates a prepared step into the single file operation that changes the user's folder. This is the last phase of `FolderWriter`. */
export function finalOperation(pending: PendingStep, log: ChangeLog): FileOperation {
  const { step, path, temporary, expected, source } = pending;
  if (step.type === 'respell') return { type: 'respell', path, to: log.pathOf(step.newName) };
  if (step.type === 'append') {
    const { part, createMode, metadata } = step;
    return { type: 'append', path, source: source?.path ?? '', at: part.at, bytes: part.bytes, createMode, metadata };
  }
  if (step.type === 'create')
    return step.to.type === 'folder' ? makeFolder(path, step.to) : { type: 'create', path, temporary };

  assert(expected !== undefined, 'the other steps expect a file');
  if (step.type === 'rename')
    return { type: 'rename', path, to: log.pathOf(step.newName), expected, metadata: step.metadata };
  if (step.type === 'delete')
    return expected.type === 'folder' ? { type: 'delete-folder', path } : { type: 'delete', path, temporary, expected };
  if (changesOnlyMetadata(pending)) return { type: 'adjust', path, expected, metadata: modeAndTimeOf(step.to) };
  if (isCutInPlace(pending) && step.to.type === 'file')
    return { type: 'adjust', path, expected, metadata: modeAndTimeOf(step.to), bytes: step.to.bytes };
  return { type: 'replace', path, temporary, expected };
}

const modeAndTimeOf = (version: Version): Metadata =>
  version.type === 'link' ? {} : { mode: version.mode, modifiedMs: version.modifiedMs };

/**
 * The folder is created writable, so that it can be filled. A new folder inherits its group and access rules from its parent, as with
 * `mkdir`. A folder that is being restored has an `owner` in its version, and gets its former metadata back.
 */
function makeFolder(path: string, version: Extract<Version, { type: 'folder' }>): FileOperation {
  const { owner, specialBits, attributes } = version;
  const mode = version.mode | 0o700;
  return {
    type: 'make-folder',
    path,
    mode,
    metadata: owner === undefined ? {} : { mode, owner, specialBits, attributes },
  };
}
