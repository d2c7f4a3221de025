import { getContext, setContext, untrack } from 'svelte';
import type { SkeinClient } from '../../shared/contract/client.ts';
import type { ConsensusView, LogEntry } from '../../shared/contract/consensus.ts';
import type { DhtRecordView } from '../../shared/contract/dht.ts';
import type { Lock } from '../../shared/contract/locks.ts';
import type { PeersView } from '../../shared/contract/peers.ts';
import type { MailView } from '../../shared/contract/mail.ts';
import type { SendingView } from '../../shared/contract/sending.ts';
import type { PlansView } from '../../shared/contract/plans.ts';
import type { Queue } from '../../shared/contract/queues.ts';
import type { Service } from '../../shared/contract/services.ts';
import type { Overview } from '../../shared/contract/swarm.ts';
import type { Topic } from '../../shared/contract/topics.ts';
import type { Job, JobDetail } from '../../shared/contract/job-views.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import { failureError } from '../../shared/domain/failure.ts';
import type { Connect } from '../api/connect.ts';
import { UiClock } from './clock.svelte.ts';
import { FileQuestions } from './file-questions.svelte.ts';
import { JobInputFiles } from './job-input-files.svelte.ts';
import { keepDrafts } from './kept-drafts.ts';
import { accumulateJobs } from './accumulate-jobs.ts';
import type { NodeUploadClient } from './browser-upload.svelte.ts';
import { ReconnectingClient } from './reconnecting-client.svelte.ts';
import { LiveView, type OpenFrames } from './live-view.svelte.ts';
import { Notices } from './notices.svelte.ts';
import { Pairing } from './pairing.svelte.ts';
import { WindowPortForwards } from './port-forwards.svelte.ts';
import { HashRouter } from './router.svelte.ts';
import { SendDraft } from './send-draft.svelte.ts';
import { SystemNotifications } from './system-notifications.svelte.ts';
import { SubmitDraft } from './submit-draft.svelte.ts';
import { Appearance } from './theme.svelte.ts';
import { TrialRun } from './trial-run.svelte.ts';
import { t } from '../../shared/language/i18n.ts';
import { LockRequests } from './lock-requests.svelte.ts';

/** More rows than fill the tallest screen, and few enough to be drawn ten times a second. */
export const tasksPerPage = 50;

/** The window's whole state, created once and passed down through Svelte's context. */
export class App {
  readonly clock = new UiClock();
  readonly notices = new Notices();
  readonly router: HashRouter;
  readonly appearance: Appearance;
  readonly news: SystemNotifications;
  readonly connection: ReconnectingClient;
  readonly overview = new LiveView<Overview>();
  readonly peers = new LiveView<PeersView>();
  readonly jobs = new LiveView<{ jobs: readonly Job[] }>();
  readonly locks = new LiveView<{ locks: Lock[] }>();
  readonly job = new LiveView<JobDetail>();
  readonly consensus = new LiveView<ConsensusView>();
  readonly logTail = new LiveView<{ entries: LogEntry[]; firstSlot: number }>();
  readonly services = new LiveView<{ services: Service[] }>();
  readonly records = new LiveView<{ records: DhtRecordView[] }>();
  readonly plans = new LiveView<PlansView>();
  readonly queues = new LiveView<{ queues: Queue[] }>();
  readonly topics = new LiveView<{ topics: Topic[] }>();
  readonly mail = new LiveView<MailView>();
  readonly sending = new LiveView<SendingView>();
  readonly pairing = new Pairing();
  readonly ports = new WindowPortForwards();
  readonly lockRequests = new LockRequests();
  readonly draft = new SubmitDraft();
  /** The command line at the top of “New job”. It has its own draft, so that no setting of the long form applies unseen. */
  readonly line = Object.assign(new SubmitDraft(), { hasPlaceholders: false });
  /** The schedule that is being edited. */
  readonly planDraft = new SubmitDraft();
  /** The trial run of the job in the submit form. */
  readonly trial = new TrialRun();
  readonly questions = new FileQuestions();
  readonly sendDraft = new SendDraft();
  /** The input files for the saved job that is about to run. */
  savedJobFiles = $state.raw(new JobInputFiles());
  /** The earlier job whose recipe's card opens with the same settings. */
  duplicated = $state.raw<Submission['recipe'] & { readonly filesOn?: string }>();
  /** The local folders that forms offer as a starting point; null until the node has answered. */
  places = $state.raw<Awaited<ReturnType<SkeinClient['files']['places']>> | null>(null);
  paused = $state(false);
  paletteOpen = $state(false);
  diagnosisOpen = $state(false);
  shortcutsOpen = $state(false);
  /** The job and page that `job` follows. A view of any other job is not shown. */
  jobFollowed = $state.raw<{ readonly selector: string; readonly offset: number } | null>(null);
  readonly #stopping = new AbortController();

