/**
 * Exercises each of Skein's coordination features once on a running swarm through the client library, and prints one
 * line per feature.
 */
import { tmpdir } from 'node:os';
import { connect } from '../../src-main/hosts/client/main.ts';
import type { Skein } from '../../src-main/hosts/client/skein.ts';
import { within } from '../bench/measure.ts';
import { until, type NodeProcess } from '../swarm/node-process.ts';

const waitMs = 30_000;
const limitMs = 60_000;

/** A client connected to one machine. */
interface Client {
  readonly name: string;
  readonly skein: Skein;
}

interface Feature {
  readonly name: string;
  /** Returns a description of what was shown. Throws if the feature misbehaved. */
  readonly show: (first: Client, second: Client, third: Client) => Promise<string>;
}

function expect(holds: boolean, otherwise: string): void {
  if (!holds) throw new Error(otherwise);
}

const counted = (counts: ReadonlyMap<string, number>): string =>
  [...counts].map(([name, count]) => `${name} (${count})`).join(', ');

const features: readonly Feature[] = [
  {
    name: 'Locks and agreed values',
    async show(...programs) {
      const each = 5;
      const add = async ({ skein }: Client): Promise<void> => {
        for (let turn = 0; turn < each; turn++)
          await skein.lock('counter', async () => {
            await skein.put('counter', String(Number((await skein.get('counter')) ?? 0) + 1));
          });
      };
      await Promise.all(programs.map(add));
      const counted = Number(await programs[0].skein.get('counter'));
      expect(counted === each * programs.length, `${counted} of ${each * programs.length} were counted`);
      return `three programs counted to ${counted} together; none got in another’s way`;
    },
  },
  {
    name: 'Services, calls, load balancer',
    async show({ skein }, ...others) {
      const calls = 20;
      const offers = await Promise.all(
        others.map((other) => other.skein.offer('demo', () => new Response(other.name))),
      );
      await until('both to be known', waitMs, async () =>
        (await skein.api.services.list()).view.services[0]?.instances.length === others.length ? true : null,
      );
      const answers = new Map<string, number>();
      for (let call = 0; call < calls; call++) {
        const name = await (await skein.call('demo', { policy: 'round-robin' })).text();
        answers.set(name, (answers.get(name) ?? 0) + 1);
      }
      for (const offer of offers) await offer.close();
      expect(answers.size === others.length, `only ${[...answers.keys()].join()} answered`);
      return `${calls} calls, answered by ${counted(answers)}`;
    },
  },
  {
    name: 'Decentralized assignment',
    show: (program) => runAssignedJob(program, 'decentralized', 'nobody gave out'),
  },
  {
    name: 'Assignment by a load balancer',
    show: (program) => runAssignedJob(program, 'balanced', 'the submitter gave out itself'),
  },
  {
    name: 'Message queue',
    async show({ skein }, ...others) {
      const bodies = Array.from({ length: 12 }, (_, at) => `letter ${at}`);
      await skein.api.queues.put({ queue: 'demo', messages: bodies.map((body) => ({ body })) });
      const done: string[] = [];
      const abort = new AbortController();
      const { signal } = abort;
      const take = async ({ skein: { api } }: Client): Promise<void> => {
        for await (const { id, token, body } of await api.queues.take({ queue: 'demo' }, { signal })) {
          await api.queues.settle({ queue: 'demo', id, token, outcome: { type: 'done' } });
          if (done.push(body) === bodies.length) abort.abort();
        }
      };
      await Promise.all(others.map((other) => take(other).catch(ignoreIfAborted(signal))));
      expect(new Set(done).size === bodies.length && done.length === bodies.length, `${done.length} were done`);
      return `${done.length} messages of one machine, each done once by one of two others`;
    },
  },
  {
    name: 'Mailboxes',
    async show({ name, skein }, { skein: other }) {
      const bodies = Array.from({ length: 5 }, (_, at) => `message ${at}`);
      for (const body of bodies) expect((await other.send(name, 'demo', body)).arrived, `${body} did not arrive`);
      const read: string[] = [];
      for await (const { body, confirm } of skein.receive('demo')) {
        await confirm();
        if (read.push(body) === bodies.length) break;
      }
      expect(read.join() === bodies.join(), `they were read as ${read.join()}`);
      return `${read.length} messages to a program on ${name}, read in their order`;
    },
  },
  {
    name: 'Publish and subscribe',
    async show(...programs) {
      const each = 5;
      const count = each * programs.length;
      const subscriptions = await Promise.all(programs.map((program) => listen(program, count)));
      const publish = ({ name, skein }: Client): Promise<unknown>[] =>
        Array.from({ length: each }, (_, at) =>
          skein.api.topics.publish({ topic: 'demo', body: `${name} ${at}`, order: 'total' }),
        );
      await Promise.all(programs.flatMap(publish));
      const orders = new Set((await Promise.all(subscriptions.map(({ all }) => all))).map((posts) => posts.join()));
      expect(orders.size === 1, 'they heard different orders');
      return `${count} posts of three machines, heard by all in the same order`;
    },
  },
  {
    name: 'Distributed hash table',
    async show(first, second) {
      await first.skein.api.table.put({ name: 'demo', value: 'a note' });
      const { records } = await second.skein.api.table.get({ name: 'demo' });
      expect(records[0]?.value === 'a note', 'the note was not found');
      const { machines } = await second.skein.api.table.place({ name: 'demo', of: first.name });
      return `${second.name} found a note of ${first.name}; ${machines[0]?.name ?? 'nobody'} is the closest to its key`;
    },
  },
];

