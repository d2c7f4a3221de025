import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import type { ViewSource } from '../../../../../src-main/ports/view-source.ts';
import { FetchedBlocks } from '../../../../../src-main/services/files/view/fetched-blocks.ts';
import { ManualClock } from '../../fakes.ts';

const block = 128 * 1_024;
const content = randomBytes(3 * block + 5);
const { signal } = new AbortController();

async function worker() {
  const folder = await mkdtemp(join(tmpdir(), 'skein-'));
  const fetched = new FetchedBlocks({ folder, clock: new ManualClock() });
  onTestFinished(async () => {
    fetched.clear();
    await rm(folder, { recursive: true });
  });
  const submitter = { reads: 0, failures: 0 };
  const source = {
    async read(_file: unknown, start: number, length: number) {
      submitter.reads++;
      if (submitter.failures-- > 0) throw new Error('cancelled');
      return content.subarray(start, start + length);
    },
  } as unknown as Required<ViewSource>;
  const isRight = async (start: number, length: number, version = '1', from = 'ada') => {
    const read = await fetched.share(from as NodeId, source).read({ path: 'model', version }, start, length, signal);
    return content.subarray(start, start + length).equals(read);
  };
  return { folder, fetched, submitter, isRight };
}

describe('the blocks that views have fetched', () => {
  it('serve other attempts, also those that ask at the same time or in other ranges, and have no name on the disk', async () => {
    const { folder, submitter, isRight } = await worker();
    expect(await Promise.all([isRight(0, content.length), isRight(0, 2 * block)])).toEqual([true, true]);
    expect([await isRight(3 * block, 5), submitter.reads, await readdir(folder)]).toEqual([true, 1, []]);
  });

  it('serve no other version or submitter, and nothing once they are dropped', async () => {
    const { fetched, submitter, isRight } = await worker();
    await Promise.all([isRight(0, block), isRight(0, block, '2'), isRight(0, block, '1', 'bob')]);
    fetched.clear();
    expect([await isRight(0, block), submitter.reads]).toEqual([true, 4]);
  });

  it('do not pass on the failure of the attempt that asked first', async () => {
    const { submitter, isRight } = await worker();
    submitter.failures = 1;
    const [first, second] = await Promise.allSettled([isRight(0, block), isRight(0, block)]);
    expect([first.status, second]).toEqual(['rejected', { status: 'fulfilled', value: true }]);
  });
});
