import { expect, test } from 'vitest';
import { english } from '../../../../../shared/language/message.ts';
import type { FileStatReader } from '../../../../../src-main/ports/file-stats.ts';
import { nullIfOutOfReach } from '../../../../../src-main/services/common/file-failure.ts';
import { statEach } from '../../../../../src-main/services/files/paths/existence.ts';
import { DeliveryIo, type DeliveryIoOptions } from '../../../../../src-main/services/files/results/delivery-io.ts';
import type { OwnJob } from '../../../../../src-main/services/files/results/own-job.ts';

const systemError = (code: string): Error => Object.assign(new Error(code), { code, path: '/a' });

test('only "not found" means absent, and only for its own path', async () => {
  const file = { type: 'file', mode: 0, device: 1, inode: 2, bytes: 3, modifiedMs: 4, changedMs: 5 } as const;
  const reader: FileStatReader = {
    list: async () => ({ names: [], entryStats: [] }),
    stat: (paths) =>
      Promise.all(paths.map(async (path) => (path === 'file' ? file : Promise.reject(systemError(path))))),
  };
  expect(await statEach(reader, ['ENOTDIR', 'file', 'ENAMETOOLONG'])).toEqual([null, file, null]);
  await expect(statEach(reader, ['file', 'EIO'])).rejects.toMatchObject({ failure: { code: 'disk-failed' } });
  await expect(statEach(reader, ['EACCES'])).rejects.toMatchObject({ failure: { code: 'not-authorised' } });
});

test('optional settings may be forbidden, but not on a failing disk', () => {
  expect(nullIfOutOfReach('/a')(systemError('EACCES'))).toBeNull();
  expect(() => nullIfOutOfReach('/a')(systemError('EIO'))).toThrow('/a: EIO');
});

test('an unreadable record is reported once and read again', async () => {
  const job = { id: 1, record: null, waitReason: '' } as OwnJob;
  const shown: string[] = [];
  let reads = 0;
  const options = {
    records: {
      read: async () => (++reads < 3 ? Promise.reject(systemError('EIO')) : { delivered: new Set(['a', 'b']) }),
    },
    replica: { state: () => ({ tasks: { job: () => job } }) },
    clock: { setTimer: (_: number, fire: () => void) => queueMicrotask(fire) },
    logger: { warn: () => undefined },
    changed: () => shown.push(english(job.waitReason)),
  } as unknown as DeliveryIoOptions;
  const io = new DeliveryIo(options, new AbortController().signal, () => undefined);
  expect(await Promise.all([io.locate(job, 'a'), io.locate(job, 'b')])).toEqual([{ at: 'folder' }, { at: 'folder' }]);
  expect([reads, shown, job.waitReason]).toEqual([3, ['/a: EIO'], '']);
});
