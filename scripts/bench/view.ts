/** Programs in a view, compared with a plain folder. The source is a local folder that answers after 3 ms, as over a LAN. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';
import { removeTree } from '../../src-main/os/own-folders.ts';
import type { SourceEntry } from '../../src-main/ports/view-source.ts';
import { entryAt } from '../../test/integration/view/folder-source.ts';
import { runIn, Worker } from '../../test/integration/view/worker.ts';

const delayMs = 3;

const manyFiles = `for d in $(seq 50); do mkdir $d; seq 60000 | split -l 600 - $d/; done; find . -exec touch -d @1000 {} +`;
const repository = `${manyFiles}; git init -q; git add .; git -c user.name=a -c user.email=a@example.invalid commit -qm all`;

const workloads = [
  { name: 'reading 200 MB', fixture: 'head -c 200M /dev/urandom > f', script: 'cat f > /dev/null' },
  { name: 'gzip of 200 MB', fixture: 'seq 24000000 > f', script: 'gzip -1 < f > f.gz' },
  { name: 'writing 200 MB in 1 MiB', fixture: '', script: 'dd if=/dev/zero of=f bs=1M count=200' },
  { name: 'writing 200 MB in 4 KiB', fixture: '', script: 'dd if=/dev/zero of=f bs=4k count=51200' },
  { name: 'creating 5,000 files', fixture: '', script: 'mkdir d; seq 500000 | split -a 4 -l 100 - d/' },
  { name: 'grep -r, 5,000 files', fixture: manyFiles, script: 'grep -rc 777 . > /dev/null' },
  { name: 'git status, 5,000 files', fixture: repository, script: 'git status -s' },
  {
    name: 'compiling 100 C files',
    fixture:
      'for n in $(seq 100); do printf "#include <stdio.h>\\nint f$n(void) { return puts(\\"\\"); }\\n" > $n.c; done',
    script: 'for file in *.c; do cc -O2 -c $file; done',
  },
];

const places = ['plain', 'cold', 'sent ahead'] as const;

interface Cost {
  readonly wallMs: number;
  readonly processorMs: number;
}

/** Of a process and the children that it has waited for; see proc_pid_stat(5). */
function processorMsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  const ticks = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11, 15);
  return 10 * ticks.reduce((sum, each) => sum + Number(each), 0);
}

async function costOf(worker: Worker, work: () => Promise<unknown>): Promise<Cost> {
  const { serverPid } = worker;
  const processorMs = (): number => processorMsOf(process.pid) + processorMsOf(serverPid);
  const before = { wallMs: performance.now(), processorMs: processorMs() };
  await work();
  return { wallMs: performance.now() - before.wallMs, processorMs: processorMs() - before.processorMs };
}

async function originalsIn(folder: string): Promise<Map<string, SourceEntry>> {
  const paths = (await runIn(folder, `find . -printf '%P\\n'`)).split('\n');
  return new Map(paths.map((path) => [path, entryAt(join(folder, path)) as SourceEntry]));
}

async function measure(
  worker: Worker,
  submitter: string,
  script: string,
  place: (typeof places)[number],
): Promise<Cost> {
  const scene = worker.newScene(submitter);
  scene.source.before = () => delay(delayMs);
  if (place !== 'cold') await runIn(submitter, `cp -a . '${scene.backing}'`);
  // The copy has other inodes than git's index.
  if (place === 'plain') await runIn(scene.backing, '[ ! -d .git ] || git status');
  const originals = place === 'sent ahead' ? await originalsIn(submitter) : undefined;
  // Starts the server, if it has stopped for being idle.
  await worker.driver.flaw();
  const cost = await costOf(worker, async () => {
    if (place === 'plain') return runIn(scene.backing, script);
    const { run, view } = await worker.open(scene, originals);
    const { status, stderr } = await run(script);
    if (status !== 0) throw new Error(`${script}: ${stderr}`);
    return unwrapResult(await view.close());
  });
  await removeTree(scene.folder);
  return cost;
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

export async function runView(rounds: number): Promise<number> {
  await using worker = await Worker.start();
  const flaw = await worker.driver.flaw();
  if (flaw !== null) throw new Error(english(flaw.reason));
  const rows = [];
  for (const { name, fixture, script } of workloads) {
    const { folder, submitter } = worker.newScene();
    await runIn(submitter, fixture);
    const medians: Cost[] = [];
    for (const place of places) {
      const costs: Cost[] = [];
      for (let round = 0; round < rounds; round++) costs.push(await measure(worker, submitter, script, place));
      const cost = {
        wallMs: median(costs.map((each) => each.wallMs)),
        processorMs: median(costs.map((each) => each.processorMs)),
      };
      medians.push(cost);
      const ratio = (cost.processorMs / (medians[0]?.processorMs ?? NaN)).toFixed(1);
      process.stderr.write(
        `${name}, ${place}: ${cost.wallMs.toFixed(0)} ms; processor ${cost.processorMs} ms, ${ratio} times plain\n`,
      );
      rows.push({ name, place, ...cost });
    }
    await removeTree(folder);
  }
  process.stdout.write(`${JSON.stringify(rows)}\n`);
  return 0;
}
