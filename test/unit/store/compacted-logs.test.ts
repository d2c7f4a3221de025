/** Logs that are compacted hold the bytes that were recorded from 0.8, before and after each compaction. */
import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { contentHash, nodeId, wallTime, type SwarmId } from '../../../shared/domain/ids.ts';
import { FileHashCache } from '../../../src-main/adapters/disk/blobs/file-hash-cache.ts';
import { DhtRecordFile } from '../../../src-main/adapters/libp2p/dht-record-file.ts';
import { DhtRecordStore } from '../../../src-main/adapters/libp2p/dht-record-store.ts';
import { lineLogs } from '../../../src-main/formats/records.ts';
import { OwnPosts } from '../../../src-main/services/topics/own-posts.ts';
import { encodePost } from '../../../src-main/services/topics/post-codec.ts';
import { KeyedLog } from '../../../src-main/store/keyed-log.ts';
import { LineLog } from '../../../src-main/store/line-log.ts';
import { ManualClock, silentLogger } from '../services/fakes.ts';
import { MemoryLog } from '../services/memory-log.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

async function temporaryLog(type = lineLogs.heldDhtRecords) {
  const folder = await mkdtemp(join(tmpdir(), 'skein-log-'));
  const log = new LineLog(type, folder, '');
  onTestFinished(() => log.close().then(() => rm(folder, { recursive: true })));
  return { folder, log, content: () => readFile(join(folder, type.file), 'utf8') };
}

/** The steps after which the file was shorter than before, and a digest of its content after every step. */
async function history(steps: number, step: (at: number) => Promise<string>) {
  const digest = createHash('sha256');
  const compactedAt: number[] = [];
  let length = 0;
  for (const at of range(steps)) {
    const content = await step(at);
    digest.update(content);
    if (content.length < length) compactedAt.push(at);
    length = content.length;
  }
  return `${compactedAt.join()} ${digest.digest('hex').slice(0, 16)}`;
}

it('the ledger', async () => {
  const { log, content } = await temporaryLog();
  const table = await KeyedLog.open(log);
  const written = await history(30, async (at) => {
    await table.put(new Map([[`key${at % 3}`, String(at).repeat(5_000)]]));
    if (table.needsCompaction) await table.compact(new Set(['key0', 'key1']));
    return content();
  });
  expect(written).toBe('11,20,29 c7f7d226fc970443');
});

it('the hashes of inputs', async () => {
  const log = new MemoryLog();
  const cache = new FileHashCache(() => Promise.resolve(new Set()));
  cache.log = {
    lines: () => log.lines(),
    append: (line) => log.append(line, true),
    replace: (all) => log.replace(all),
  };
  const written = await history(8, async (inode) => {
    const stamp = { device: 1, inode, bytes: 1, modifiedMs: 0, changedMs: 0 };
    const stored = { hash: contentHash('a'.repeat(64)), at: 0, bytes: 1 };
    // The folder has to exist, because the cache asks how fine its timestamps are.
    const files = range(1_200).map((at) => [{ ...stamp, absolute: at === 0 ? '.' : `f${at}` }, stored] as const);
    await cache.record(files, 1_000_000);
    await nextTurn();
    return log.text;
  });
  expect(written).toBe('2,4,6 ec2028f923d9c371');
});

it('the records of the hash table', async () => {
  const { folder, content } = await temporaryLog(lineLogs.heldDhtRecords);
  const store = new DhtRecordStore(() => 5);
  const file = new DhtRecordFile(store, folder, silentLogger);
  await file.open();
  const written = await history(12, async (sequence) => {
    const put = (name: string): Promise<void> =>
      store.put({ owner: nodeId('ada'), name, sequence, value: Buffer.of(1) }, Buffer.from(`${name} ${sequence}`));
    await Promise.all(range(50).map((at) => put(`name${at}`)));
    await expect.poll(content).toContain(`name49 ${sequence}"`);
    return content();
  });
  await file.close();
  expect(written).toBe('7 2ae753bc8ec90b83');
});

it('a machine’s own posts', async () => {
  const log = new MemoryLog();
  const self = nodeId('ada');
  const own = new OwnPosts({ log, self, swarm: 'home' as SwarmId, clock: new ManualClock(), logger: silentLogger });
  onTestFinished(() => own.close());
  const publish = async (number: number, body: string): Promise<string> => {
    const post = { sender: self, source: 'ada#1.1', number, at: wallTime(0), after: {}, body, signature: '' };
    own.add([{ topic: 'news', post }], encodePost({ topic: 'news', post }));
    await own.sync();
    return log.text;
  };
  expect(await history(3, (at) => publish(at + 1, 'hello'))).toBe(' e2c436d7ea78fec1');
  let longest = 0;
  for (const at of range(400)) longest = Math.max(longest, (await publish(at + 4, 'x'.repeat(50_000))).length);
  expect(longest).toBeLessThan(200 * 50_000);
  expect(log.text).toContain('"number":403,');
});
