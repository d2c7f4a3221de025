import { lacksFor, lackWords } from '../../../core/tasks/needs.ts';
import { asksFor, type Job } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/names.ts';
import type { Jobs } from '../jobs.ts';
import type { Replica } from '../../log/replica.ts';

export interface Prospect {
  /** As a reason: “it needs a machine that …”. */
  readonly words: string;
  /** No member has what the job needs, here or away. Otherwise it waits for one that is away. */
  readonly isHopeless: boolean;
}

interface Candidate {
  readonly name: string;
  readonly isHere: boolean;
  /** Null for a machine that has never said what it has. */
  readonly lacks: readonly string[] | null;
}

export interface ProspectDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: Jobs;
}

/** Why no machine that is here can run a job: what it lacks, however free it is. Null where one has all that the job needs. */
export function prospectOf(peer: ProspectDependencies, job: Pick<Job, 'spec' | 'lacking'>): Prospect | null {
  const { spec } = job;
  const { needs, notOn, cores, memoryBytes } = spec;
  if ([needs, notOn, cores, memoryBytes].every((asked) => asked === undefined)) return null;
  const { inventory } = peer.replica.state();
  const here = new Set(peer.jobs.view.workers().map(({ node }) => node));
  const candidates = peer.membership
    .members()
    .filter(({ id, role }) => asksFor(spec, id) && role !== 'observer')
    .map(({ id }): Candidate => {
      const facts = inventory.factsOf(id);
      const programs = job.lacking.has(id) ? [lackWords(spec)] : [];
      return {
        name: nodeRef(peer.membership, id).name,
        isHere: here.has(id),
        lacks: facts === null ? null : [...lacksFor(spec, facts), ...programs],
      };
    });
  return prospectAmong(candidates);
}

export function prospectAmong(candidates: readonly Candidate[]): Prospect | null {
  const isFit = ({ lacks }: Candidate): boolean => lacks?.length === 0;
  if (candidates.some((each) => each.isHere && isFit(each))) return null;
  const fit = candidates.find(isFit);
  if (fit !== undefined) return { words: `${fit.name} has what it needs, and is away`, isHopeless: false };
  const unknown = candidates.find(({ lacks }) => lacks === null);
  if (unknown !== undefined)
    return { words: `no machine is known to have what it needs; ${unknown.name} has not said yet`, isHopeless: false };
  const [closest] = candidates.toSorted((left, right) => (left.lacks?.length ?? 0) - (right.lacks?.length ?? 0));
  return {
    words:
      closest === undefined
        ? 'it is kept off every machine that could run it'
        : `no machine has what it needs; ${closest.name} comes closest, but ${(closest.lacks ?? []).join(' and ')}`,
    isHopeless: true,
  };
}

export const sentenceOf = (words: string): string => `${words.slice(0, 1).toUpperCase()}${words.slice(1)}.`;
