import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until } from '../../scripts/swarm/node-process.ts';
import { nodeId } from '../../shared/domain/ids.ts';
import type { UptimeRecord } from '../../src-main/core/ranks/uptime-record.ts';

/** A node first samples which peers are present after it has been awake for 20 seconds. */
const waitMs = 60_000;
const presentHour = (): number => Math.floor(Date.now() / 3_600_000);
let swarm: LocalSwarm | null = null;

afterEach(async () => {
  await swarm?.dispose();
  swarm = null;
});

it('a restarted node resumes counting the hours in which it saw each peer', async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada'] });
  const [ada] = swarm.nodes;
  if (ada === undefined) throw new Error('a machine was asked for');
  const self = nodeId((await ada.api.swarm.overview()).view.self.id);
  const bob = nodeId('bob');
  await ada.stop();
  // Write the evidence file as a run that ended ten hours ago would have left it.
  const hour = presentHour() - 10;
  const met = [self, bob].map((node) => ({ node, hours: 30, last: hour }));
  const path = join(ada.home, 'evidence.json');
  await writeFile(path, JSON.stringify({ version: 1, hour, passed: 60, met }));

  await ada.start();
  const kept = async (): Promise<UptimeRecord> => JSON.parse(await readFile(path, 'utf8')) as UptimeRecord;
  const counted = await until('ada to look around', waitMs, async () => {
    const evidence = await kept();
    return evidence.hour > hour ? evidence : null;
  });
  const faded = 30 * Math.exp(-10 / (14 * 24));
  expect(counted.met.map(({ node, hours }) => [node, hours.toFixed(3)])).toEqual([
    [self, (faded + 1).toFixed(3)],
    [bob, faded.toFixed(3)],
  ]);
  await ada.stop();
  expect((await kept()).met).toHaveLength(2);
}, 120_000);
