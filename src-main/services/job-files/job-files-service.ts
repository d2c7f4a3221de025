import type { SavedJob } from '../../../shared/contract/job-files.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { kvKey, type NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { kvValueBytesMax } from '../../core/machine/limits.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { Replica } from '../replica/replica.ts';
import { blamePasting } from './likely-mistakes.ts';
import { OwnSavedJobs } from './own-saved-jobs.ts';
import { portableJobFile } from './portable-job.ts';
import { describeJobFile, parseJobFile, type ParsedJobs } from './read-job.ts';
import { rereadTasks } from './reread-tasks.ts';
import { describeSavedJob, listSavedJobs, savedJobKey, listShippedRecipes } from './saved-jobs.ts';
import { withholdSecrets } from './withhold-secrets.ts';
import { formatJobFile } from './write-job.ts';
import { lineLocatorFor } from './yaml-entries.ts';

export interface JobFilesDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/** The API for parsing and writing job files and for managing saved jobs. */
export function createJobFilesService(
  holder: PeerHolder<JobFilesDependencies>,
  values: Pick<SkeinServices['kv'], 'compareAndSet' | 'delete'>,
  home: string,
): SkeinServices['jobFiles'] {
  const own = new OwnSavedJobs(home);
  return {
    read: parseRecipeOrJobFile,
    reread: ({ submission }) => rereadTasks(submission),
    write: async ({ submission, later }) => ({ text: formatJobFile(submission, later) }),
    saved: async () => {
      const jobs = await listSavedJobs(requirePeer(holder));
      const entries = await own.list();
      return { jobs: jobs.map((job) => withOwnSecrets(job, entries)) };
    },
    save: async ({ name, text: given, replace, shareSecrets, isPortable, askFirst, agreedText }, call) => {
      const { replica, membership, self } = requirePeer(holder);
      if (Buffer.byteLength(given) > kvValueBytesMax)
        throw failureError(
          'limit-reached',
          msg('jobFile.savedJobTooLarge', { max: kvValueBytesMax / 1_024 }),
          msg('jobFile.keepListsInFiles'),
        );
      try {
        describeJobFile(given);
      } catch (error) {
        blamePasting(given, lineLocatorFor(undefined), error);
      }
      const { text, warnings: aboutPaths } =
        isPortable === true ? portableJobFile(given) : { text: given, warnings: [] };
      const { shared, warnings: aboutSecrets } =
        shareSecrets === true ? { shared: text, warnings: [] } : withholdSecrets(text);
      const key = savedJobKey(name);
      const known = replica.state().kv.get(kvKey(key));
      const present =
        known === null
          ? (await listShippedRecipes()).find((job) => job.name === name)
          : withOwnSecrets(
              { ...describeSavedJob(name, known.value), by: nodeRef(membership, known.by), at: known.at },
              await own.list(),
            );
      const replaced = present?.text === text || present?.text === shared ? undefined : present;
      if (askFirst === true) {
        if (replaced !== undefined && replaced.text !== agreedText) return { inTheWay: replaced };
      } else if (known !== null && known.by !== self && known.value !== text && known.value !== shared && !replace)
        throw failureError(
          'already-exists',
          msg('jobFile.nameTaken', { machine: nodeRef(membership, known.by).name, name }),
          msg('jobFile.renameOrReplace'),
        );
      await own.replace(name, shared === text ? null : { name, text, shared }, () =>
        values.compareAndSet({ key, value: shared, revision: known?.revision ?? 0, withSession: false }, call),
      );
      const warnings = [...aboutPaths, ...aboutSecrets];
      return { ...(warnings.length > 0 && { warnings }), ...(replaced && { replaced }) };
    },
    forget: async ({ name }, call) => {
      await own.replace(name, null, async () => {
        const { deleted } = await values.delete({ key: savedJobKey(name) }, call);
        if (!deleted)
          throw failureError('not-found', msg('jobFile.noSuchSavedJob', { name }), msg('jobFile.listSavedJobs'));
      });
      return {};
    },
  };
}

/** Secrets never go into a text that has been changed since. */
function withOwnSecrets(job: SavedJob, entries: Awaited<ReturnType<OwnSavedJobs['list']>>): SavedJob {
  const entry = entries.find(({ name, shared }) => name === job.name && shared === job.text);
  return entry === undefined ? job : { ...job, ...describeSavedJob(job.name, entry.text) };
}

/**
 * Parses a job file, and marks the steps of an unchanged shipped recipe as harmless. Only recipes that race qualify:
 * the others run the user's own code, such as a test suite, whose failure on one machine is a result.
 */
export async function parseRecipeOrJobFile(source: Parameters<typeof parseJobFile>[0]): Promise<ParsedJobs> {
  const parsed = await parseJobFile(source);
  if (source.argv !== undefined || !parsed.steps.some(({ submission }) => submission.race === true)) return parsed;
  if (!(await listShippedRecipes()).some(({ text }) => text === source.text)) return parsed;
  const steps = parsed.steps.map((step) => ({ ...step, submission: { ...step.submission, isHarmless: true } }));
  return { ...parsed, steps };
}