  constructor(options: { connect: Connect; page: Window }) {
    this.connection = new ReconnectingClient(options.connect);
    this.router = new HashRouter(options.page);
    const store = localStorageOf(options.page);
    this.appearance = new Appearance(options.page.document.documentElement, store);
    this.news = new SystemNotifications(options.page, store);
    keepDrafts(options.page, { job: this.draft, line: this.line, plan: this.planDraft }, this.#stopping.signal);
  }

  readonly #role = $derived(this.peers.view?.peers.find(({ self }) => self)?.role);

  get isAdmin(): boolean {
    return this.#role === 'admin';
  }

  /** An observer may look, but change nothing in the swarm. */
  get isObserver(): boolean {
    return this.#role === 'observer';
  }

  /** Whether this machine may cancel, hold, retry and reorder a job. */
  mayControl({ submitter }: Job): boolean {
    return this.isAdmin || (!this.isObserver && submitter.id === this.overview.view?.self.id);
  }

  /** Whether locks, queues and values can be changed from here. Without a quorum, they wait. */
  get canDecide(): boolean {
    const state = this.overview.view?.state;
    return (
      !this.isObserver &&
      this.connection.state === 'open' &&
      state !== undefined &&
      state !== 'no-quorum' &&
      state !== 'none'
    );
  }

  /** The API client. Throws a FailureError while there is no connection. */
  get client(): SkeinClient {
    const client = this.connection.client;
    if (client === null) throw failureError('not-running', t('app.nodeNotConnected'));
    return client;
  }

  /** The client and upload function used to send files to the node. */
  get node(): NodeUploadClient {
    return { client: this.client, upload: this.connection.upload };
  }

  start(): void {
    this.clock.start();
    this.router.start();
    // Expected failures are kept as state. Anything that still rejects is a bug, and is shown as an internal error.
    this.connection
      .run((client) => this.#followAll(client))
      .catch((error: unknown) => this.notices.bad({ code: 'internal', message: String(error) }));
  }

  stop(): void {
    this.#stopping.abort();
    this.clock.stop();
    this.router.stop();
    for (const view of this.#views) view.stop();
    this.connection.stop();
  }

  /** Loads `places`, and fills an empty working directory in the form with the most recent folder. */
  async findPlaces(): Promise<void> {
    this.places = await this.client.files.places();
    if (this.draft.cwd === '') this.draft.cwd = this.places.recent[0] ?? this.places.home;
  }

  /** Opens the command line, for one machine if it is named. */
  openCommandLine(machine?: string): void {
    if (machine !== undefined) {
      this.line.on = [machine];
      this.line.each = 'once';
    }
    // Dropped files would hide the line.
    if (machine !== undefined) this.savedJobFiles.clear();
    this.router.go('tasks', 'start');
  }

  togglePaused(): void {
    this.paused = !this.paused;
    for (const view of this.#views) view.setPaused(this.paused);
  }

  /** Follows one job with one page of its tasks. */
  followJob(selector: string, offset: number): void {
    if (this.jobFollowed?.selector !== selector) this.job.clear();
    this.jobFollowed = { selector, offset };
    this.#reportErrors(
      this.job.follow(async (signal) =>
        this.client.tasks.watchOne(
          { selector, offset, limit: tasksPerPage, failedFirst: true, activeNext: true },
          { signal },
        ),
      ),
    );
  }

  /** Stops following the job but keeps its view, which components that are being unmounted still read. */
  leaveJob(): void {
    this.job.stop();
  }

  /**
   * Follows a view that only one page needs, while connected. Meant for that page's `$effect`: returns the cleanup
   * function.
   */
  followHere<View>(
    view: LiveView<View>,
    watch: (client: SkeinClient, signal: AbortSignal) => ReturnType<OpenFrames<View>>,
  ): () => void {
    if (this.connection.state === 'open')
      untrack(() => this.#reportErrors(view.follow(async (signal) => watch(this.client, signal))));
    return () => view.stop();
  }

  get #views(): readonly { stop(): void; setPaused(paused: boolean): void }[] {
    return [
      this.overview,
      this.peers,
      this.jobs,
      this.locks,
      this.job,
      this.trial.detail,
      this.consensus,
      this.logTail,
      this.services,
      this.records,
      this.sending,
      this.plans,
      this.queues,
      this.topics,
      this.mail,
    ];
  }

  #followAll(client: SkeinClient): void {
    this.#reportErrors(this.overview.follow((signal) => client.swarm.watch(undefined, { signal })));
    this.#reportErrors(this.peers.follow((signal) => client.peers.watch(undefined, { signal })));
    this.#reportErrors(
      this.jobs.follow(async (signal) => accumulateJobs(await client.tasks.watchChanges(undefined, { signal }))),
    );
    this.#reportErrors(this.sending.follow((signal) => client.sending.watch(undefined, { signal })));
    this.#reportErrors(this.locks.follow((signal) => client.locks.watch(undefined, { signal })));
    if (this.router.route.place === 'tasks' && this.jobFollowed?.selector === this.router.route.item)
      this.followJob(this.jobFollowed.selector, this.jobFollowed.offset);
  }

  #reportErrors(following: Promise<void>): void {
    following.catch((error: unknown) => this.notices.bad({ code: 'internal', message: String(error) }));
  }
}

/** Browser storage, or null if it is disabled; preferences then last as long as the window. */
export function localStorageOf(page: Window): Storage | null {
  try {
    return page.localStorage;
  } catch {
    return null;
  }
}

const key = Symbol('app');
export const provideApp = (app: App): App => setContext(key, app);
export const useApp = (): App => getContext<App>(key);
