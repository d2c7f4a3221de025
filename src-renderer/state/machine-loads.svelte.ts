import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { MachineLoad } from '../../shared/contract/machine-load.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { untilPageVisible, waitFor } from './live-view.svelte.ts';

export interface LoadQuery {
  /** The machines to query; all members if omitted. */
  readonly machines?: string[];
  readonly minutes: number;
  readonly step: number;
}

/** Polls the load history of machines, only while the page is visible, since each poll queries the machines themselves. */
export class MachineLoads {
  /** The loads by machine id; empty until the first response. */
  machines = $state.raw<ReadonlyMap<string, MachineLoad>>(new Map());
  failure = $state.raw<Failure | null>(null);

  /** Polls until `signal` aborts. The first poll is immediate, so a new time span shows at once. */
  async follow(client: SkeinClient, wanted: LoadQuery, everyMs: number, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await untilPageVisible(document, signal);
      try {
        const { machines } = await client.peers.loads(wanted, { signal });
        if (signal.aborted) return;
        this.machines = new Map(machines.map((machine) => [machine.id, machine]));
        this.failure = null;
      } catch (error) {
        if (!signal.aborted) this.failure = failureOf(error);
      }
      await waitFor(everyMs, signal);
    }
  }
}
