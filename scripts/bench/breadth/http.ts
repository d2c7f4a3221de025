import { createReadStream, createWriteStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createSkeinClient, type SkeinClient } from '../../../shared/contract/client.ts';
import { serviceCallPath } from '../../../shared/contract/service-calls.ts';
import type { Submission } from '../../../shared/contract/submission.ts';
import type { NodeProcess } from '../../swarm/node-process.ts';
import { apiSteps, awaitResults } from './api-steps.ts';
import { baselines } from './baselines.ts';
import { runSteps } from './features.ts';
import { attach, post, postForText } from './socket-requests.ts';
import type { StepName } from './steps.ts';
import { inTurn, timed, type Bench, type Driver, type Trial } from './trial.ts';
import { workFolder } from './workloads/folders.ts';
import { keyOf, keyPrefix } from './workloads/keys.ts';
import { pipeSubmission, resultFiles, splitSubmission, textFile } from './workloads/large-text.ts';
import { onDemandSubmission } from './workloads/on-demand.ts';
import { projectSubmission } from './workloads/project.ts';

/** The API of the writer and of the reader, as a program without a client library uses it. */
interface Endpoints {
  readonly here: SkeinClient;
  readonly there: SkeinClient;
  readonly writerSocket: string;
}

type Step = (endpoints: Endpoints, trial: Trial) => Promise<readonly unknown[]>;

const runJob =
  (submissionOf: (trial: Trial) => Submission): Step =>
  async ({ here }, trial) => {
    const { job } = await here.tasks.submit(submissionOf(trial));
    await awaitResults(here, job);
    return [];
  };

