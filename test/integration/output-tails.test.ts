import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until } from '../../scripts/swarm/node-process.ts';
import { swarmHome } from '../../src-main/services/swarm/swarm-home.ts';

let swarm: LocalSwarm;
beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
}, 60_000);
afterAll(() => swarm.dispose(), 30_000);

it('the submitter retains the output tails and uncollected file names of many short tasks after their worker is gone', async () => {
  const [ada, ben] = swarm.nodes;
  if (ada === undefined || ben === undefined) throw new Error('two machines were asked for');
  const count = 100;
  await writeFile(join(ada.home, 'input.txt'), 'text');
  const script = 'case $SKEIN_INDEX in 3) : > left.txt;; 5) rm input.txt;; *[02468]) echo "task $SKEIN_INDEX";; esac';
  const { job } = await ada.api.tasks.submit({
    argv: ['sh', '-c', script],
    cwd: ada.home,
    inputs: ['input.txt'],
    onlyNamed: true,
    on: 'ben',
    createdFiles: false,
    each: { type: 'range', from: 0, to: count - 1 },
  });
  await until('all tails to be kept', 30_000, async () => {
    const kept = await readFile(join(swarmHome(ada.home).tails, String(job), 'from-0.json'), 'utf8').catch(() => '{}');
    return Object.keys(JSON.parse(kept) as object).length === count || null;
  });
  const selector = String(job);
  await until('the job to end', 30_000, async () => (await ada.api.tasks.show({ selector })).view.job.endedAt);
  await ben.kill();
  for (let index = 0; index < count; index++)
    expect(await ada.api.tasks.readLog({ selector: `${job}.${index}`, stream: 'stdout' })).toMatchObject({
      source: 'tail',
      text: index % 2 === 0 ? `task ${index}\n` : '',
    });
  expect(await ada.api.tasks.unaskedFiles({ selector })).toMatchObject({ files: ['left.txt'], deleted: ['input.txt'] });
});
