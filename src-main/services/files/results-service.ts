import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { wantedSchema, type WantedResults } from '../../../shared/contract/results.ts';
import { safeTypeOf } from '../../../shared/domain/file-kinds.ts';
import { fail, FailureError } from '../../../shared/domain/failure.ts';
import type { ResultDownload, SkeinServices } from '../../api/services.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { requireReadable } from '../common/may-read.ts';
import { nodeRef, readSelector } from '../common/names.ts';
import { parseJson } from '../common/node-record.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { isRecord } from '../common/stream-messages.ts';
import { fetchResults } from './fetch-results.ts';
import type { KeptResults } from './kept-results.ts';
import { readerOf, wholeFile, type ResultsReader } from './results-reader.ts';
import { JobResults, type ResultsParts } from './results.ts';
import type { SharedResults } from './shared-results.ts';

/** Long enough for a browser that asks where to save it. */
const ticketMs = 10 * 60_000;
/** Tickets are good for one run of the node. */
const key = randomBytes(32);

interface Found {
  readonly job: Job;
  /** Null where they are on another machine. */
  readonly folder: string | null;
  readonly reader: ResultsReader;
}

export interface ResultsDependencies extends ResultsParts {
  readonly membership: MembershipSet;
  readonly keptResults: KeptResults;
  readonly sharedResults: SharedResults;
}

/** Shows the files that jobs brought back to whoever sits at this machine. */
export function createResultsService(holder: PeerHolder<ResultsDependencies>, clock: Clock): SkeinServices['results'] {
  return {
    list: async ({ selector, from }) => {
      const peer = requirePeer(holder);
      const { job, folder, reader } = await resultsOf(peer, selector);
      const isHere = job.submitter === peer.self;
      return { folder, ...(await reader.page(from)), at: isHere ? undefined : nodeRef(peer.membership, job.submitter) };
    },
    read: async ({ selector, offset, bytesMax, ...file }) => {
      const { reader } = await resultsOf(requirePeer(holder), selector);
      const { bytes, chunks } = await reader.open(file, { offset, bytesMax });
      return { base64: (await buffer(chunks)).toString('base64'), totalBytes: bytes };
    },
    fetch: async ({ selector }, { signal }) => {
      const peer = requirePeer(holder);
      const { job } = await resultsOf(peer, selector);
      if (job.submitter === peer.self) return { job: job.id, tasks: await fetchResults(peer, job.id, signal) };
      const { name } = nodeRef(peer.membership, job.submitter);
      throw new FailureError(
        fail('precondition-failed', `The results of job ${job.id} go to ${name}.`, 'Fetch them there.').failure,
      );
    },
    download: async (wanted) => {
      // Looked at once, so that the page hears why it cannot be had: a browser would only say that a download failed.
      const { reader } = await resultsOf(requirePeer(holder), wanted.selector);
      if ('path' in wanted) await buffer((await reader.open(wanted, { offset: 0, bytesMax: 0 })).chunks);
      else await reader.page(0);
      const text = Buffer.from(JSON.stringify({ wanted, until: clock.wall() + ticketMs })).toString('base64url');
      return { ticket: `${text}.${sealOf(text)}` };
    },
  };
}

export const createResultDownload =
  (holder: PeerHolder<ResultsDependencies>, clock: Clock): ResultDownload =>
  async (ticket) => {
    const wanted = wantedIn(ticket, clock.wall());
    if (wanted === null) return null;
    const { job, reader } = await resultsOf(requirePeer(holder), wanted.selector);
    if (!('path' in wanted))
      return { name: `job-${job.id}.zip`, bytes: null, type: 'application/zip', chunks: await reader.archive() };
    const file = await reader.open(wanted, wholeFile);
    return { ...file, type: safeTypeOf(file.name) ?? 'application/octet-stream' };
  };

/** Throws `not-found` for a job of this machine of which it does not know where its results are. */
async function resultsOf(peer: ResultsDependencies, selector: string): Promise<Found> {
  const state = peer.replica.state();
  const job = state.tasks.job(readSelector(state, peer.self, selector).job);
  if (job === null) throw new FailureError(fail('not-found', `There is no job ${selector} any more.`).failure);
  requireReadable(job, peer);
  if (job.submitter !== peer.self) return { job, folder: null, reader: peer.sharedResults.readerOf(job) };
  const results = await JobResults.of(peer, job);
  if (results !== null) return { job, folder: results.folder, reader: readerOf(results, { changed: true }) };
  const message = `Where the results of job ${job.id} are is not on record any more.`;
  throw new FailureError(fail('not-found', message, 'Look in the folder that it was submitted from.').failure);
}

const sealOf = (text: string): string => createHmac('sha256', key).update(text).digest('base64url');

function wantedIn(ticket: string, now: number): WantedResults | null {
  const [text = '', seal = ''] = ticket.split('.');
  const [shown, own] = [Buffer.from(seal), Buffer.from(sealOf(text))];
  if (shown.length !== own.length || !timingSafeEqual(shown, own)) return null;
  const said = parseJson(Buffer.from(text, 'base64url').toString('utf8'));
  const wanted = isRecord(said) && Number(said['until']) > now ? wantedSchema.safeParse(said['wanted']) : null;
  return wanted?.success === true ? wanted.data : null;
}
