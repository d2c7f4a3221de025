import { expect, it } from 'vitest';
import { parseRequest, transferBytesMax } from '../../../../src-main/adapters/view/kernel/requests.ts';
import fc from '../../../seeded-check.ts';

function requestOf(opcode: number, body: Uint8Array): Buffer {
  const header = Buffer.alloc(40);
  header.writeUInt32LE(40 + body.length, 0);
  header.writeUInt32LE(opcode, 4);
  header.writeBigUInt64LE(2n ** 63n + 2n, 8);
  header.writeBigUInt64LE((7n << 32n) + 5n, 16);
  header.writeUInt32LE(1_234, 32);
  return Buffer.concat([header, body]);
}

const word = fc
  .oneof(fc.nat(8), fc.constantFrom(2 ** 31, 2 ** 32 - 1, transferBytesMax + 1))
  .map((value) => Buffer.from(Uint32Array.of(value).buffer));
const text = fc
  .constantFrom('name\0', 'b\0', 'c\0', '..\0', '.\0', 'a/b\0', '\0', '\xff\xfe\0', 'open')
  .map((value) => Buffer.from(value, 'latin1'));
/** Mostly numbers followed by strings, as in real requests. */
const body = fc.oneof(
  fc.uint8Array({ maxLength: 100 }),
  fc
    .tuple(fc.constantFrom(0, 8, 16, 40), text, text)
    .map(([zeros, ...texts]) => Buffer.concat([Buffer.alloc(zeros), ...texts])),
  fc.nat(48).map((zeros) => Buffer.alloc(zeros)),
  fc
    .tuple(fc.array(word, { maxLength: 4 }), fc.array(text, { maxLength: 3 }))
    .map((parts) => Buffer.concat(parts.flat())),
  fc.array(word, { minLength: 10, maxLength: 24 }).map((words) => Buffer.concat(words)),
);

it('any body gives a request that can be answered, with safe names and bounded lengths', async () => {
  const types = new Set<string>();
  await fc.assert(
    fc.property(fc.nat(55), body, (opcode, bytes) => {
      const request = parseRequest(requestOf(opcode, bytes));
      if (request?.unique !== 2n ** 63n + 2n) return false;
      const { operation } = request;
      types.add(operation.type);
      const names = ['name' in operation ? operation.name : 'a', 'toName' in operation ? operation.toName : 'a'];
      return (
        names.every((name) => !/^\.{0,2}$|[/\0]/.test(name)) &&
        !('length' in operation && operation.length > transferBytesMax) &&
        !(operation.type === 'forget' && operation.nodes.length * 8 > bytes.length)
      );
    }),
    { numRuns: 10_000 },
  );
  expect(types.size).toBe(28);
});

it('arbitrary bytes never make the parser throw', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 120, size: 'max' }), (bytes) => {
      expect(parseRequest(Buffer.from(bytes)) === null).toBe(bytes.length < 40);
    }),
  );
});

it('a rename keeps names that are not UTF-8, and is malformed when cut anywhere', () => {
  const rename = Buffer.from('\x09\0\0\0\x07\0\0\0caf\xe9\0new\0', 'latin1');
  expect(parseRequest(requestOf(12, rename))).toMatchObject({
    view: 7,
    node: 5,
    pid: 1_234,
    operation: { type: 'rename', name: 'caf\udce9', toFolder: { view: 7, node: 9 }, toName: 'new', flags: 0 },
  });
  for (let length = 0; length < rename.length; length++)
    expect(parseRequest(requestOf(12, rename.subarray(0, length)))?.operation).toEqual({ type: 'malformed' });
});
