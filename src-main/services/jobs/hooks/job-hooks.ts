import type { Job as JobView } from '../../../../shared/contract/job-views.ts';
import type { CheckedSubmission } from '../../../../shared/contract/submission.ts';
import { usageError } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import {
  distinctTexts,
  english,
  storedText,
  phrase,
  type Text,
  type Unrendered,
} from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { hookKinds, type Hook, type HookFailure } from '../../../formats/job-records.ts';
import { records } from '../../../formats/records.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import type { Logger } from '../../../ports/logger.ts';
import { readRecords, StoredRecord } from '../../../store/record.ts';
import { withBackoff } from '../../common/backoff.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import type { Replica } from '../../replica/replica.ts';

const pollMs = 500;
/** About a day in all. */
const webhookRetry = { firstMs: 1_000, longestMs: 3_600_000, triesMax: 36 };
const requestMs = 30_000;
const commandMs = 3_600_000;
/** A record is written before its job is proposed, and that may fail. */
const unknownJobMs = 24 * 3_600_000;

const failureKeptMs = 30 * 24 * 3_600_000;
const discordCharsMax = 2_000;

export interface JobHooksOptions {
  readonly home: string;
  readonly replica: Pick<Replica, 'state'>;
  /** Whether the job's results can still arrive, for example once their disk has space. */
  readonly isOwed: (job: number) => boolean;
  readonly viewOf: (job: Job) => Unrendered<JobView>;
  readonly runTool: RunTool;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Records an event in the activity feed. */
  readonly report: (text: Text) => void;
}

/** Throws `bad-input` for an address that no request can be sent to. */
export function checkWebhook({ webhook }: Pick<CheckedSubmission, 'webhook'>): void {
  if (webhook !== undefined && !/^https?:$/.test(URL.parse(webhook)?.protocol ?? ''))
    throw usageError(msg('jobFile.invalidValue', { key: '--webhook', text: webhook }), msg('submit.webhookExample'));
}

/**
 * Runs `--on-end` commands and sends webhooks on the submitter. Each has a file until it is done, so it happens at least
 * once even if the job ends while this machine is off. Other machines never see them, since addresses often hold secrets.
 */
export class JobHooks {
  readonly #options: JobHooksOptions;
  readonly #waiting = new Map<string, Hook>();
  /** What went wrong, by the name of the hook's file. After the last try, that file holds only this. */
  readonly #failures = new Map<string, HookFailure>();
  readonly #stopping = new AbortController();
  readonly #timer: EarliestTimer;

  constructor(options: JobHooksOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#poll());
  }

  /** Throws a FailureError on disk errors. */
  async open(): Promise<void> {
    const { home, clock, logger } = this.#options;
    for (const [name, stored] of await readRecords(records.hook, home, logger)) {
      if (stored === null) continue;
      if ('kind' in stored) this.#waiting.set(name, stored);
      else if (clock.wall() - stored.at < failureKeptMs) this.#failures.set(name, stored);
      else await this.#fileOf(name).remove();
    }
    this.#timer.within(pollMs);
  }

  stop(): void {
    this.#stopping.abort();
    this.#timer.stop();
  }

