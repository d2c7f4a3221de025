import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { jobId, nodeId } from '../../../../../../shared/domain/ids.ts';
import { readOutput, readTail } from '../../../../../../src-main/adapters/disk/output-reader.ts';
import type { AttemptKey } from '../../../../../../src-main/core/tasks/commands.ts';
import type { AttemptWork } from '../../../../../../src-main/services/common/attempt-work.ts';
import { attemptFolder } from '../../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { TailStore } from '../../../../../../src-main/services/files/results/transport/tail-store.ts';
import { tailMessageBytesMax, type Tail } from '../../../../../../src-main/formats/tails.ts';
import { TailSender } from '../../../../../../src-main/services/files/results/transport/tail-sender.ts';
import { ManualClock, settled, silentLogger } from '../../../fakes.ts';
import { StreamSwitch } from '../../../paired-streams.ts';
import { StreamReader, writeMessage } from '../../../raw-messages.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-tails-'));
});
afterEach(() => rm(root, { recursive: true, force: true, maxRetries: 5 }));

const keyOf = (index: number, attempt = 1) => ({ job: jobId(7), index, attempt, token: 9 }) as AttemptKey;
const textOf = (text: string) => ({ totalBytes: text.length, base64: Buffer.from(text).toString('base64') });
const tailOf = (text: string): Tail => ({ stdout: textOf(text), stderr: textOf(''), left: [] });
const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

describe('output tails being sent', () => {
  type TailMessage = Tail & { key: AttemptKey };
  const worker = nodeId('worker');
  const submitter = nodeId('submitter');

  /** `answer` returns the response of the submitter to a message with `count` tails. */
  function sending(answer: (count: number) => object = (taken) => ({ taken })) {
    const network = new StreamSwitch();
    const clock = new ManualClock();
    const messages: TailMessage[][] = [];
    network.of(submitter).handle('tail', async (stream) => {
      const said = (await new StreamReader(stream).message(tailMessageBytesMax)) as TailMessage & {
        more: TailMessage[];
      };
      messages.push([said, ...said.more]);
      await writeMessage(stream, answer(1 + said.more.length));
    });
    const sender = new TailSender({
      self: worker,
      rpc: network.rpcOf(worker),
      clock,
      logger: silentLogger,
      isAway: () => false,
      outputFiles: { read: readOutput, tail: readTail },
    });
    const end = async (index: number, moreFollow: boolean, text?: string): Promise<void> => {
      const folder = attemptFolder(root, keyOf(index));
      if (text !== undefined) await mkdir(folder.root).then(() => writeFile(folder.stdout, text));
      sender.send({ key: keyOf(index), submitter } as AttemptWork, text === undefined ? null : folder, moreFollow);
    };
    return { sender, clock, messages, end, indices: () => messages.map((tails) => tails.map(({ key }) => key.index)) };
  }

  it('are batched briefly while more tasks follow, and the last one is sent at once', async () => {
    const { clock, end, indices, messages } = sending();
    await end(0, true, 'first');
    await end(1, true);
    await settled();
    expect(indices()).toEqual([]);
    await clock.advance(200);
    await expect.poll(indices).toEqual([[0, 1]]);
    expect(messages[0]).toMatchObject([{ stdout: textOf('first') }, tailOf('')]);
    await end(2, true);
    await end(3, false);
    await expect.poll(() => indices().slice(1)).toEqual([[2, 3]]);
  });

  it('of many tasks without output are sent in one batch, after a longer delay', async () => {
    const { sender, clock, indices } = sending();
    for (const index of upTo(200))
      sender.send({ key: keyOf(index), submitter, taskCount: 200 } as AttemptWork, null, index < 190);
    await clock.advance(1_999);
    expect(indices()).toEqual([]);
    await clock.advance(1);
    await expect.poll(indices).toEqual([upTo(200)]);
  });

  it('are flushed when their machine is about to stop', async () => {
    const { sender, end, indices } = sending();
    await end(0, true);
    sender.flush();
    await expect.poll(indices).toEqual([[0]]);
  });

  it('take as many messages as their size needs', async () => {
    const { end, indices } = sending();
    for (const index of upTo(5)) await end(index, index < 4, 'x'.repeat(100_000));
    await expect.poll(() => indices().flat()).toEqual(upTo(5));
    expect(indices().map(({ length }) => length)).toEqual([2, 2, 1]);
  });
});

describe('retained output tails', () => {
  const kept = (): TailStore => new TailStore(root, silentLogger);

  it('share files when they are short, even when stored concurrently', async () => {
    const tails = kept();
    const all = upTo(300).map((index) => ({ key: keyOf(index), tail: tailOf(`task ${index}`) }));
    await Promise.all(upTo(3).map((machine) => tails.store(all.filter(({ key }) => key.index % 3 === machine))));
    expect(await readdir(join(root, '7'))).toHaveLength(3);
    expect(await Promise.all(all.map(({ key }) => kept().get(key)))).toEqual(all.map(({ tail }) => tail));
    expect(await tails.get(keyOf(0, 2))).toBeNull();
  });

  it('are all stored, whatever their sizes', async () => {
    const sizes = [65_536, 0, 30_000, 30_000, 10, 65_536];
    const all = sizes.map((size, index) => ({ key: keyOf(index), tail: tailOf('x'.repeat(size)) }));
    await kept().store(all);
    expect(await Promise.all(all.map(({ key }) => kept().get(key)))).toEqual(all.map(({ tail }) => tail));
  });

  it('are refused, to be sent again, while their shared file cannot be read', async () => {
    await mkdir(join(root, '7', 'from-0.json'), { recursive: true });
    await expect(kept().store([{ key: keyOf(1), tail: tailOf('new') }])).rejects.toThrow('could not be read');
    expect(await kept().get(keyOf(1))).toBeNull();
  });

  it('are read from the per-attempt files of an earlier version, and next to a corrupt file', async () => {
    await mkdir(join(root, '7'));
    await writeFile(join(root, '7', '3.1.json'), JSON.stringify(tailOf('earlier')));
    await writeFile(join(root, '7', 'from-0.json'), '{"4.1');
    await kept().store([{ key: keyOf(5), tail: tailOf('later') }]);
    expect(await Promise.all([3, 4, 5].map((index) => kept().get(keyOf(index))))).toEqual([
      tailOf('earlier'),
      null,
      tailOf('later'),
    ]);
  });
});
