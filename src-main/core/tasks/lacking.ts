import { waitsForOwner } from '../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Job } from './job.ts';
import { lacksFor, lackWords, programsOf, undemanding } from './needs.ts';
import { whyNot } from './placement.ts';
import type { Worker } from './placement.ts';

/** Machines that a sentence names; the rest are counted. */
const namedMax = 5;

type Asked = Pick<Job, 'spec' | 'submitter' | 'rejectedBy' | 'lacking' | 'where'>;

/** Why nothing will run what waits of a job: its program is nowhere. Null while a machine may have it, be it away. */
export function whyNowhere(job: Asked, here: readonly Worker[], alsoAwaited: readonly NodeId[] = []): string | null {
  const without = here.filter(({ node }) => job.lacking.has(node));
  if (without.length === 0 || here.some((worker) => mayYetRun(job, worker))) return null;
  const present = new Set(here.map(({ node }) => node));
  const isAwaited = (node: NodeId): boolean =>
    !present.has(node) && !job.lacking.has(node) && !job.rejectedBy.has(node);
  if ([...job.where, ...alsoAwaited, ...(job.spec.among ?? [])].some(isAwaited)) return null;
  return without.length === 1
    ? `${named(without)} ${lackWords(job.spec)}`
    : `none of ${named(without)} has ${programsOf(job.spec).join(' and ')}`;
}

/**
 * A machine that has not said what it has may turn out to have all. One whose owner is asked
 * may, too.
 */
function mayYetRun(job: Asked, worker: Worker): boolean {
  const isUnknown = worker.facts === null && lacksFor(job.spec, null).length > 0;
  const why = whyNot(isUnknown ? { ...job, spec: undemanding(job.spec) } : job, worker);
  return why === null || why === waitsForOwner;
}

/** Where the program of a job is, once a machine turned out to lack it; else empty. */
export function whereabouts(job: Asked, here: readonly Worker[]): string {
  const without = here.filter(({ node }) => job.lacking.has(node));
  if (without.length === 0) return '';
  const able = here.filter((worker) => whyNot(job, worker) === null);
  const isKnown = able.length > 0 && able.every(({ node }) => job.where.has(node));
  return `needs ${programsOf(job.spec).join(' and ')}: ${isKnown ? `only on ${named(able)}` : `not on ${named(without)}`}`;
}

function named(workers: readonly Worker[]): string {
  const names = workers.map(({ name }) => name).sort();
  const more = names.length - namedMax;
  return `${names.slice(0, namedMax).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
