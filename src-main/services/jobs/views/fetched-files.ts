import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import type { AnswerName } from '../../../../shared/contract/questions.ts';
import { subjectKey, subjectLabel } from '../../../../shared/contract/subjects.ts';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { dataFolder } from '../../../../shared/domain/view.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { statIfPresent } from '../../files/paths/existence.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import type { RememberedAnswers } from '../../files/projects/remembered-answers.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';
import { commandToForget, commandToSend } from '../../files/view/describe-question.ts';

const reasonTexts = {
  key: msg('fuse.withheldKey'),
  excluded: msg('fuse.withheldExcluded'),
  declined: msg('fuse.withheldDeclined'),
  dependencies: msg('fuse.withheldDependencies'),
  setting: msg('fuse.withheldSetting'),
};

const noticeNamesMax = 5;

type Answers = Pick<RememberedAnswers, 'of' | 'pathsOf'>;

/** No answer sends a hidden folder of the home, unless it holds a program's data. */
async function pathsToSend(path: string): Promise<string[]> {
  if (path.includes(`/${dataFolder}/`)) return [path];
  const stats = await statIfPresent(path).catch(fallbackOnFailure(null));
  return stats?.isDirectory() === true ? [] : [path];
}

/** Whether the folder's answers still say no. */
async function isRemembered(answers: Answers, folder: string, name: AnswerName): Promise<boolean> {
  if ('path' in name)
    return (await answers.pathsOf(folder)).some(({ path, travels }) => !travels && path === name.path);
  const key = subjectKey(name.subject);
  return (await answers.of(folder)).some(({ subject, travels }) => !travels && subjectKey(subject) === key);
}

/** What the tasks of one of this machine's jobs have fetched on demand, and what was kept from them. */
export async function fetchedFilesOf(
  {
    submissions,
    answers,
  }: { readonly submissions: Pick<SubmissionRecords, 'read' | 'served'>; readonly answers: Answers },
  manifest: ContentHash,
): Promise<Pick<Unrendered<JobDetail>, 'fetched' | 'withheld' | 'refusals'> & { readonly notices?: readonly Text[] }> {
  const view = (await submissions.read(manifest))?.view;
  if (view === undefined) return {};
  const { fetched, withheld, withheldFor, refused, unreturned, droppedTemporary } =
    await submissions.served.summaryOf(manifest);
  const shown = (path: string): string => readableName(pathWithin(view.folder, path) ?? path);
  // The user knows what they have excluded, or replaced by a set-up.
  const unchosen = ['key', 'setting', ...(view.hasOwnDependencies === true ? [] : ['dependencies' as const])] as const;
  const toSend = new Set((await Promise.all(withheldFor.get('setting')?.paths.map(pathsToSend) ?? [])).flat());
  const notices = unchosen.flatMap((reason) => {
    const { paths = [], count = 0 } = withheldFor.get(reason) ?? {};
    const names = formatNameList(paths.slice(0, noticeNamesMax).map(shown), count);
    if (count === 0) return [];
    const values = { names, reason: reasonTexts[reason] };
    // No answer sends the others.
    if (reason !== 'setting' || toSend.size === 0) return [msg('fuse.withheldNotice', values)];
    const command = commandToSend([...toSend]);
    return [msg('fuse.withheldUnaskedNotice', { ...values, folder: readableName(view.root), command })];
  });
  const refusals: NonNullable<Unrendered<JobDetail>['refusals']> = [];
  for (const { answer, paths, count } of refused.values()) {
    const names = formatNameList(paths.slice(0, noticeNamesMax).map(shown), count);
    if (await isRemembered(answers, view.root, answer)) {
      const command = commandToForget('path' in answer ? answer.path : subjectLabel(answer.subject));
      const notice = msg('fuse.refusedRememberedNotice', { names, folder: readableName(view.root), command });
      refusals.push({ notice, folder: view.root, answer });
      notices.push(notice);
    } else notices.push(msg('fuse.refusedNotice', { names }));
  }
  if (unreturned.count > 0) {
    const names = formatNameList(unreturned.paths.slice(0, noticeNamesMax).map(shown), unreturned.count);
    notices.push(msg('fuse.unreturnedNotice', { names }));
  }
  if (droppedTemporary.count > 0) {
    const { paths, count } = droppedTemporary;
    const names = formatNameList(
      paths.slice(0, noticeNamesMax).map((path) => readableName(path)),
      count,
    );
    notices.push(msg('fuse.droppedTemporaryNotice', { names }));
  }
  const hidden = withheld.files.map(({ path, reason }) => ({ path: shown(path), reason: reasonTexts[reason] }));
  return {
    notices,
    ...(refusals.length > 0 && { refusals }),
    ...(fetched.count > 0 && {
      fetched: { paths: fetched.files.map(({ path }) => shown(path)), count: fetched.count, bytes: fetched.bytes },
    }),
    ...(withheld.count > 0 && { withheld: { files: hidden, count: withheld.count } }),
  };
}
