import { expect, test } from 'vitest';
import { decodeTableFile } from '../../../src-renderer/format/table-file.ts';

test('a table is decoded from UTF-8 or UTF-16 as spreadsheets save it, and rejected otherwise', async () => {
  expect(await decodeTableFile(new Blob([Buffer.from('\ufeffname\nZoë')]))).toBe('name\nZoë');
  expect(await decodeTableFile(new Blob([Buffer.from('\ufeffname\nZoë', 'utf16le')]))).toBe('name\nZoë');
  expect(await decodeTableFile(new Blob([Buffer.from('\ufeffname\nZoë', 'utf16le').swap16()]))).toBe('name\nZoë');
  expect(await decodeTableFile(new Blob([Buffer.from('name\nAnna', 'utf16le')]))).toBeNull();
  expect(await decodeTableFile(new Blob([Buffer.from('name\nZoë', 'latin1')]))).toBeNull();
});
