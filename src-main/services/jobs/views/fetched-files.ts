import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';

const reasonTexts = {
  key: msg('fuse.withheldKey'),
  excluded: msg('fuse.withheldExcluded'),
  declined: msg('fuse.withheldDeclined'),
  dependencies: msg('fuse.withheldDependencies'),
  setting: msg('fuse.withheldSetting'),
};

/** What the tasks of one of this machine's jobs have fetched on demand, and what was kept from them. */
export async function fetchedFilesOf(
  submissions: Pick<SubmissionRecords, 'read' | 'served'>,
  manifest: ContentHash,
): Promise<Pick<Unrendered<JobDetail>, 'fetched' | 'withheld'>> {
  const folder = (await submissions.read(manifest))?.view?.folder;
  if (folder === undefined) return {};
  const { fetched, withheld } = await submissions.served.summaryOf(manifest);
  const shown = (path: string): string => readableName(pathWithin(folder, path) ?? path);
  const hidden = withheld.files.map(({ path, reason }) => ({ path: shown(path), reason: reasonTexts[reason] }));
  return {
    ...(fetched.count > 0 && {
      fetched: { paths: fetched.files.map(({ path }) => shown(path)), count: fetched.count, bytes: fetched.bytes },
    }),
    ...(withheld.count > 0 && { withheld: { files: hidden, count: withheld.count } }),
  };
}
