import { expect, it } from 'vitest';
import { callSource } from '../../../../src-main/adapters/view/call-source.ts';
import type { SourceCall } from '../../../../src-main/adapters/view/messages.ts';
import type { SourceEntry, ViewSource } from '../../../../src-main/ports/view-source.ts';

const entry: SourceEntry = {
  type: 'file',
  mode: 0o644,
  bytes: 1,
  device: 1n,
  inode: 2n ** 64n - 1n,
  links: 1,
  modifiedNs: -1n,
  changedNs: 0n,
  version: 'v',
};
const file = { path: 'f', version: 'v' };
const list = { method: 'list', path: '', program: 'ls' } as const;

const answered = (call: SourceCall, answer: unknown): Promise<unknown> =>
  callSource({ [call.method]: () => Promise.resolve(answer) } as unknown as ViewSource, call, AbortSignal.abort());

const malformed = { failure: { code: 'malformed' } };

it.each(['', '.', '..', '../x', 'a\0', '\udcc3\udca9', 'x'.repeat(1_025)])(
  'a listing with a name that could lead elsewhere is refused (%#)',
  async (name) => {
    await expect(answered(list, [{ name, entry }])).rejects.toMatchObject(malformed);
  },
);

it.each(['...', 'caf\udce9', 'C:', 'a\\b', '語'.repeat(255)])('names of any system pass (%#)', async (name) => {
  expect(await answered(list, [{ name, entry }])).toEqual([{ name, entry }]);
});

it.each([{ mode: 0o20_644 }, { bytes: -1 }, { bytes: 0.5 }, { inode: -1n }, { type: 'link', target: '' }])(
  'an entry that the kernel cannot take is refused (%#)',
  async (fields) => {
    await expect(answered({ method: 'lookUp', path: 'f' }, { ...entry, ...fields })).rejects.toMatchObject(malformed);
  },
);

it('a short read and an incomplete batch are refused', async () => {
  await expect(answered({ method: 'read', file, start: 0, length: 2 }, Buffer.of(1))).rejects.toMatchObject(malformed);
  await expect(answered({ method: 'readAhead', files: [file] }, [])).rejects.toMatchObject(malformed);
});
