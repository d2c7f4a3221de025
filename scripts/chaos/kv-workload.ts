import { setTimeout as sleep } from 'node:timers/promises';
import { failureOf } from '../../shared/contract/client.ts';
import { english } from '../../shared/language/message.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { Fields, Operation } from '../../test/checkers/history.ts';
import type { ChaosMachine } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import { isDefinite } from './outcomes.ts';

const keysAtOnce = 3;
/** Keys are replaced after this long, so that each key's history is short enough for the linearizability search. */
const windowMs = 10_000;
/** Longer than the node's own request timeout. */
const callMs = 40_000;

interface WorkloadContext {
  readonly machine: ChaosMachine;
  readonly recorder: ChaosRecorder;
  readonly random: Random;
  readonly client: string;
  readonly running: () => boolean;
}

type Call = Pick<Operation, 'client' | 'kind' | 'key' | 'arguments' | 'start'>;

/** Runs random get, put, compare-and-set and delete operations on a few keys while `running()` is true. */
export async function runKvWorkload(load: WorkloadContext): Promise<void> {
  const { machine, recorder, random, running } = load;
  /** The value that this client last saw for each key, used as the expected value in compare-and-set. */
  const seen = new Map<string, string | null>();
  for (let count = 0; running(); count++) {
    if (machine.awake) {
      const key = `chaos/${Math.floor(recorder.now / windowMs)}/${random.below(keysAtOnce)}`;
      await callOnce(load, key, `${load.client}.${count}`, seen);
    }
    await sleep(30 + random.below(120));
  }
}

async function callOnce(
  load: WorkloadContext,
  key: string,
  value: string,
  seen: Map<string, string | null>,
): Promise<void> {
  const { recorder, random, client } = load;
  const expected = seen.get(key) ?? null;
  const begin = (kind: string, args: Fields): Call => ({ client, kind, key, arguments: args, start: recorder.now });
  const drawn = random.below(10);
  const call =
    drawn < 4
      ? begin('get', {})
      : drawn < 6
        ? begin('put', { value })
        : drawn < 9
          ? begin('cas', { expected, value })
          : begin('delete', {});
  try {
    const { result, index } = await perform(load, call);
    recorder.operations.push({ ...call, result, end: recorder.now, ...(index === null ? {} : { index }) });
    if (call.kind === 'get')
      seen.set(key, result['value'] === undefined ? null : String(result['value'] ?? '') || null);
    else if (call.kind === 'put') seen.set(key, value);
  } catch (error) {
    const failure = failureOf(error);
    if (call.kind === 'cas' && failure.code === 'precondition-failed')
      recorder.operations.push({ ...call, result: { swapped: false }, end: recorder.now });
    else if (call.kind !== 'get' && !isDefinite(error)) recorder.operations.push({ ...call, result: null, end: null });
    if (failure.code !== 'precondition-failed')
      recorder.log(
        `${client} was not answered ${call.kind} ${key}: ${failure.code} ${english(failure.message).slice(0, 120)}`,
      );
  }
}

/** Performs the operation. Returns its result and the log position that the response reports. */
async function perform({ machine }: WorkloadContext, call: Call): Promise<{ result: Fields; index: number | null }> {
  const { kv } = machine.node.api;
  const { key, arguments: args } = call;
  const value = String(args['value'] ?? '');
  const options = { signal: AbortSignal.timeout(callMs) };
  switch (call.kind) {
    case 'get': {
      const { entry, provenance } = await kv.get({ key }, options);
      // The read is ordered at its slot, or at the value's revision if later entries were applied at the same moment.
      return { result: { value: entry?.value ?? null }, index: Math.max(provenance.slot, entry?.revision ?? 0) };
    }
    case 'put':
      return { result: {}, index: (await kv.put({ key, value }, options)).revision };
    case 'delete':
      return { result: {}, index: (await kv.delete({ key }, options)).revision };
    default: {
      const expected = args['expected'] === null ? null : String(args['expected']);
      const { revision } = await kv.compareAndSet({ key, value, expected }, options);
      return { result: { swapped: true }, index: revision };
    }
  }
}
