import type { Submission } from '../../../shared/contract/submission.ts';
import { connect } from '../../../src-main/hosts/client/main.ts';
import type { Skein } from '../../../src-main/hosts/client/skein.ts';
import { apiSteps } from './api-steps.ts';
import { baselines } from './baselines.ts';
import { runSteps } from './features.ts';
import type { StepName } from './steps.ts';
import { inTurn, timed, type Bench, type Driver, type Trial } from './trial.ts';
import { keyOf, keyPrefix } from './workloads/keys.ts';
import { splitSubmission } from './workloads/large-text.ts';
import { onDemandSubmission } from './workloads/on-demand.ts';
import { projectSubmission } from './workloads/project.ts';

/** The client library, connected to the writer and to the reader. */
export interface Clients {
  readonly here: Skein;
  readonly there: Skein;
  close(): Promise<void>;
}

export async function connectClients({ writer, reader }: Bench): Promise<Clients> {
  const here = await connect({ home: writer.home });
  const there = await connect({ home: reader.home });
  return { here, there, close: async () => void (await Promise.all([here.close(), there.close()])) };
}

type Step = (clients: Clients, trial: Trial) => Promise<readonly unknown[]>;

const throughApi =
  (step: keyof typeof apiSteps): Step =>
  ({ here, there }, trial) =>
    apiSteps[step]({ here: here.api, there: there.api }, trial);

const runJob =
  (submissionOf: (trial: Trial) => Submission): Step =>
  async ({ here }, trial) => {
    const { argv, ...options } = submissionOf(trial);
    const job = await here.submit(argv, options);
    await job.done();
    return [];
  };

/** Null where the library does not offer a step. */
export const librarySteps = {
  'kv put': ({ here }, { name, items }) => inTurn(items, (item, at) => here.put(`${name}/${at}`, item)),
  'kv get': ({ there }, { name, items }) => inTurn(items, (_, at) => there.get(`${name}/${at}`)),
  'kv ls': throughApi('kv ls'),
  async 'kv watch --from-revision'({ there }, trial) {
    const values: string[] = [];
    for await (const change of there.changes(keyPrefix(trial), { fromRevision: trial.revision }))
      if (change.type !== 'put' || values.push(change.entry.value) === trial.items.length) break;
    return values;
  },
  async 'kv put and watch'({ here, there }, trial) {
    const changes = (await there.changes(keyPrefix(trial)))[Symbol.asyncIterator]();
    const values = await inTurn(trial.items, async (item) => {
      await here.put(keyOf(trial, item), item);
      const next = await changes.next();
      return next.done !== true && next.value.type === 'put' ? next.value.entry.value : null;
    });
    await changes.return?.();
    return values;
  },
  lock: ({ here }, { name, items }) => inTurn(items, () => here.lock(name, ({ token }) => token)),
  'queue put': ({ here }, { name, items }) => inTurn(items, (item) => here.enqueue(name, item)),
  async 'queue take'({ there }, { name, items }) {
    const bodies: string[] = [];
    const stop = new AbortController();
    const work = ({ body }: { body: string }): void => {
      if (bodies.push(body) === items.length) stop.abort();
    };
    await there.take(name, work, { signal: stop.signal });
    return bodies;
  },
  'topic pub': ({ here }, { name, items }) => inTurn(items, (item) => here.publish(name, item)),
  async 'topic sub'({ there }, { name, items }) {
    const bodies: string[] = [];
    for await (const event of await there.subscribe(name, { sinceMs: 3_600_000 }))
      if (event.type !== 'post' || bodies.push(event.body) === items.length) break;
    return bodies;
  },
  'mail send': ({ here }, { name, items, reader }) => inTurn(items, (item) => here.send(reader.name, name, item)),
  async 'mail read'({ there }, { name, items }) {
    const bodies: string[] = [];
    for await (const message of there.receive(name)) {
      await message.confirm();
      if (bodies.push(message.body) === items.length) break;
    }
    return bodies;
  },
  // A machine may publish only 1,000 records, so all trials use the same names.
  'dht put': ({ here }, { items }) => inTurn(items, (value, at) => here.api.table.put({ name: String(at), value })),
  'dht get': ({ there }, { items }) =>
    inTurn(items, async (_, at) => (await there.api.table.get({ name: String(at) })).records[0]?.value),
  call: ({ here }, { items }) => inTurn(items, async (body) => (await here.call('echo', { body })).text()),
  forward: throughApi('forward'),
  async submit({ here }, { name, items, folder, reader }) {
    const job = await here.submit(['echo', '{line}'], { name, lines: items, cwd: folder, on: reader.name });
    await job.done();
    return [];
  },
  async logs({ here }, { name }) {
    const { view } = await here.api.tasks.show({ selector: 'last', limit: 1 });
    if (view.job.name !== name) throw new Error(`the last job is not ${name}`);
    const lines: string[] = [];
    for await (const task of here.job(view.job.id).results()) lines.push((await task.text()).trimEnd());
    return lines;
  },
  here: runJob(projectSubmission),
  'here after an edit': runJob(projectSubmission),
  'run with files on demand': runJob(onDemandSubmission),
  split: runJob(splitSubmission),
  'split --pipe': null,
  'run in a pipe': null,
  workflow: throughApi('workflow'),
  'submit --every': throughApi('submit --every'),
  plans: throughApi('plans'),
  'plan now': throughApi('plan now'),
  'submit --watch': throughApi('submit --watch'),
  async send({ here }, { name, folder, reader }) {
    const content = { type: 'files' as const, cwd: folder, paths: [name] };
    const { id } = await here.api.sending.send({ to: reader.name, content });
    for await (const { view } of await here.api.sending.watch())
      if (view.parcels.some((transfer) => transfer.id === id && transfer.state === 'done')) break;
    return [];
  },
} satisfies Record<StepName, Step | null>;

export async function openTypeScript(bench: Bench): Promise<Driver> {
  const clients = await connectClients(bench);
  return {
    run: (feature, trial) =>
      runSteps(feature, trial, async (step, baseline) => {
        const perform: Step | null = librarySteps[step];
        if (perform === null) return null;
        const { seconds, result } = await timed(() => perform(clients, trial));
        return { seconds, lines: result, baseline, baselineSeconds: await baselines[baseline](trial) };
      }),
    close: () => clients.close(),
  };
}
