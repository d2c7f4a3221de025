import type { JobId, SwarmId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { sortedText } from '../../core/state-machine/sorted-text.ts';
import type { Job } from '../../core/tasks/job.ts';
import { verifySignature, type Signer } from '../../swarm/signature.ts';

/** What runs and for whom. The manifest stands for the inputs and variables of each task, and for this one submission. */
export type Submission = Pick<Job, 'submitter' | 'spec' | 'taskCount' | 'manifest'>;

/** The word of the submitter that a job is its own: the log has the word of whoever coordinates, and owners go by who submitted. */
export const signJob = (signer: Signer, swarm: SwarmId, job: Submission): string =>
  Buffer.from(signer.sign(signedBytes(swarm, { ...job, spec: asInLog(job.spec) }))).toString('hex');

const signedBytes = (swarm: SwarmId, { submitter, spec, taskCount, manifest }: Submission): Uint8Array =>
  Buffer.from(`skein-job-1\n${sortedText({ swarm, submitter, spec, taskCount, manifest })}`);

/** On the way into the log half a surrogate pair, which JSON writes as `\udXXX`, becomes U+FFFD. */
function asInLog(spec: JobSpec): JobSpec {
  const text = JSON.stringify(spec);
  const whole = text.replace(/\\(?:u(d[89a-f]..)|.)/g, (escape, half?: string) =>
    half === undefined ? escape : '\ufffd',
  );
  return whole === text ? spec : (JSON.parse(whole) as JobSpec);
}

/** Whether jobs are from whom the log says. All tasks of a job cost one check. */
export class JobSignatures {
  readonly #swarm: SwarmId;
  readonly #jobs: () => readonly Job[];
  readonly #checked = new WeakMap<JobSpec, string | null>();

  constructor(swarm: SwarmId, jobs: () => readonly Job[]) {
    this.#swarm = swarm;
    this.#jobs = jobs;
  }

  /** Why a job is not its submitter's; null when it is, or was submitted before every machine understood signatures. */
  refusalOf(job: Submission & Pick<Job, 'signature'>, id: JobId): string | null {
    const known = this.#checked.get(job.spec);
    if (known !== undefined) return known;
    const refusal = job.signature === undefined ? null : this.#check(job, id, job.signature);
    this.#checked.set(job.spec, refusal);
    return refusal;
  }

  #check(job: Submission, id: JobId, signature: string): string | null {
    const isOwn = verifySignature(job.submitter, signedBytes(this.#swarm, job), Buffer.from(signature, 'hex'));
    if (!isOwn) return 'its signature is not one of the submitter for this job';
    const first = this.#jobs().find((other) => other.signature === signature && other.id < id);
    return first === undefined ? null : `the submitter has signed it once, as job ${first.id}`;
  }
}
