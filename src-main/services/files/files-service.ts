import { constants } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import type { Folder } from '../../../shared/contract/files.ts';
import type { FolderAnswers, ListedAnswers } from '../../../shared/contract/questions.ts';
import { FailureError, failureError, usageError } from '../../../shared/domain/failure.ts';
import { compareText, jobId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { skipUnchanged, type ChangeNotifier } from '../common/live-view.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { succeeds } from '../common/succeeds.ts';
import { expandDropped } from './inputs/dropped-files.ts';
import type { JobUploads } from './inputs/job-uploads.ts';
import type { RecentFolders } from './inputs/recent-folders.ts';
import { statIfPresent } from './paths/existence.ts';
import type { RememberedAnswers } from './projects/remembered-answers.ts';
import { machineFoldersOf } from './view/job-scope.ts';
import { markReadOnly } from './view/read-only-answers.ts';
import type { TaskQuestions } from './view/task-questions.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import { lossyName } from '../../os/fs-path.ts';
import { privacyHint } from '../../os/privacy-hint.ts';
import { listEntries } from '../../os/list-entries.ts';

const entriesMax = 500;

/** The `files` API: lists this machine's folders for the job form, and stores their answers and the files that a browser uploads. */
export function createFilesService(
  recent: RecentFolders,
  holder: PeerHolder<{
    readonly nodeHome: string;
    readonly jobUploads: JobUploads;
    readonly store: ContentStore;
    readonly answers: RememberedAnswers;
    readonly taskQuestions: TaskQuestions;
  }>,
  changes: ChangeNotifier,
): SkeinServices['files'] {
  return {
    places: async () => ({ home: homedir(), recent: [...recent.list()] }),
    look: async ({ path }) => listFolder(path),
    expand: async ({ folder, paths }) =>
      expandDropped(absolutePath(folder), paths, requirePeer(holder).store.statReader),
    answers: async () => {
      const { answers, nodeHome } = requirePeer(holder);
      const mark = async (entry: FolderAnswers) => markIfMissing(await markReadOnly(entry, machineFoldersOf(nodeHome)));
      return { folders: await Promise.all((await answers.all()).map(mark)) };
    },
    storeAnswers: async ({ folder, answers }) => {
      await requirePeer(holder).answers.add(absolutePath(folder), answers);
      await requirePeer(holder).taskQuestions.settleBySecrets(absolutePath(folder), answers);
      return {};
    },
    answerPath: async ({ folder, path, travels }) => {
      const stored = await requirePeer(holder).taskQuestions.answerPath(
        absolutePath(folder),
        absolutePath(path),
        travels,
      );
      return { isOnce: stored.isOnce === true };
    },
    questions: async () => ({ questions: requirePeer(holder).taskQuestions.open() }),
    watchQuestions: ({ job, isAttended }, call) =>
      fromEachPeer(holder, call.signal, ({ taskQuestions }, signal) => {
        const id = job === undefined ? null : jobId(job);
        if (isAttended === true) taskQuestions.follow({ job: id, canAnswer: true }, signal);
        const frames = changes.watch(() => ({ questions: taskQuestions.open(id) }), signal);
        return skipUnchanged(frames, ({ questions }) => questions.map((question) => question.id));
      }),
    answerQuestion: async ({ id, reply }) => ({ isAnswered: requirePeer(holder).taskQuestions.answer(id, reply) }),
    forgetAnswers: async ({ folder, path, subject }) => {
      const { answers } = requirePeer(holder);
      if (subject !== undefined) await answers.forgetSubject(absolutePath(folder), subject);
      else if (path === undefined) await answers.forget(absolutePath(folder));
      else await answers.forgetPath(absolutePath(folder), absolutePath(path));
      return {};
    },
    keepUpload: async ({ upload, addTo }) => requirePeer(holder).jobUploads.keep(upload, addTo),
    forgetUpload: async ({ upload }) => {
      await requirePeer(holder).jobUploads.forget(upload);
      return {};
    },
  };
}

async function markIfMissing(entry: ListedAnswers): Promise<ListedAnswers & { isMissing?: boolean }> {
  // A folder that may not be read is still there.
  const isMissing = (await statIfPresent(entry.folder).catch(() => undefined)) === null;
  return isMissing ? { ...entry, isMissing } : entry;
}

async function listFolder(input: string): Promise<Folder> {
  const path = absolutePath(input);
  try {
    if (!(await stat(path)).isDirectory())
      throw usageError(msg('files.notAFolder', { path }), msg('files.giveParentFolder'));
    const found = await listEntries(path);
    // Hidden entries are rarely wanted, and home folders are full of them.
    const visible = found
      .filter((entry) => !entry.name.startsWith('.'))
      .map((entry) => ({ name: lossyName(entry.name), folder: entry.isFolder }))
      .sort((left, right) => Number(right.folder) - Number(left.folder) || compareText(left.name, right.name));
    const entries = await Promise.all(
      visible.slice(0, entriesMax).map(async (entry) => ({
        ...entry,
        // A file may disappear between the listing and this stat.
        bytes: entry.folder ? 0 : ((await stat(join(path, entry.name)).catch(() => null))?.size ?? 0),
      })),
    );
    const writable = await succeeds(access(path, constants.W_OK));
    const parent = dirname(path);
    return { path, parent: parent === path ? null : parent, writable, entries, total: visible.length };
  } catch (error) {
    if (error instanceof FailureError) throw error;
    throw folderFailure(path, error);
  }
}

function absolutePath(input: string): string {
  const path = input === '~' || input.startsWith('~/') ? join(homedir(), input.slice(1)) : input;
  if (!isAbsolute(path) || path.includes('\0'))
    throw usageError(msg('files.notAbsolute', { input }), msg('files.giveFullPath', { example: homedir() }));
  return resolve(path);
}

function folderFailure(path: string, error: unknown): FailureError {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code === 'ENOENT' || code === 'ENOTDIR')
    return failureError('not-found', msg('files.noSuchFolder', { path }), msg('files.checkSpelling'));
  if (code === 'EACCES' || code === 'EPERM')
    return failureError(
      'not-authorised',
      msg('files.openDenied', { path }),
      privacyHint(code) ?? msg('files.chooseFolderOrPermit'),
    );
  return failureError(
    'disk-failed',
    msg('files.unreadable', { path, code: code || String(error) }),
    msg('files.chooseOtherFolder'),
  );
}