async function listen({ skein }: Client, count: number): Promise<{ readonly all: Promise<readonly string[]> }> {
  const news = await skein.api.topics.subscribe({ topic: 'demo' });
  // The first event confirms the subscription.
  await news.next();
  const read = async (): Promise<readonly string[]> => {
    const posts: string[] = [];
    for await (const one of news) {
      if (one.type === 'post') posts.push(one.body);
      if (posts.length === count) break;
    }
    return posts;
  };
  return { all: read() };
}

const ignoreIfAborted =
  (signal: AbortSignal) =>
  (error: unknown): void => {
    if (!signal.aborted) throw error;
  };

/** Returns whether all features worked. */
export async function demonstrateFeatures(
  nodes: readonly NodeProcess[],
  log: (line: string) => void,
): Promise<boolean> {
  const programs = await Promise.all(nodes.map(async ({ name, home }) => ({ name, skein: await connect({ home }) })));
  const [first, second, third] = programs;
  if (first === undefined || second === undefined || third === undefined) throw new Error('three machines are needed');
  let isGood = true;
  log('What else machines do together:');
  for (const { name, show } of features) {
    const answer = await within(limitMs, 'it to end', show(first, second, third)).catch((error: unknown) => {
      isGood = false;
      return `FAILED: ${error instanceof Error ? error.message : String(error)}`;
    });
    log(`  ${name.padEnd(32)}${answer}`);
  }
  for (const { skein } of programs) await skein.close();
  return isGood;
}

/**
 * Runs a few tasks with the given assignment mode and reports which machines ran them. `how` describes the mode in the
 * report.
 */
async function runAssignedJob(
  { skein: { api } }: Client,
  assign: 'decentralized' | 'balanced',
  how: string,
): Promise<string> {
  const last = 11;
  const each = { type: 'range', from: 0, to: last } as const;
  const { job } = await api.tasks.submit({
    argv: ['node', '--version'],
    cwd: tmpdir(),
    onlyNamed: true,
    each,
    assign,
  });
  const { tasks } = await until('the tasks to end', waitMs, async () => {
    const { view } = await api.tasks.show({ selector: String(job), limit: last + 1 });
    return view.job.endedAt === null ? null : view;
  });
  const takers = new Map<string, number>();
  for (const { index, state, attempts } of tasks) {
    // A slow machine hands back tasks that it has not started.
    const runs = attempts.filter(({ moved, requeued }) => moved !== true || requeued === true);
    expect(state === 'succeeded' && runs.length === 1, `task ${index} did not run once: ${JSON.stringify(attempts)}`);
    for (const { node } of runs) takers.set(node.name, (takers.get(node.name) ?? 0) + 1);
  }
  return `${tasks.length} tasks that ${how}, done by ${counted(takers)}`;
}
