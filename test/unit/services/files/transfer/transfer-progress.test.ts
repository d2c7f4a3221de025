import { describe, expect, it } from 'vitest';
import { jobId, nodeId, type NodeId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import {
  TransferProgressTracker,
  transferText,
} from '../../../../../src-main/services/files/transfer/transfer-progress.ts';
import { ManualClock } from '../../fakes.ts';

const mebibyte = 1_024 * 1_024;

describe('files on their way', () => {
  it('are visible on other machines with their rate, until their updates stop', async () => {
    const clock = new ManualClock();
    const handlers = new Map<string, (from: NodeId, bytes: Uint8Array) => void>();
    const machine = (name: string): TransferProgressTracker =>
      new TransferProgressTracker({
        self: nodeId(name),
        clock,
        broadcast: {
          publish: (_topic, bytes) =>
            handlers.forEach((handler, other) => other !== name && handler(nodeId(name), bytes)),
          subscribe: (_topic, handler) => void handlers.set(name, handler),
        },
        isMember: () => true,
        changed: () => undefined,
      });
    const worker = machine('worker');
    const submitter = machine('submitter');
    const job = jobId(7);
    const transfer = worker.track({ job, index: 3 }, 100 * mebibyte);
    for (let second = 1; second <= 3; second++) {
      transfer.onProgress(10 * mebibyte);
      await clock.advance(1_000);
    }
    expect(submitter.progressOf(job, 3)).toEqual({
      bytes: 30 * mebibyte,
      total: 100 * mebibyte,
      bytesPerSecond: 10 * mebibyte,
    });
    expect(submitter.progressOf(job, null)).toEqual(worker.progressOf(job, 3));
    expect(english(transferText(submitter.progressOf(job, 3) ?? { bytes: 0, total: 0, bytesPerSecond: 0 }))).toBe(
      '30.0 MiB of 100.0 MiB, 10.0 MiB/s, 7 s left',
    );
    transfer.end();
    expect(worker.progressOf(job, 3)).toBeNull();
    await clock.advance(6_000);
    expect(submitter.progressOf(job, null)).toBeNull();
  });
});
