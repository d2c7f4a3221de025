import { expect, onTestFinished, test } from 'vitest';
import { rm } from 'node:fs/promises';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';
import { transferMsMax, TransferStore } from '../../../../src-main/services/sending/transfer-store.ts';
import { ManualClock, silentLogger } from '../fakes.ts';

test('a text that has been read is dropped after a week, but an unread one stays', async () => {
  const home = await makeTemporaryFolder('sending');
  onTestFinished(() => rm(home, { recursive: true, force: true, maxRetries: 5 }));
  const clock = new ManualClock();
  const store = await TransferStore.open({ home, clock, logger: silentLogger, changed: () => undefined });
  const common = { incoming: true, machine: { id: 'ben', name: 'ben' }, names: [], nameCount: 0, fileCount: 0 };
  const receive = (text: string, seen: boolean) =>
    store.add({ ...common, bytes: text.length, text, seen, state: 'done' }, { key: text, list: null });
  await receive('read', true);
  await receive('unread', false);
  clock.moveWall(transferMsMax + 1);
  await receive('new', false);
  expect(store.list().map(({ shown }) => shown.text)).toEqual(['new', 'unread']);
});
