import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import { checkDhtRecords, type RecordLookup, type RecordPut } from '../../test/checkers/dht-records.ts';
import { until } from '../swarm/node-process.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import type { ChaosMachine } from './machines.ts';

/** The first is put only before the faults, so that no later put makes up for its loss. */
const names = ['steady', 'changing'] as const;
const callMs = 20_000;
/** Longer than an owner waits before it publishes a record again. */
const settleMs = 90_000;

/** Hash table workload: each machine publishes two records, and looks up those of the others. */
export class RecordWorkload {
  readonly #machines: readonly ChaosMachine[];
  readonly #recorder: ChaosRecorder;
  readonly #puts: RecordPut[] = [];
  readonly #lookups: RecordLookup[] = [];

  constructor(machines: readonly ChaosMachine[], recorder: ChaosRecorder) {
    this.#machines = machines;
    this.#recorder = recorder;
  }

  /** Call this before the first fault. Puts two versions of each record, so that there is an older one to return. */
  async publishFirstVersions(): Promise<void> {
    for (const owner of this.#machines)
      await until(`${owner.name} to know the hash table`, settleMs, async () => {
        const { machines } = await owner.node.api.table.known();
        return machines.length >= this.#machines.length - 1 ? true : null;
      });
    for (const owner of this.#machines) for (const name of [...names, ...names]) await this.#put(owner, name, true);
  }

  async run(machine: ChaosMachine, random: Random, running: () => boolean): Promise<void> {
    const others = this.#machines.filter((other) => other !== machine);
    while (running()) {
      await sleep(200 + random.below(400));
      const owner = others[random.below(others.length)];
      if (!machine.awake || owner === undefined) continue;
      if (random.below(4) === 0) await this.#put(machine, 'changing', false);
      else
        await this.#lookUp(machine, owner, random.below(2) === 0 ? 'steady' : 'changing', false).then(
          (lookup) => this.#lookups.push(lookup),
          (error: unknown) => this.#logFailure(machine, 'lookup', error),
        );
    }
  }

  /** Call this after healing. Every machine must come to read the latest acknowledged version of every record. */
  async check(): Promise<void> {
    await until('the latest records everywhere', settleMs, () => this.#probe()).catch((error: unknown) =>
      this.#recorder.violation(`records: ${String(error)}`),
    );
    for (const problem of checkDhtRecords(this.#puts, this.#lookups)) this.#recorder.violation(`records: ${problem}`);
    if (!this.#puts.some(({ acknowledgedAt }) => acknowledgedAt !== null))
      this.#recorder.violation('no record was acknowledged');
    this.#recorder.logAndPrint(`judged ${this.#puts.length} puts of records and ${this.#lookups.length} lookups`);
  }

  async #probe(): Promise<true> {
    for (const reader of this.#machines)
      for (const owner of this.#machines)
        for (const name of names) {
          const [problem] = checkDhtRecords(this.#puts, [await this.#lookUp(reader, owner, name, true)]);
          if (problem !== undefined) throw new Error(problem);
        }
    return true;
  }

  async #put(owner: ChaosMachine, name: string, isEverywhere: boolean): Promise<void> {
    const record = recordOf(owner, name);
    const version = this.#puts.filter((put) => put.record === record).length + 1;
    let acknowledgedAt: number | null = null;
    try {
      await owner.node.api.table.put({ name, value: String(version) }, { signal: AbortSignal.timeout(callMs) });
      acknowledgedAt = this.#recorder.now;
    } catch (error) {
      this.#logFailure(owner, 'put', error);
    }
    this.#puts.push({ record, version, acknowledgedAt, isEverywhere });
  }

  /** Throws unless the answer is a record or “not found”. */
  async #lookUp(reader: ChaosMachine, owner: ChaosMachine, name: string, isSettled: boolean): Promise<RecordLookup> {
    const start = this.#recorder.now;
    const options = { signal: AbortSignal.timeout(callMs) };
    const [found] = (await reader.node.api.table.get({ name, of: owner.name }, options)).records;
    const version = found === undefined ? null : Number(found.value);
    return { record: recordOf(owner, name), reader: reader.name, start, version, isSettled };
  }

  #logFailure(machine: ChaosMachine, what: string, error: unknown): void {
    this.#recorder.log(`a ${what} of a record on ${machine.name} failed: ${String(error).slice(0, 150)}`);
  }
}

const recordOf = (owner: ChaosMachine, name: string): string => `${owner.name}/${name}`;
