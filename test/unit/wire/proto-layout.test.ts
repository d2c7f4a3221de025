import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { describeAsProto as layoutOf } from '../../../src-main/wire/composite-codecs.ts';
import { journalRecord } from '../../../src-main/wire/journal-records.ts';
import { nodeMessage } from '../../../src-main/wire/message-codecs.ts';

it('matches docs/protocols/wire.proto, so a changed or reused field number must change that file too', async () => {
  const documented = await readFile(new URL('../../../docs/protocols/wire.proto', import.meta.url), 'utf8');
  expect(layoutOf(nodeMessage, journalRecord), 'run `npm run reference`, which must only add lines').toBe(documented);
});
