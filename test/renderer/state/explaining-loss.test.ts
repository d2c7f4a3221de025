import { RPCLink } from '@orpc/client/message-port';
import { os } from '@orpc/server';
import { RPCHandler } from '@orpc/server/message-port';
import { expect, test } from 'vitest';
import { createSkeinClient, failureOf } from '../../../shared/contract/client.ts';
import { explainingLoss } from '../../../src-renderer/api/explaining-loss.ts';

test('a call and a subscription that the node’s end interrupts say so in Skein’s words', async () => {
  const { port1, port2 } = new MessageChannel();
  const never = new Promise<never>(() => undefined);
  const watch = os.handler(async function* () {
    yield {};
    await never;
  });
  new RPCHandler({ tasks: { list: os.handler(() => never), watch }, kv: { put: os.handler(() => never) } }).upgrade(
    port1,
  );
  const client = createSkeinClient(explainingLoss(new RPCLink({ port: port2 })));
  const call = client.tasks.list().catch(failureOf);
  const write = client.kv.put({ key: 'a', value: 'b' }).catch(failureOf);
  const frames = await client.tasks.watch();
  await frames.next();
  const next = frames.next().catch(failureOf);
  port1.close();
  const lost = { code: 'not-running', message: 'The connection to the Skein process on this machine was lost.' };
  expect([await call, await next]).toEqual([lost, lost]);
  expect(await write).toMatchObject({ code: 'unknown-outcome' });
});
