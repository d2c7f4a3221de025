import { FailureError, fail } from '../../../shared/domain/failure.ts';
import { kvKey, type NodeId } from '../../../shared/domain/ids.ts';
import type { SkeinServices } from '../../api/services.ts';
import { kvValueBytesMax } from '../../core/machine/limits.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/names.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { Replica } from '../log/replica.ts';
import { aboutJobs, readJobs } from './read-job.ts';
import { keyOfSaved, savedJobs } from './saved-jobs.ts';
import { jobText } from './write-job.ts';

export interface JobFilesDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/** Jobs as texts, and those that the swarm keeps. */
export function createJobFilesService(
  holder: PeerHolder<JobFilesDependencies>,
  values: Pick<SkeinServices['kv'], 'compareAndSet' | 'delete'>,
): SkeinServices['jobFiles'] {
  return {
    read: readJobs,
    write: async ({ submission, later }) => ({ text: jobText(submission, later) }),
    saved: async () => ({ jobs: [...(await savedJobs(requirePeer(holder)))] }),
    save: async ({ name, text, replace }, call) => {
      const { replica, membership, self } = requirePeer(holder);
      aboutJobs(text);
      if (Buffer.byteLength(text) > kvValueBytesMax)
        refuse('limit-reached', `A saved job may have ${kvValueBytesMax / 1_024} KiB.`, 'Keep long lists in files.');
      const key = keyOfSaved(name);
      const known = replica.state().kv.get(kvKey(key));
      if (known !== null && known.by !== self && known.value !== text && !replace)
        refuse(
          'already-exists',
          `${nodeRef(membership, known.by).name} has saved another job as ${name}.`,
          'Give yours another name, or replace it: --replace',
        );
      await values.compareAndSet({ key, value: text, revision: known?.revision ?? 0, withSession: false }, call);
      return {};
    },
    forget: async ({ name }, call) => {
      const { deleted } = await values.delete({ key: keyOfSaved(name) }, call);
      if (!deleted) refuse('not-found', `Nobody has saved a job as ${name}.`, 'See: skein saved');
      return {};
    },
  };
}

function refuse(...[code, message, hint]: Parameters<typeof fail>): never {
  throw new FailureError(fail(code, message, hint).failure);
}