/** Null where the API does not offer a step. */
const steps: Readonly<Record<StepName, Step | null>> = {
  ...apiSteps,
  'kv put': ({ here }, { name, items }) => inTurn(items, (value, at) => here.kv.put({ key: `${name}/${at}`, value })),
  'kv get': ({ there }, { name, items }) =>
    inTurn(items, async (_, at) => (await there.kv.get({ key: `${name}/${at}` })).entry?.value),
  async 'kv watch --from-revision'({ there }, trial) {
    const values: (string | null)[] = [];
    for await (const { changes } of await there.kv.watch({ prefix: keyPrefix(trial), fromRevision: trial.revision })) {
      for (const change of changes) values.push(change.type === 'put' ? change.entry.value : null);
      if (values.length >= trial.items.length) break;
    }
    return values;
  },
  async 'kv put and watch'({ here, there }, trial) {
    const values: (string | null)[] = [];
    let written = 0;
    // The first frame is empty, and says that the watch has begun.
    for await (const { changes } of await there.kv.watch({ prefix: keyPrefix(trial) })) {
      for (const change of changes) values.push(change.type === 'put' ? change.entry.value : null);
      if (values.length < written) continue;
      const value = trial.items[written];
      if (value === undefined) break;
      await here.kv.put({ key: keyOf(trial, value), value });
      written += 1;
    }
    return values;
  },
  lock: ({ here }, { name, items }) =>
    inTurn(items, async () => {
      for await (const event of await here.locks.hold({ name })) if (event.type === 'granted') return event.token;
      return null;
    }),
  'queue put': ({ here }, { name, items }) =>
    inTurn(items, (body) => here.queues.put({ queue: name, messages: [{ body }] })),
  async 'queue take'({ there }, { name, items }) {
    const bodies: string[] = [];
    for await (const { id, token, body } of await there.queues.take({ queue: name })) {
      await there.queues.settle({ queue: name, id, token, outcome: { type: 'done' } });
      if (bodies.push(body) === items.length) break;
    }
    return bodies;
  },
  'topic pub': ({ here }, { name, items }) => inTurn(items, (body) => here.topics.publish({ topic: name, body })),
  async 'topic sub'({ there }, { name, items }) {
    const bodies: string[] = [];
    for await (const event of await there.topics.subscribe({ topic: name, sinceMs: 3_600_000 }))
      if (event.type === 'post' && bodies.push(event.body) === items.length) break;
    return bodies;
  },
  'mail send': ({ here }, { name, items, reader }) =>
    inTurn(items, (body) => here.mail.send({ to: reader.name, box: name, body })),
  async 'mail read'({ there }, { name, items }) {
    const bodies: string[] = [];
    for await (const event of await there.mail.read({ box: name })) {
      if (event.type !== 'message') continue;
      await there.mail.confirm({ id: event.id });
      if (bodies.push(event.body) === items.length) break;
    }
    return bodies;
  },
  'dht put': ({ here }, { items }) => inTurn(items, (value, at) => here.table.put({ name: String(at), value })),
  'dht get': ({ there }, { items }) =>
    inTurn(items, async (_, at) => (await there.table.get({ name: String(at) })).records[0]?.value),
  call: ({ writerSocket }, { items }) =>
    inTurn(items, (body) => postForText(writerSocket, `${serviceCallPath}echo`, body)),
  async submit({ here }, { name, items, folder, reader }) {
    const each = { type: 'lines' as const, lines: [...items] };
    const { job } = await here.tasks.submit({ name, argv: ['echo', '{line}'], cwd: folder, each, on: reader.name });
    for await (const { view } of await here.tasks.watchOne({ selector: String(job), limit: 1 }))
      if (view.job.endedAt !== null) break;
    return [];
  },
  async logs({ here }, { items }) {
    const { view } = await here.tasks.show({ selector: 'last', limit: items.length });
    const lines: string[] = [];
    for (const { job, index } of view.tasks)
      lines.push((await here.tasks.readLog({ selector: `${job}.${index}`, stream: 'stdout' })).text.trimEnd());
    return lines;
  },
  here: runJob(projectSubmission),
  'here after an edit': runJob(projectSubmission),
  'run with files on demand': runJob(onDemandSubmission),
  split: runJob(splitSubmission),
  'split --pipe': null,
  async 'run in a pipe'({ here, writerSocket }, trial) {
    const { job } = await here.tasks.submit(pipeSubmission(trial));
    const task = await attach(writerSocket, job);
    const folder = workFolder(trial);
    await Promise.all([
      pipeline(createReadStream(join(folder, textFile)), task, { end: false }),
      pipeline(task, createWriteStream(join(folder, resultFiles.pipe))),
    ]);
    await awaitResults(here, job);
    return [];
  },
  async send({ here }, { name, folder, reader }) {
    const { id } = await here.sending.send({ to: reader.name, content: { type: 'files', cwd: folder, paths: [name] } });
    for await (const { view } of await here.sending.watch())
      if (view.parcels.some((transfer) => transfer.id === id && transfer.state === 'done')) break;
    return [];
  },
};

/** Only the types come from the contract: each call is a plain request, and each subscription an event stream. */
const apiAt = (socket: string): SkeinClient =>
  createSkeinClient({
    async call(path, input) {
      const response = await post(socket, `/api/v1/${path.join('/')}`, JSON.stringify(input ?? {}));
      const isStream = response.headers['content-type']?.startsWith('text/event-stream') === true;
      return isStream ? eventsOf(response) : json(response);
    },
  });

async function* eventsOf(response: Readable): AsyncGenerator {
  try {
    for await (const line of createInterface({ input: response }))
      if (line.startsWith('data: ')) yield JSON.parse(line.slice('data: '.length));
  } finally {
    response.destroy();
  }
}

async function socketOf({ home }: NodeProcess): Promise<string> {
  return (JSON.parse(await readFile(join(home, 'control.json'), 'utf8')) as { path: string }).path;
}

export async function openHttp({ writer, reader }: Bench): Promise<Driver> {
  const writerSocket = await socketOf(writer);
  const endpoints = { here: apiAt(writerSocket), there: apiAt(await socketOf(reader)), writerSocket };
  return {
    run: (feature, trial) =>
      runSteps(feature, trial, async (step, baseline) => {
        const perform = steps[step];
        if (perform === null) return null;
        const { seconds, result } = await timed(() => perform(endpoints, trial));
        return { seconds, lines: result, baseline, baselineSeconds: await baselines[baseline](trial) };
      }),
  };
}
