import { describe, expect, it } from 'vitest';
import { household } from './household.ts';
import { freePorts } from '../../../scripts/bench/rivals/server-process.ts';

const { folder, machine, workerOf, tasksOf } = household(['ada', 'bob', 'cy', 'di'], {
  flags: ['--session-ttl-ms', '10000'],
});

/** Counts to the number in the file `limit`, and sums as it goes. It writes its checkpoint slowly and in place. */
const counter = `import fs from 'node:fs';
const [outside, when] = process.argv.slice(2);
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
let [count, sum] = fs.existsSync('state/count') ? JSON.parse(fs.readFileSync('state/count')) : [0, 0];
fs.appendFileSync(outside + '/starts', count + '\\n');
async function save() {
  const file = fs.openSync('state/count', 'w');
  fs.writeSync(file, '[' + count);
  await sleep(30);
  fs.writeSync(file, ',' + sum + ']');
  fs.closeSync(file);
}
process.on('SIGTERM', () => save().then(() => process.exit()));
for (; count < 40; await sleep(30)) {
  if (count >= Number(fs.readFileSync(outside + '/limit'))) continue;
  sum += ++count;
  if (when === 'always') await save();
  fs.writeFileSync(outside + '/count', String(count));
}
fs.writeFileSync('sum', String(sum));`;

describe('a program with --state', { timeout: 240_000 }, () => {
  it('continues its count while three machines are killed in turn', async () => {
    const { sh } = await folder({ 'count.mjs': counter, limit: '10' });
    const job = await sh(
      'skein submit --only-named --state state --not-on ada --output sum -- node count.mjs /.$PWD always',
    );
    for (const limit of [10, 20, 30]) {
      await sh(`echo ${limit} > limit; eventually grep ${limit} count; sleep 6`);
      const worker = await workerOf(job);
      await worker.kill();
      await workerOf(job);
      await worker.start();
    }
    expect(await sh(`echo 40 > limit; skein wait ${job}; cat starts sum | xargs`)).toBe('0 10 20 30 820');
  });

  it('resumes with its open files and links as they were at one moment', async () => {
    const { sh } = await folder({
      'state/position': '0\n',
      work: `#!/bin/sh
n=$(cat state/position); exec 3>> state/rows
test $n = 0 || { echo $(($(wc -l < state/link) - n)); exec sleep 99; }
ln -s rows state/link
while n=$((n + 1)); do echo $n >&3; echo $n > next; mv next state/position; sleep 0.01; done`,
    });
    const job = await sh('skein submit --state state --not-on ada -- ./work');
    const { name } = await workerOf(job);
    expect(await sh(`skein show ${job}`)).toContain('has no checkpoint');
    await expect.poll(() => sh(`skein show ${job}`), { timeout: 90_000, interval: 2_000 }).toContain('last checkpoint');
    expect(await sh(`on ${name} skein peer drain 2>&1; on ${name} skein resume`)).toMatch(/checkpoint .* is \d+ s old/);
    await expect.poll(() => sh(`skein logs ${job}`), { timeout: 30_000 }).toMatch(/^[01]$/);
    await sh(`skein cancel ${job}`);
  });

  it('keeps what it saved before it failed, and gets the previous checkpoint if it cannot read the last', async () => {
    const { sh } = await folder({
      work: `#!/bin/sh
cat state/a >> "$1/seen"
case $SKEIN_ATTEMPT in 1) echo good > state/a; exit 1;; 2) echo torn > state/a; exit 1;; esac
grep good state/a && sleep 99`,
    });
    const job = await sh('touch seen; skein submit --only-named --keep-running --state state -- ./work /.$PWD');
    await expect.poll(() => sh('xargs < seen'), { timeout: 60_000 }).toBe('good torn good');
    await sh(`skein cancel ${job}`);
  });

  it('gets time to save before its machine is drained or shut down', async () => {
    const { sh } = await folder({ 'count.mjs': counter, limit: '7' });
    const job = await sh(
      'skein submit --only-named --state state --not-on ada --output sum -- node count.mjs /.$PWD on-signal; eventually grep -q 7 count',
    );
    const { name } = await workerOf(job);
    await sh(
      `on ${name} skein peer drain; eventually grep 7 starts; echo 19 > limit; eventually grep 19 count; on ${name} skein resume`,
    );
    await (await workerOf(job)).stop();
    expect(await sh(`echo 40 > limit; skein wait ${job}; cat starts sum | xargs`)).toBe('0 7 19 820');
  });
});

describe('a program with --keep-running', { timeout: 120_000 }, () => {
  it('answers through the same forward after its machine is lost', async () => {
    const { sh } = await folder({
      'web.cjs':
        "require('http').createServer((_, out) => out.end(process.env.SKEIN_ATTEMPT)).listen(process.env.PORT, '127.0.0.1')",
    });
    const [port, local] = await freePorts(2);
    const job = await sh(`skein submit --name web --keep-running --port ${port} --not-on ada -- node web.cjs`);
    const get = `eventually curl -sf -m 2 127.0.0.1:${local}`;
    expect(await sh(`skein forward web ${local} >&2 & ${get}`)).toBe('1');
    await (await workerOf(job)).kill();
    expect(Number(await sh(get))).toBeGreaterThan(1);
    await sh(`skein cancel ${job}`);
    await expect.poll(() => sh('skein services -o name'), { timeout: 20_000 }).toBe('');
  });

  it('is restarted ever more slowly, even after exit code 0', async () => {
    const { sh } = await folder();
    const job = await sh('skein submit --keep-running -- true');
    const attempts = async () => (await tasksOf(job))[0]?.attempts ?? [];
    await expect.poll(async () => (await attempts()).length, { timeout: 30_000 }).toBeGreaterThanOrEqual(3);
    const [, second, third] = await attempts();
    expect(Number(third?.assignedAt) - Number(second?.endedAt)).toBeGreaterThan(1_500);
    await sh(`skein cancel ${job}`);
  });

  it('has its replicas on different machines, and only one with a lock', async () => {
    const { sh } = await folder();
    const shown = async (job: string) =>
      (await machine().api.peers.list()).view.peers.filter(({ assigned }) =>
        assigned?.first.some((task) => task.job === Number(job) && task.keepRunning && task.state === 'running'),
      );
    const three = await sh('skein submit --keep-running --replicas 3 -- sleep 600');
    await expect.poll(() => shown(three), { timeout: 20_000 }).toHaveLength(3);
    await sh(`skein cancel ${three}; for copy in a b; do skein submit --keep-running --lock one -- sh -c "echo in >> /.$PWD/log; sleep 0.5; echo out >> /.$PWD/log"; done > jobs
      eventually awk 'END { exit NR < 6 }' log; xargs -n1 skein cancel < jobs`);
    expect(await sh('head -6 log | xargs')).toBe('in out in out in out');
  });
});
