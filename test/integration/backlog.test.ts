import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until } from '../../scripts/swarm/node-process.ts';

const slots = 2;
const count = 400;
let swarm: LocalSwarm;

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'], slots });
}, 120_000);

afterAll(() => swarm?.dispose(), 30_000);

it.each(['coordinator', 'balanced', 'decentralized'] as const)(
  'tasks queued behind long ones move to a free machine, and run once: %s',
  async (assign) => {
    const ada = swarm.nodes[0]!;
    const { id } = (await ada.api.swarm.overview()).view.self;
    const ran = join(swarm.folder, `${assign}.ran`);
    const gate = join(swarm.folder, `${assign}.gate`);
    const longOnAda = `[ {index} -gt 100 -a $SKEIN_PEER = ${id} ] && until [ -e /.${gate} ]; do sleep 0.1; done`;
    const { job } = await ada.api.tasks.submit({
      argv: ['sh', '-c', `echo {index} >> /.${ran}; ${longOnAda}; true`],
      cwd: swarm.folder,
      onlyNamed: true,
      each: { type: 'range', from: 1, to: count },
      ...(assign === 'coordinator' ? {} : { assign }),
    });
    const succeeded = (wanted: number) =>
      until(`${wanted} tasks to succeed`, 60_000, async () => {
        const { view } = await ada.api.tasks.show({ selector: String(job), limit: count });
        return view.job.counts.succeeded === wanted ? view.tasks : null;
      });

    const moved = (await succeeded(count - slots)).filter(({ attempts }) => attempts.length > 1);
    expect(moved[0]?.attempts).toMatchObject([
      { node: { name: 'ada' }, outcome: expect.stringContaining('can finish it sooner') },
      { node: { name: 'ben' }, state: 'succeeded' },
    ]);
    await writeFile(gate, '');
    await succeeded(count);
    const lines = (await readFile(ran, 'utf8')).trim().split('\n');
    expect([lines.length, new Set(lines).size]).toEqual([count, count]);
  },
  90_000,
);
