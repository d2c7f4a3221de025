import { join } from 'node:path';
import { runRecordingFailure } from '../record-failure.ts';
import type { installCleanup } from '../cleanup.ts';
import { logProgress, round } from '../measure.ts';
import { waitForIdleHost } from './wait-for-idle.ts';
import type { BenchHost } from './throttled-links.ts';
import type { FilesOptions, TransferSizes } from './options.ts';
import type { TransferScenario } from './scenarios.ts';
import { installedCopyTools } from './copy-tools.ts';
import type { Sshd } from './sshd.ts';
import { FileSwarm } from './file-swarm.ts';
import { skeinName, type FileResults } from './targets.ts';
import { transferMetrics, type TransferMetric } from './metrics.ts';

/** Sizes for the warm-up run that lets V8 compile the hot paths. */
const warmUpSizes: TransferSizes = { bigBytes: 32 * 1_024 * 1_024, smallFiles: 300 };

/** Runs scenarios round by round and collects their measurements. */
export class RoundRunner {
  readonly #options: FilesOptions;
  readonly #hosts: readonly BenchHost[];
  readonly #servers: readonly Sshd[];
  readonly #results: FileResults;

  constructor(options: FilesOptions, hosts: readonly BenchHost[], servers: readonly Sshd[], results: FileResults) {
    this.#options = options;
    this.#hosts = hosts;
    this.#servers = servers;
    this.#results = results;
  }

  /** Uses a new swarm for each round: a machine that has a blob would not fetch it again, and disk usage stays low. */
  async run(scenario: TransferScenario, cleanup: ReturnType<typeof installCleanup>): Promise<void> {
    const { rounds, limitMs } = this.#options;
    const from = performance.now();
    for (let turn = 1; turn <= rounds; turn++) {
      if (performance.now() - from > limitMs) {
        logProgress(`bench: ${turn - 1} of ${rounds} rounds are enough, they take long`);
        return;
      }
      logProgress(`bench: ${scenario.rows.join(' and ')}, round ${turn} of ${rounds}`);
      cleanup.swarmTakesOver();
      const swarm = await FileSwarm.found(scenario.workers, this.#options, this.#hosts);
      try {
        await this.#round(scenario, swarm);
      } finally {
        cleanup.swarmIsGone();
        await swarm.dispose();
      }
    }
  }

  async #round(scenario: TransferScenario, swarm: FileSwarm): Promise<void> {
    const path = (name: string): string => join(swarm.folder, name);
    const nothing = (): Promise<void> => Promise.resolve();
    await scenario.run({
      swarm,
      sizes: warmUpSizes,
      path,
      rivals: nothing,
      record: () => undefined,
      waitForIdle: nothing,
    });
    await swarm.clear();
    await scenario.run({
      swarm,
      sizes: this.#options,
      path,
      waitForIdle: () => this.#waitForIdle(),
      record: (work, value) => this.#record(work, skeinName, value),
      rivals: async (work, names, name, direction) => {
        for (const rival of this.#servers.flatMap((sshd) => installedCopyTools(names, sshd))) {
          await this.#waitForIdle();
          await runRecordingFailure(this.#results, `${work} of ${rival.name}`, async () =>
            this.#record(work, rival.name, await rival.move(path(name), direction, this.#options.limitMs)),
          );
        }
      },
    });
  }

  async #waitForIdle(): Promise<void> {
    this.#results.busyPercent.push(await waitForIdleHost());
  }

  #record(work: TransferMetric, who: string, value: number): void {
    ((this.#results.values[work] ??= {})[who] ??= []).push(round(value));
    const { label, unit } = transferMetrics[work];
    logProgress(`bench:   ${label(this.#options)}: ${who} ${round(value, 2)} ${unit}`);
  }
}
