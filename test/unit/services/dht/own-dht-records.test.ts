import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fail, ok } from '../../../../shared/domain/failure.ts';
import { records } from '../../../../src-main/formats/records.ts';
import { OwnDhtRecords } from '../../../../src-main/services/dht/own-dht-records.ts';
import { StoredRecord } from '../../../../src-main/store/record.ts';
import { ManualClock, silentLogger } from '../fakes.ts';

/** Opens a machine that has already stored `count` records with this value. */
async function machineWith(count: number, value = 'v') {
  const home = await mkdtemp(join(tmpdir(), 'skein-dht-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const clock = new ManualClock();
  const stored = Array.from({ length: count }, (_, index) => [`r${index}`, { value, at: 1 }]);
  await new StoredRecord(records.dhtRecords, home).write(Object.fromEntries(stored));
  const network = { sent: [] as string[], refuses: (_name: string) => false };
  const open = () =>
    OwnDhtRecords.open({
      home,
      clock,
      logger: silentLogger,
      mayPublish: () => true,
      async put(name) {
        network.sent.push(name);
        return network.refuses(name) ? fail('peer-unreachable', 'nobody stored it') : ok(null);
      },
    });
  return { own: await open(), open, clock, network };
}

const refused = { failure: { code: 'limit-reached' } };

it('publishes up to 1,000 records', async () => {
  const { own, open } = await machineWith(999);
  await own.put('last', 'v');
  await expect(own.put('more', 'v')).rejects.toMatchObject(refused);
  await own.put('last', 'changed');
  expect((await open()).list.size).toBe(1_000);
});

it('refuses a record past 256 KiB in all, and reads a full table back even if JSON must escape it', async () => {
  const large = '\u0001'.repeat(4_096);
  const { own, open } = await machineWith(63, large);
  await expect(own.put('more', large)).rejects.toMatchObject(refused);
  await own.put('r0', large);
  expect((await open()).list.size).toBe(63);
});

it('ends a renewal at the first failure, and a refused record does not hold up the others', async () => {
  const { own, clock, network } = await machineWith(3);
  network.refuses = (name) => name === 'r1';
  own.start();
  for (const sent of [['r0', 'r1'], ['r2', 'r1'], ['r1']]) {
    network.sent = [];
    await clock.advance(60_000);
    expect(network.sent).toEqual(sent);
  }
  own.stop();
});

it('does not call a record failed that it will publish later', async () => {
  const { own, network } = await machineWith(0);
  network.refuses = () => true;
  await expect(own.put('menu', 'soup')).rejects.toMatchObject({ failure: { code: 'unknown-outcome' } });
  expect(own.list.has('menu')).toBe(true);
});
