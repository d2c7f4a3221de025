import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { TraySnapshot } from './tray-model.ts';

const pollMs = 3_000;

/** Polls the node for the status shown in the tray. */
export class TrayPoller {
  readonly #client: SkeinClient;
  readonly #onSnapshot: (snapshot: TraySnapshot) => void;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(client: SkeinClient, onSnapshot: (snapshot: TraySnapshot) => void) {
    this.#client = client;
    this.#onSnapshot = onSnapshot;
  }

  /** Polls now, and from then on regularly. */
  async refresh(): Promise<void> {
    const snapshot = await this.#fetchSnapshot().catch((error: unknown) => {
      if (!this.#isStopped) console.warn('the tray could not be updated:', error);
      return null;
    });
    if (this.#isStopped) return;
    if (snapshot !== null) this.#onSnapshot(snapshot);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.refresh(), pollMs);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #fetchSnapshot(): Promise<TraySnapshot> {
    const overview = (await this.#client.swarm.overview()).view;
    if (overview.swarm === null) return { overview, jobs: [], peers: [], paused: null };
    const [jobs, peers] = await Promise.all([this.#client.tasks.list(), this.#client.peers.list()]);
    const { paused } = overview.self;
    return {
      overview,
      jobs: jobs.view.jobs,
      peers: peers.view.peers,
      paused: paused === null ? null : { untilMs: paused.until },
    };
  }
}
