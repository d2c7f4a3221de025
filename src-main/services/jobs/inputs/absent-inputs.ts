import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { priorityOf, type Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import { firstUnavailable, UnreadableInputError, type AbsentInput } from '../../files/inputs/source-files.ts';
import type { JobWithParts } from '../../files/manifests/manifest-parts.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';
import type { Replica } from '../../replica/replica.ts';

const pollMs = 1_000;

export interface AbsentInputsOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state' | 'propose' | 'onJobEvent'>;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Holds a job while the disk with its inputs is missing, so that its tasks take no slots, and releases it afterwards. */
export class AbsentInputs {
  readonly #options: AbsentInputsOptions;
  /** For each job that is held here, the input that it waits for. */
  readonly #missingInputs = new Map<JobId, AbsentInput>();
  readonly #changes = new ConcurrencyLimiter(1);
  readonly #timer: EarliestTimer;
  #unsubscribe: (() => void) | null = null;

  constructor(options: AbsentInputsOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => {
      this.#changes
        .run(() => this.#poll())
        .catch((error: unknown) => {
          options.logger.warn('could not check the files held for a job', { reason: String(error) });
          this.#timer.within(pollMs);
        });
    });
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent((event) => {
      const type = event.type === 'applied' ? event.request?.command.type : event.type;
      if (type === 'state-replaced' || type === 'job-arranged' || type === 'tasks-retried') this.#timer.within(pollMs);
    });
    this.#timer.within(0);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#timer.stop();
  }

  /** Why a job is held; null if it is not, or if a user holds it. */
  reasonOf({ id, arranged }: Job): { readonly reason: Text; readonly hint: Text } | null {
    const absent = arranged?.held === true ? this.#missingInputs.get(id) : undefined;
    return absent === undefined ? null : { reason: absenceOf(absent), hint: msg('files.reconnectDisk') };
  }

  /** Holds a job because an input is missing. Returns the error with which workers hand the job's tasks back. */
  async holdJob({ id, manifest }: JobWithParts, absent: AbsentInput): Promise<UnreadableInputError> {
    const { replica, records } = this.#options;
    await this.#changes.run(async () => {
      const job = replica.state().tasks.job(id);
      if (job === null || job.arranged?.held === true) return;
      // Recorded first, so that after a restart the hold is not taken for a user's.
      await records.recordAbsent(manifest, absent);
      this.#missingInputs.set(id, absent);
      await this.#setHeld(job, true);
    });
    this.#timer.within(pollMs);
    return new UnreadableInputError(absenceOf(absent), true);
  }

  /** Releases the held jobs whose input is back or no longer needed. */
  async #poll(): Promise<void> {
    const { self, replica, records, store } = this.#options;
    const { tasks } = replica.state();
    for (const job of tasks.jobs()) {
      const isHeld = job.arranged?.held === true || this.#missingInputs.has(job.id);
      if (job.submitter !== self || !isHeld) continue;
      const absent = (await records.read(job.manifest))?.absent;
      if (absent === undefined) continue;
      this.#missingInputs.set(job.id, absent);
      // A job that was cancelled meanwhile is still held when it is retried.
      if (job.endedAt !== null) continue;
      this.#timer.within(pollMs);
      const isNeeded =
        absent.task === null || !finalTaskStates.has(tasks.task(job.id, absent.task)?.state ?? 'cancelled');
      if (isNeeded && (await firstUnavailable([absent.source], store.statReader)) !== null) continue;
      const isReleased = await this.#setHeld(job, false);
      if (!isReleased) continue;
      await records.recordAbsent(job.manifest, null);
      this.#missingInputs.delete(job.id);
    }
  }

  /** Returns whether the log has accepted the change. */
  async #setHeld(job: Job, held: boolean): Promise<boolean> {
    const command = {
      type: 'job-arranged',
      job: job.id,
      by: 'Skein',
      held,
      priority: priorityOf(job) ?? null,
    } as const;
    return (await this.#options.replica.propose(command)).ok;
  }
}

const absenceOf = ({ source }: AbsentInput): Text => msg('files.sourceAway', { path: readableName(source.absolute) });
