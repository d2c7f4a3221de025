/** `program.mjs LIBRARY OPERATION NAME`: one operation of the conformance suite. It uses the calls of Skein 0.5 where they exist. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const [library, operation, name] = process.argv.slice(2);
const { connect } = await import(library);
const skein = await connect({ waitMs: 1_000, onStatus: (status) => console.error(status) });
const interruption = new AbortController();
process.on('SIGINT', () => interruption.abort());
const options = { signal: interruption.signal };
const say = (text) => console.log(String(text));

function spawnChild() {
  if (existsSync(`${name}.pids`)) appendFileSync(`${name}.pids`, `${process.pid} ${spawn('sleep', ['600']).pid}\n`);
}

/** Makes a call with a timeout once the node is frozen, and reports how it failed. */
const timed = (call) => async () => {
  await work('ready');
  await call({ signal: AbortSignal.timeout(1_000) }).catch((error) =>
    console.error(`${typeof error.code === 'string' ? error.code : error.name}\n${error.message}`),
  );
  await skein.close();
};

async function work(text) {
  spawnChild();
  say(text);
  while (!existsSync(`${name}.go`)) await sleep(200, null, options);
}

function lead({ token, signal }) {
  spawnChild();
  say(token);
  return once(signal, 'abort', options);
}

const operations = {
  lock: () => skein.lock(name, () => say('ran'), options),
  semaphore: () => skein.lock(name, () => say('ran'), { ...options, mode: 'permit' }),
  hold: () => skein.lock(name, lead, { delayMs: 0 }),
  latch: () => skein.latch(name, lead, { ...options, delayMs: 0 }),
  barrier: () => skein.barrier(name, 2, () => work('ran'), options),
  timed_barrier: () => skein.barrier(name, 2, () => work('ran'), { ...options, waitMs: 8_000 }),
  enqueue: () => skein.enqueue(name, 'pay', options),
  async watch() {
    for await (const { entry } of skein.changes({ ...options, key: name })) say(entry.value);
  },
  take: () => skein.take(name, ({ body }) => work(body), options),
  async subscribe() {
    for await (const event of await skein.api.topics.subscribe({ topic: name }, options))
      if (event.type !== 'listening') say(event.body);
  },
  async family() {
    for await (const { topic, from, body } of await skein.subscribe(`${name}/`, { ...options, prefix: true }))
      say(`${topic}\t${from}\t${body}`);
  },
  async mail() {
    for await (const message of skein.receive(name, options)) {
      await work(message.body);
      await message.confirm();
    }
  },
  async serve() {
    const { promise, resolve, reject } = Promise.withResolvers();
    const answer = ({ url }) => {
      if (url.endsWith('/slow')) spawnChild();
      return new Response('served\n');
    };
    const offer = await skein.offer(name, answer, { onError: reject });
    process.on('SIGINT', () => resolve(offer.close()));
    await promise;
  },
  job: async () => say((await skein.job(Number(name)).done(options)).state),
  async redirected() {
    const { ok, status, headers } = await skein.call(name, { path: '/orders', body: 'tea' });
    if (!ok) throw new Error(`${status} ${headers.get('location')}`);
  },
  frozen_get: timed((limit) => skein.get(name, limit)),
  frozen_put: timed((limit) => skein.put(name, '1', limit)),
  frozen_send: timed((limit) => skein.send('laptop', name, '1', limit)),
  frozen_lock: timed(() => skein.lock(name, () => say('ran'), { waitMs: 1_000 })),
  frozen_barrier: timed(() => skein.barrier(name, 2, () => null, { waitMs: 1_000 })),
  frozen_subscribe: timed(async (limit) => {
    for await (const event of await skein.subscribe(name, limit)) say(event.type);
    limit.signal.throwIfAborted();
  }),
  frozen_call: timed(() => skein.call(name, { timeoutMs: 1_000 })),
  frozen_job: timed(() => skein.job(1).done({ waitMs: 1_000 })),
};
await operations[operation]();
