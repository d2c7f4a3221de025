import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import * as z from 'zod/mini';
import { resultSelectionSchema, type ResultSelection } from '../../../shared/contract/results.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import { safeMediaType } from '../../../shared/domain/media-types.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ResultDownload, SkeinServices } from '../../api/service-interfaces.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import { requireReadable } from '../common/job-read-access.ts';
import { nodeRef, parseJobSelector } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { fetchDeferredResults } from './copies/fetch-deferred-results.ts';
import { handleChangeRequest, type ChangeRequestInput } from './results/change-requests.ts';
import type { ChangesWithoutSwarm } from './results/changes-without-swarm.ts';
import type { ChangeAction } from './results/folder-changes.ts';
import type { JobInfo } from './results/records/job-info.ts';
import type { ResultForwarder } from './copies/result-forwarder.ts';
import { createLocalResultsReader, wholeFile, type ResultsReader } from './results/transport/results-reader.ts';
import { JobResults } from './results/records/job-results.ts';
import type { RemoteResults } from './results/transport/remote-results.ts';
import type { FileManager } from '../../ports/file-manager.ts';
import type { InputFilesDependencies } from './results/records/input-files.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

/** Lifetime of a download ticket: long enough for a browser that asks where to save the file. */
const ticketLifetimeMs = 10 * 60_000;
/** A new key per process, so tickets are valid for one run of the node. */
const signingKey = randomBytes(32);

interface LocatedResults {
  readonly job: Job;
  /** Null if the results are on another machine. */
  readonly folder: string | null;
  readonly reader: ResultsReader;
}

export interface ResultsDependencies extends Omit<InputFilesDependencies, 'statusOf'> {
  readonly clock: Clock;
  readonly resultForwarder: ResultForwarder;
  readonly remoteResults: RemoteResults;
  readonly jobInfo: JobInfo;
}

/** The `results` API: lets this machine's user list, read and download the files that jobs returned. */
export function createResultsService(
  holder: PeerHolder<ResultsDependencies>,
  clock: Clock,
  fileManager: FileManager | null,
  withoutSwarm: ChangesWithoutSwarm,
): SkeinServices['results'] {
  const change = (action: ChangeAction) => (request: ChangeRequestInput) => {
    requireAbsolute(request.cwd);
    return holder.current === null
      ? withoutSwarm.run(action, request)
      : handleChangeRequest(holder.current, action, request);
  };
  return {
    list: async ({ selector, from }) => {
      const peer = requirePeer(holder);
      const { job, folder, reader } = await locateResults(peer, selector);
      const isHere = job.submitter === peer.self;
      return {
        folder,
        ...(await reader.page(from)),
        at: isHere ? undefined : nodeRef(peer.membership, job.submitter),
        canReveal: isHere && fileManager !== null,
      };
    },
    byInput: async ({ selector, from }) => {
      const peer = requirePeer(holder);
      return peer.jobInfo.inputsOf((await locateResults(peer, selector)).job, from);
    },
    apply: change('apply'),
    undo: change('undo'),
    reveal: async ({ selector }) => {
      const { folder } = await locateResults(requirePeer(holder), selector);
      if (folder !== null && (await fileManager?.show(folder)) === true) return {};
      throw failureError('precondition-failed', msg('results.noFileManager'));
    },
    read: async ({ selector, offset, bytesMax, ...file }) => {
      const { reader } = await locateResults(requirePeer(holder), selector);
      const { bytes, chunks } = await reader.open(file, { offset, bytesMax });
      return { base64: (await buffer(chunks)).toString('base64'), totalBytes: bytes };
    },
    fetch: async ({ selector }, { signal }) => {
      const peer = requirePeer(holder);
      const { job } = await locateResults(peer, selector);
      if (job.submitter === peer.self) return { job: job.id, tasks: await fetchDeferredResults(peer, job.id, signal) };
      const { name } = nodeRef(peer.membership, job.submitter);
      throw failureError(
        'precondition-failed',
        msg('results.goToSubmitter', { id: job.id, name }),
        msg('results.downloadCopy'),
      );
    },
    download: async (wanted) => {
      // Try the read now, so that the page learns why it fails: a browser would only say that the download failed.
      const { reader } = await locateResults(requirePeer(holder), wanted.selector);
      if ('path' in wanted) await buffer((await reader.open(wanted, { offset: 0, bytesMax: 0 })).chunks);
      else await reader.page(0);
      const text = Buffer.from(JSON.stringify({ wanted, until: clock.wall() + ticketLifetimeMs })).toString(
        'base64url',
      );
      return { ticket: `${text}.${sign(text)}` };
    },
  };
}

/** Serves a browser's download. The ticket, which `results.download` has signed, says which results it may have. */
export const createResultDownload =
  (holder: PeerHolder<ResultsDependencies>, clock: Clock): ResultDownload =>
  async (ticket) => {
    const wanted = verifyTicket(ticket, clock.wall());
    if (wanted === null) return null;
    const { job, reader } = await locateResults(requirePeer(holder), wanted.selector);
    if (!('path' in wanted))
      return { name: `job-${job.id}.zip`, bytes: null, type: 'application/zip', chunks: await reader.archive() };
    const file = await reader.open(wanted, wholeFile);
    return { ...file, type: safeMediaType(file.name) ?? 'application/octet-stream' };
  };

/** Throws `not-found` for a local job whose results folder is no longer on record. */
async function locateResults(peer: ResultsDependencies, selector: string): Promise<LocatedResults> {
  const state = peer.replica.state();
  const job = state.tasks.job(parseJobSelector(state, peer.self, selector).job);
  if (job === null) throw failureError('not-found', msg('results.jobForgotten', { selector }));
  requireReadable(job, peer);
  if (job.submitter !== peer.self) return { job, folder: null, reader: peer.remoteResults.readerOf(job) };
  const results = await JobResults.of(peer, job);
  if (results !== null)
    return { job, folder: results.folder, reader: createLocalResultsReader(results, { includeChanged: true }) };
  const message = msg('results.locationForgotten', { id: job.id });
  throw failureError('not-found', message, msg('results.lookInJobFolder'));
}

const ticketSchema = z.object({ wanted: resultSelectionSchema, until: z.number() });

const sign = (text: string): string => createHmac('sha256', signingKey).update(text).digest('base64url');

function verifyTicket(ticket: string, now: number): ResultSelection | null {
  const [text = '', signature = ''] = ticket.split('.');
  const presented = Buffer.from(signature);
  const expected = Buffer.from(sign(text));
  if (presented.length !== expected.length || !timingSafeEqual(presented, expected)) return null;
  const { data } = ticketSchema.safeParse(parseJson(Buffer.from(text, 'base64url').toString('utf8')));
  return data !== undefined && data.until > now ? data.wanted : null;
}
