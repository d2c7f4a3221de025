import { failureOf, joinSwarm, type SkeinClient } from '../../shared/contract/client.ts';
import type { Overview, PairingRequest } from '../../shared/contract/swarm.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { t } from '../../shared/language/i18n.ts';

/** The other machine. One that is reached by a link has no name yet. */
export type Partner = Pick<PairingRequest, 'words' | 'caution' | 'swarm' | 'hasLink'> & {
  readonly name: string | null;
};

export type PairingStep =
  | { readonly kind: 'connecting'; readonly name: string | null }
  | { readonly kind: 'comparing'; readonly request: PairingRequest }
  | { readonly kind: 'waiting' | 'joined'; readonly partner: Partner }
  | FailedStep;

interface FailedStep {
  readonly kind: 'failed';
  readonly failure: Failure;
  readonly name: string | null;
  /** Whether the machines had found each other. */
  readonly wasFound: boolean;
  /** Null if the other machine has asked: only it can ask again. */
  readonly retry: Retry | null;
}

type Retry = (client: SkeinClient) => Promise<void>;

/** The pairing that the user has started or confirmed. It outlasts the change from the first screen to the swarm's pages. */
export class Pairing {
  step = $state.raw<PairingStep | null>(null);
  /** The text that holds an invitation link, typed or from a click on one. */
  link = $state('');
  /** The user has an invitation on the screen, and so expects requests. */
  isInviting = $state(false);
  /** The pairing dialog is on the screen, in place of the invitation. */
  isShown = $state(false);
  /** The latest request that the dialog has shown. */
  #requestId: string | null = null;
  /** The latest request whose failure the dialog has shown. */
  #failedId: string | null = null;
  #retry: Retry | null = null;
  /** Aborts when the dialog is closed. */
  #abort = new AbortController();
  /** Whether the overview has listed the request that is being compared. */
  #wasListed = false;

  /** Until the user has seen it, a failure belongs to the sequence. */
  get isInProgress(): boolean {
    return this.step !== null && this.step.kind !== 'joined';
  }

  /** Whether the dialog shows how the request ends, or has shown it, so that a notice would repeat it. */
  reportsOn(id: string): boolean {
    return id === this.#failedId || (this.step !== null && id === this.#requestId);
  }

  /** `meet` contacts the machine, and returns the id of the request that both then show. */
  start(client: SkeinClient, name: string, meet: () => Promise<{ readonly request: string }>): Promise<void> {
    this.#wasListed = false;
    this.#requestId = null;
    this.#retry = (current) => this.start(current, name, meet);
    return this.#run({ kind: 'connecting', name }, async () => {
      const { signal } = this.#abort;
      const { request: id } = await meet();
      this.#requestId = id;
      if (signal.aborted) await client.swarm.decide({ id, admit: false });
      const request = (await client.swarm.requests()).find((each) => each.id === id);
      return request === undefined ? this.#failed(withdrawn(name)) : { kind: 'comparing', request };
    });
  }

  confirm(
    client: SkeinClient,
    request: PairingRequest,
    rights: { asAdmin: boolean; fullRights: boolean },
  ): Promise<void> {
    if (request.id !== this.#requestId) this.#retry = null;
    this.#requestId = request.id;
    return this.#run({ kind: 'waiting', partner: request }, async () => {
      await client.swarm.decide({ id: request.id, admit: true, ...rights, force: request.leaves !== undefined });
      return { kind: 'joined', partner: request };
    });
  }

  /** With a link, only the inviter confirms. */
  join(client: SkeinClient, link: string): Promise<void> {
    this.#requestId = null;
    this.#retry = (current) => this.join(current, link);
    return this.#run({ kind: 'connecting', name: null }, async (show) => {
      let partner: Partner = { name: null, words: [] };
      const { name: swarm, words } = await joinSwarm(
        client,
        link,
        (known, caution) => {
          partner = { name: null, words: [...known], caution };
          show({ kind: 'waiting', partner });
        },
        { signal: this.#abort.signal },
      );
      this.link = '';
      return { kind: 'joined', partner: { ...partner, words, swarm } };
    });
  }

  /** Notices that the request has ended while the user compares. */
  observe({ requests, endedRequests }: Pick<Overview, 'requests' | 'endedRequests'>): void {
    if (this.step?.kind !== 'comparing') return;
    const { id, name } = this.step.request;
    const ended = endedRequests?.find((request) => request.id === id);
    // Without a failure, it was answered in another window or a terminal.
    if (ended !== undefined) this.#show(ended.failure === undefined ? null : this.#failed(ended.failure));
    else if (requests.some((request) => request.id === id)) this.#wasListed = true;
    else if (this.#wasListed) this.#show(this.#failed(withdrawn(name)));
  }

  close(): void {
    this.#abort.abort();
    this.step = null;
  }

  async #run(first: PairingStep, work: (show: (step: PairingStep) => void) => Promise<PairingStep>): Promise<void> {
    const { signal } = (this.#abort = new AbortController());
    const show = (step: PairingStep): void => {
      if (!signal.aborted) this.#show(step);
    };
    show(first);
    show(await work(show).catch((error: unknown) => this.#failed(failureOf(error))));
  }

  /** The step that follows the present one if it fails. */
  #failed(failure: Failure): FailedStep {
    const { step } = this;
    return {
      kind: 'failed',
      failure,
      name: step && partnerName(step),
      wasFound: step?.kind !== 'connecting',
      retry: this.#retry,
    };
  }

  #show(step: PairingStep | null): void {
    if (step?.kind === 'failed') this.#failedId = this.#requestId;
    this.step = step;
  }
}

function partnerName(step: PairingStep): string | null {
  if (step.kind === 'comparing') return step.request.name;
  return 'partner' in step ? step.partner.name : step.name;
}

const withdrawn = (name: string): Failure => ({ code: 'not-found', message: t('pairing.withdrawn', { name }) });
