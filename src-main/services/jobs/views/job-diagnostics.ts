import type { Finding } from '../../../../shared/contract/diagnosis.ts';
import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ResultForwarder } from '../../files/copies/result-forwarder.ts';
import type { JobManager } from '../assign/job-manager.ts';
import type { LocalFaultBreaker } from '../run/supervise/fault-breaker.ts';

/** Describes this machine's problem as a worker or submitter in one sentence; empty if there is none. */
export function faultNotice({
  faultBreaker,
  jobs,
}: {
  readonly jobs: JobManager;
  readonly faultBreaker: LocalFaultBreaker;
}): Text {
  if (faultBreaker.message !== null) return msg('status.localFault', { message: faultBreaker.message });
  const failure = jobs.logs.all.find((log) => log.failure !== null)?.failure;
  return failure ? msg('status.cannotStoreJobs', { message: failure.message }) : '';
}

export interface JobFindingsDependencies {
  readonly jobs: JobManager;
  readonly faultBreaker: LocalFaultBreaker;
  readonly resultForwarder: ResultForwarder;
}

/** The part of `skein doctor` that is about jobs. */
export function* jobFindings(peer: JobFindingsDependencies): Generator<Unrendered<Finding>> {
  const fault = faultNotice(peer);
  if (fault !== '')
    yield {
      about: 'swarm',
      state: 'bad',
      text: fault,
      next: msg('status.checkHomeFolder'),
      quoted: peer.faultBreaker.message ?? undefined,
    };
  const { tasks, bytes, lastError } = peer.resultForwarder.waiting;
  if (tasks > 0)
    yield {
      about: 'swarm',
      state: 'notice',
      text: msg('status.resultsWaitHere', { bytes: byteAmount(bytes) }),
      next: lastError === '' ? '' : msg('status.lastDeliveryFailed', { lastError }),
      quoted: lastError || undefined,
    };
}