  /** Sentences about a job's hooks that have failed, or are being tried again. */
  failuresOf(manifest: ContentHash): readonly Text[] {
    return distinctTexts(
      [...this.#failures.values()].flatMap((failure) => (failure.manifest === manifest ? failure.text : [])),
    );
  }

  /** Arms the hooks of a job that is submitted or retried. Throws a FailureError on disk errors. */
  async add(manifest: ContentHash, submission: Pick<CheckedSubmission, 'cwd' | Hook['kind']>): Promise<void> {
    const { clock } = this.#options;
    for (const kind of hookKinds) {
      const target = submission[kind];
      if (
        target === undefined ||
        [...this.#waiting.values()].some((hook) => hook.manifest === manifest && hook.kind === kind)
      )
        continue;
      const name = crypto.randomUUID();
      const hook = { kind, manifest, target, cwd: submission.cwd, madeAt: clock.wall() };
      await this.#fileOf(name).write(hook);
      this.#waiting.set(name, hook);
      this.#timer.within(pollMs);
    }
  }

  #poll(): void {
    const { replica, viewOf, isOwed, clock, logger } = this.#options;
    if (this.#waiting.size === 0) return;
    this.#timer.within(pollMs);
    const jobs = new Map<string, Job>(
      replica
        .state()
        .tasks.jobs()
        .map((job) => [job.manifest, job]),
    );
    for (const [name, hook] of this.#waiting) {
      const job = jobs.get(hook.manifest);
      if (job === undefined ? clock.wall() - hook.madeAt < unknownJobMs : job.endedAt === null) continue;
      const view = job && viewOf(job);
      if (view?.delivery && view.delivery.pending > 0 && (view.delivery.error === '' || isOwed(view.id))) continue;
      this.#waiting.delete(name);
      this.#fire(name, hook, view).catch((error: unknown) => logger.warn('a hook failed', { reason: String(error) }));
    }
  }

  async #fire(name: string, hook: Hook, job: Unrendered<JobView> | undefined): Promise<void> {
    const { report, logger, clock } = this.#options;
    const reason =
      job === undefined ? null : await (hook.kind === 'onEnd' ? this.#run(hook, job) : this.#post(name, hook, job));
    if (this.#stopping.signal.aborted) return;
    if (reason !== null && job !== undefined) {
      const text = msg(hook.kind === 'onEnd' ? 'status.onEndFailed' : 'status.webhookFailed', {
        job: job.id,
        reason: storedText(reason),
      });
      const failure = { manifest: hook.manifest, text, at: clock.wall() };
      this.#failures.set(name, failure);
      report(text);
      // The reason may quote the command or the address, and admins may read the log.
      logger.warn('a hook failed', { job: job.id, kind: hook.kind });
      return this.#fileOf(name).write(failure);
    }
    this.#failures.delete(name);
    await this.#fileOf(name).remove();
  }

  #fileOf(key: string): StoredRecord<Hook | HookFailure> {
    return new StoredRecord(records.hook, this.#options.home, { key });
  }

  /** Returns why it failed, or null. */
  async #run({ target, cwd }: Hook, job: Unrendered<JobView>): Promise<string | null> {
    const env = {
      SKEIN_JOB: String(job.id),
      SKEIN_JOB_NAME: job.name,
      SKEIN_JOB_STATE: job.state,
      SKEIN_RESULTS: job.delivery?.folder ?? '',
    };
    const signal = AbortSignal.any([this.#stopping.signal, AbortSignal.timeout(commandMs)]);
    const result = await this.#options.runTool(target, { cwd, env, signal, input: payloadOf(job) });
    // The reason becomes part of the job, which is posted to its webhook.
    return result.ok ? null : english(result.failure.message).replace(target, () => target.split(/[\s=]/, 1).join(''));
  }

  async #post(id: string, { target, manifest }: Hook, job: Unrendered<JobView>): Promise<string | null> {
    const url = new URL(target);
    const headers = new Headers({ 'content-type': 'application/json', 'webhook-id': id });
    // ntfy would otherwise show the JSON itself. Headers would override a template in the address.
    if (!['template', 'tpl'].some((name) => url.searchParams.has(name))) {
      headers.set('x-template', 'yes');
      headers.set('x-message', '{{.content}}');
    }
    // fetch refuses addresses with a user name.
    if (url.username !== '')
      headers.set(
        'authorization',
        `Basic ${Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64')}`,
      );
    url.username = url.password = '';
    let reason = '';
    const isDelivered = await withBackoff(this.#options.clock, webhookRetry, this.#stopping.signal, async () => {
      try {
        const signal = AbortSignal.any([this.#stopping.signal, AbortSignal.timeout(requestMs)]);
        const response = await fetch(url, {
          method: 'POST',
          headers,
          body: payloadOf(job, /(^|\.)slack(-gov)?\.com$/.test(url.hostname)),
          redirect: 'manual',
          signal,
        });
        await response.body?.cancel();
        reason = `HTTP ${response.status}`;
        return response.status >= 500 || [408, 429].includes(response.status) ? null : response.ok;
      } catch (error) {
        reason = String(error instanceof Error ? (error.cause ?? error) : error);
        return null;
      } finally {
        const text = msg('status.webhookRetrying', { reason });
        this.#failures.set(id, { manifest, text, at: this.#options.clock.wall() });
      }
    });
    return isDelivered === true ? null : reason;
  }
}

/** Slack and Mattermost show `text`, and Discord shows `content`. A job's name must not mention anyone there. */
function payloadOf(job: Unrendered<JobView>, isForSlack = false): string {
  const plain = phrase`${job.name}: ${job.reason}`;
  const text = isForSlack
    ? english(plain).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
    : plain;
  const forDiscord = { content: english(plain).slice(0, discordCharsMax), allowed_mentions: { parse: [] } };
  return `${JSON.stringify({ v: 1, kind: 'JobEnded', text, ...forDiscord, job })}\n`;
}
