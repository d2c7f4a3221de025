import { specOn } from '../../../../shared/domain/environment.ts';
import { capitalized, joined, phrase, storedText, type Text } from '../../../../shared/language/message.ts';
import { unmetJobRequirements, describeMissingExecutables } from '../../../core/tasks/job-requirements.ts';
import { isJobAllowedOn, type Job } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { JobManager } from '../assign/job-manager.ts';
import type { Replica } from '../../replica/replica.ts';
import { msg } from '../../../../shared/language/msg.ts';

export interface UnmetRequirements {
  /** The reason as text, such as “no machine has what it needs; …”. */
  readonly reason: Text;
  /** True if no member, online or offline, meets the job's requirements. Otherwise the job waits for an offline one. */
  readonly isHopeless: boolean;
}

interface Candidate {
  readonly name: string;
  readonly isOnline: boolean;
  /** The requirements that the machine does not meet; null if it has never reported its attributes. */
  readonly lacks: readonly Text[] | null;
}

export interface RequirementsDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: JobManager;
}

/** Why no online machine meets a job's requirements, regardless of load. Null if one meets them all. */
export function findUnmetRequirements(
  peer: RequirementsDependencies,
  job: Pick<Job, 'spec' | 'lacking'>,
): UnmetRequirements | null {
  const { spec } = job;
  const { needs, notOn, cores, memoryBytes } = spec;
  if ([needs, notOn, cores, memoryBytes].every((requirement) => requirement === undefined)) return null;
  const { inventory } = peer.replica.state();
  const online = new Set(peer.jobs.view.workers().map(({ node }) => node));
  const candidates = peer.membership
    .members()
    .filter(({ id, role }) => isJobAllowedOn(spec, id) && role !== 'observer')
    .map(({ id }): Candidate => {
      const attributes = inventory.attributesOf(id);
      const programs = job.lacking.has(id) ? [storedText(describeMissingExecutables(spec))] : [];
      return {
        name: nodeRef(peer.membership, id).name,
        isOnline: online.has(id),
        lacks: attributes === null ? null : [...unmetJobRequirements(specOn(spec, id), attributes), ...programs],
      };
    });
  return unmetRequirementsAmong(candidates);
}

/** Null if an online candidate meets all requirements. Otherwise names the candidate that comes closest. */
export function unmetRequirementsAmong(candidates: readonly Candidate[]): UnmetRequirements | null {
  const isFit = ({ lacks }: Candidate): boolean => lacks?.length === 0;
  if (candidates.some((candidate) => candidate.isOnline && isFit(candidate))) return null;
  const fit = candidates.find(isFit);
  if (fit !== undefined) return { reason: msg('status.suitableMachineOffline', { name: fit.name }), isHopeless: false };
  const unknown = candidates.find(({ lacks }) => lacks === null);
  if (unknown !== undefined)
    return {
      reason: msg('status.requirementsUnknown', { name: unknown.name }),
      isHopeless: false,
    };
  const [closest] = candidates.toSorted((left, right) => (left.lacks?.length ?? 0) - (right.lacks?.length ?? 0));
  return {
    reason:
      closest === undefined
        ? msg('status.allExcluded')
        : msg('status.requirementsUnmet', { name: closest.name, lacks: joined(closest.lacks ?? [], ' and ') }),
    isHopeless: true,
  };
}

export const toSentence = (words: Text): Text => phrase`${capitalized(words)}.`;
