import type { JobId, SwarmId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toCanonicalJson } from '../../../core/state-machine/canonical-json.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { verifySignature, type Signer } from '../../../swarm/signature.ts';

/**
 * The signed fields of a job. The manifest hash covers each task's inputs and variables, and is unique to one
 * submission.
 */
export type SignedJobFields = Pick<Job, 'submitter' | 'spec' | 'taskCount' | 'manifest'>;

/**
 * Signs a job as its submitter. Needed because the coordinator writes the log, while machine owners decide by who
 * submitted a job.
 */
export const signJob = (signer: Signer, swarm: SwarmId, job: SignedJobFields): string =>
  Buffer.from(signer.sign(signedBytes(swarm, { ...job, spec: normalizeSurrogates(job.spec) }))).toString('hex');

const signedBytes = (swarm: SwarmId, { submitter, spec, taskCount, manifest }: SignedJobFields): Uint8Array =>
  Buffer.from(`skein-job-1\n${toCanonicalJson({ swarm, submitter, spec, taskCount, manifest })}`);

/** Replaces lone surrogates (`\udXXX` in JSON) with U+FFFD, as the log's encoding does. */
function normalizeSurrogates(spec: JobSpec): JobSpec {
  const text = JSON.stringify(spec);
  const wellFormed = text.replace(/\\(?:u(d[89a-f]..)|.)/g, (escape, surrogate?: string) =>
    surrogate === undefined ? escape : '\ufffd',
  );
  return wellFormed === text ? spec : (JSON.parse(wellFormed) as JobSpec);
}

/** Verifies that jobs were signed by the submitter named in the log. The result is cached per job. */
export class JobSignatures {
  readonly #swarm: SwarmId;
  readonly #jobs: () => readonly Job[];
  readonly #checked = new WeakMap<JobSpec, Text | null>();

  constructor(swarm: SwarmId, jobs: () => readonly Job[]) {
    this.#swarm = swarm;
    this.#jobs = jobs;
  }

  /**
   * Why the job's signature is rejected. Null if it is valid, or if the job was submitted before all machines supported
   * signatures.
   */
  refusalOf(job: SignedJobFields & Pick<Job, 'signature'>, id: JobId): Text | null {
    const cached = this.#checked.get(job.spec);
    if (cached !== undefined) return cached;
    const refusal = job.signature === undefined ? null : this.#check(job, id, job.signature);
    this.#checked.set(job.spec, refusal);
    return refusal;
  }

  #check(job: SignedJobFields, id: JobId, signature: string): Text | null {
    const isValid = verifySignature(job.submitter, signedBytes(this.#swarm, job), Buffer.from(signature, 'hex'));
    if (!isValid) return msg('status.signatureMismatch');
    // A signed entry that is replayed under a new number must not run again.
    const first = this.#jobs().find((other) => other.signature === signature && other.id < id);
    return first === undefined ? null : msg('status.signatureReused', { id: first.id });
  }
}
