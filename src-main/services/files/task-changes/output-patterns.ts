/** Finds the entries of a task's folder that its `--output` patterns select. */
import { posix, relative } from 'node:path';
import { FailureError, failureError, unwrapResult } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { codeOf } from '../../../../shared/language/message-codes.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { resultEntriesMax } from '../../../formats/staged-entries.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { selectFiles } from '../inputs/file-selection.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';

export interface OutputRequest {
  readonly patterns: readonly string[];
  /** What follows if a pattern matches nothing. */
  readonly ifUnmatched: 'fail' | 'remark' | 'ignore';
  /** Whether a pattern selects a result that is not in the folder, and so need not match there. */
  readonly isMatchedElsewhere?: (pattern: string) => boolean;
  /** Whether a link may stand for a file outside the task's folder. */
  readonly followsLinksOutside: boolean;
  /** The other paths at which the task saw its folder, and which its links may have. */
  readonly aliases?: readonly string[];
}

export interface OutputMatches {
  readonly entries: readonly SelectedEntry[];
  /** Whether a pattern is this very path, and no wildcard or folder above it. */
  readonly isNamed: (path: string) => boolean;
  readonly unreturnable: readonly Text[];
  readonly remarks: readonly Text[];
}

const skippedLinkCodes: readonly unknown[] = ['files.outsideFolder', 'files.linkLeavesFolder', 'files.linkLoop'];

/** Throws a FailureError. */
export async function matchOutputs(
  root: string,
  { patterns, ifUnmatched, isMatchedElsewhere, followsLinksOutside, aliases }: OutputRequest,
  statReader: FileStatReader,
): Promise<OutputMatches> {
  const namedPaths = new Set(patterns.map((pattern) => posix.normalize(pattern)));
  const isNamed = (path: string): boolean => namedPaths.has(path);
  if (patterns.length === 0) return { entries: [], isNamed, unreturnable: [], remarks: [] };
  const unreadable = new Set<string>();
  const list: FileStatReader['list'] = (folder, limit) =>
    statReader.list(folder, limit).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EACCES' && error.code !== 'EPERM') throw error;
      unreadable.add(readableName(relative(root, folder)));
      return { names: [], entryStats: [] };
    });
  const select = (some: readonly string[], allowsNoMatch: boolean) =>
    selectFiles(some, {
      statReader: { stat: (paths) => statReader.stat(paths), list },
      cwd: root,
      includesFolderContents: true,
      // Inputs may match too.
      filesMax: 2 * resultEntriesMax,
      allowsNoMatch,
      staysInside: !followsLinksOutside,
      aliases,
      isTaskFolder: true,
    });

  const unmatched: Text[] = [];
  let selection = await select(patterns, ifUnmatched === 'ignore');
  if (!selection.ok) {
    if (selection.failure.code !== 'not-found') throw new FailureError(selection.failure);
    for (const pattern of patterns) {
      const alone = await select([pattern], false);
      if (alone.ok || isMatchedElsewhere?.(pattern) === true) continue;
      if (ifUnmatched === 'fail')
        throw failureError('not-found', msg('files.outputMissing', { message: alone.failure.message }));
      unmatched.push(msg('results.outputNotMade', { pattern }));
    }
    selection = await select(patterns, true);
  }
  const { entries, remarks } = unwrapResult(selection);
  const isSkippedLink = (remark: Text): boolean => skippedLinkCodes.includes(codeOf(remark));
  return {
    entries,
    isNamed,
    unreturnable: [
      ...[...unreadable].map((path) => msg('files.folderUnreadable', { path })),
      ...remarks.filter(isSkippedLink),
    ],
    remarks: [...unmatched, ...remarks.filter((remark) => !isSkippedLink(remark))],
  };
}
