/**
 * Keeps a job's command, and the reasons for its failures, from members who may neither read nor run it. The log has them
 * encrypted with a key of the job's own, so tasks also start while the submitter is away.
 */
import { createHmac } from 'node:crypto';
import { setNewest } from '../../../../shared/domain/collections.ts';
import { isCommandHidden } from '../../../../shared/domain/hidden-command.ts';
import { jobId, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { EncryptedText } from '../../../../shared/domain/job-variables.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import { runsTasks } from '../../../../shared/domain/member.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { hiddenCommandsLevel } from '../../../core/levels/feature-levels.ts';
import { jobsMax, reasonCharsMax } from '../../../core/machine/limits.ts';
import { isJobAllowedOn, isPublicJob, mayReadJob, type Job } from '../../../core/tasks/job.ts';
import { requests } from '../../../formats/requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { KeyAgreement } from '../../../ports/key-agreement.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { showsItemsHere } from '../../common/job-read-access.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { JobRevealer } from '../log/revealed-tasks.ts';
import { privateFieldsOf, privateFieldsSchema, redact, withPrivateFields } from './redacted-spec.ts';
import { decryptWith, encryptFor, encryptWith, keyFrom } from './variable-cipher.ts';

interface JobSecretsOptions {
  readonly identity: KeyAgreement & { readonly id: NodeId };
  readonly membership: MembershipSet;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  readonly level: () => number;
  /** The job as its log has it. */
  readonly loggedJob: (id: JobId) => Job | null;
  /** Called when another machine has supplied a job's key. */
  readonly changed: () => void;
}

type LoggedJob = Pick<Job, 'submitter' | 'spec'>;

interface Opened {
  readonly key: Buffer;
  readonly spec: JobSpec;
}

const askAgainMs = 10_000;
const receivedKeysMax = 10 * jobsMax;
/** The log puts a reason into longer texts, and may cut their end off. */
const encryptedReason = /\[encrypted:([\w+/=]*)[\]…]?/g;

/** The same for every copy of a job, such as that in a new snapshot. */
const keyNameOf = (submitter: NodeId, { data }: EncryptedText): string => `${submitter} ${data.slice(0, 32)}`;

export class JobSecrets implements JobRevealer {
  readonly #options: JobSecretsOptions;
  readonly #opened = new WeakMap<EncryptedText, Opened>();
  /** The keys of jobs that were submitted before this machine became a member, a worker or an admin. */
  readonly #received = new Map<string, Buffer>();
  readonly #nextAskAt = new WeakMap<EncryptedText, number>();
  /** A new admin lacks the keys of all jobs, and asks for one at a time. */
  #asking: Promise<void> = Promise.resolve();

  constructor(options: JobSecretsOptions) {
    this.#options = options;
    options.rpc.serve(requests.jobKey, (request, { peer }) => {
      const job = options.loggedJob(jobId(request.job));
      const opened = job !== null && this.#mayKnow(job, peer) ? this.#open(job) : null;
      return { key: opened?.key.toString('base64') ?? null };
    });
  }

  /** A new job's specification for the log. `publicName` is the name that the user has chosen, if any. */
  hide(spec: JobSpec, publicName: string | undefined): JobSpec {
    const { identity, membership, level } = this.#options;
    if (!hidesCommand(spec, level())) return spec;
    const job = { submitter: identity.id, spec, where: new Set<NodeId>() };
    const members = membership.members().flatMap(({ id }) => (this.#mayKnow(job, id) ? id : []));
    const encrypted = encryptFor([identity.id, ...members], JSON.stringify(privateFieldsOf(spec)), identity);
    const digest = (value: unknown): string =>
      createHmac('sha256', identity.sharedSecretWith(identity.id))
        .update(`skein-command-1\n${JSON.stringify(value)}`)
        .digest()
        .toString('base64url', 0, 12);
    return { ...redact(spec, publicName, digest), encrypted };
  }

  /** The whole specification if this machine has the job's key, otherwise the log's. It may not be for this machine's user. */
  specOf(job: LoggedJob): JobSpec {
    return this.#open(job)?.spec ?? job.spec;
  }

  /** Like `specOf`, but a missing key is fetched in the background if this machine may have it. */
  specOrFetch(job: Job): JobSpec {
    const { identity, clock } = this.#options;
    const spec = this.specOf(job);
    const { encrypted } = spec;
    if (encrypted === undefined || clock.now() < (this.#nextAskAt.get(encrypted) ?? -Infinity)) return spec;
    if (!this.#mayKnow(job, identity.id)) return spec;
    this.#nextAskAt.set(encrypted, Infinity);
    this.#asking = this.#asking.then(async () => {
      await this.#ask(job.id, job);
      this.#nextAskAt.set(encrypted, clock.now() + askAgainMs);
    });
    return spec;
  }

  shownSpecOf(job: Job): JobSpec {
    return this.#isShownHere(job) ? this.specOrFetch(job) : job.spec;
  }

  /** The specification for an attempt on this machine. It is still hidden if no machine with the key has answered. */
  async specForAttempt(id: JobId, job: LoggedJob, signal: AbortSignal): Promise<JobSpec> {
    if (isCommandHidden(this.specOf(job)))
      await this.#options.rpc.retry(requests.jobKey, signal, async () => (await this.#ask(id, job)) || null);
    return this.specOf(job);
  }

  hideReason(job: LoggedJob, reason: string): string {
    const opened = this.#open(job);
    return opened === null ? reason : `[encrypted:${encryptWith(opened.key, reason.slice(0, reasonCharsMax))}]`;
  }

  shownReason(job: Job, logged: string): string {
    return logged.replaceAll(encryptedReason, (_, data: string) => {
      const opened = this.#isShownHere(job) ? this.#open(job) : null;
      return (opened && decryptWith(opened.key, data)) ?? english(msg('node.reasonHidden'));
    });
  }

  #isShownHere(job: Job): boolean {
    const { identity, membership } = this.#options;
    return showsItemsHere(job, { self: identity.id, membership });
  }

  /** A worker needs the command before it gets a task, for its owner's rules. */
  #mayKnow(job: Pick<Job, 'submitter' | 'spec' | 'where'>, node: NodeId): boolean {
    const role = this.#options.membership.member(node)?.role;
    if (mayReadJob(job, node, role ?? null) || job.where.has(node)) return true;
    return runsTasks(role) && isJobAllowedOn(job.spec, node);
  }

  #open(job: LoggedJob): Opened | null {
    const { encrypted } = job.spec;
    if (encrypted === undefined) return null;
    const known = this.#opened.get(encrypted);
    if (known !== undefined) return known;
    const key =
      this.#received.get(keyNameOf(job.submitter, encrypted)) ??
      keyFrom(job.submitter, encrypted, this.#options.identity);
    return key === null ? null : this.#openWith(job.spec, encrypted, key);
  }

  /** The encrypted text is signed and authenticated, so a key from any machine yields the submitter's command or nothing. */
  #openWith(logged: JobSpec, encrypted: EncryptedText, key: Buffer): Opened | null {
    const fields = privateFieldsSchema.safeParse(parseJson(decryptWith(key, encrypted.data) ?? '')).data;
    if (fields === undefined) return null;
    const opened = { key, spec: withPrivateFields(logged, fields) };
    this.#opened.set(encrypted, opened);
    return opened;
  }

  /** Asks the submitter or, while that is away, the other machines with the key. Returns whether this one has it now. */
  async #ask(id: JobId, { submitter, spec }: LoggedJob): Promise<boolean> {
    const { rpc, connected, changed } = this.#options;
    const { encrypted } = spec;
    if (encrypted === undefined || this.#opened.has(encrypted)) return true;
    const holders = connected().filter((node) => encrypted.keys[node] !== undefined);
    const answers = await rpc.askAll(requests.jobKey, holders.includes(submitter) ? [submitter] : holders, { job: id });
    for (const { key } of answers.values()) {
      const opened = key === null ? null : this.#openWith(spec, encrypted, Buffer.from(key, 'base64'));
      if (opened === null) continue;
      setNewest(this.#received, keyNameOf(submitter, encrypted), opened.key, receivedKeysMax);
      changed();
      return true;
    }
    return false;
  }
}

/** Whether a new job's command is kept from bystanders. A member on release 0.9 would take the log's version for the real one. */
export const hidesCommand = (spec: JobSpec, level: number): boolean =>
  level >= hiddenCommandsLevel && !isPublicJob(spec);
