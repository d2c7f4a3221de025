import { expect, it } from 'vitest';
import { isWrite } from '../../../../shared/contract/writes.ts';

it.each(['kv.put', 'policy.set', 'swarm.revoke', 'results.apply', 'disk.free', 'future.procedure'])(
  '%s is a write',
  (procedure) => expect(isWrite(procedure.split('.'))).toBe(true),
);

it.each(['kv.get', 'table.find', 'consensus.status', 'locks.hold'])('%s leaves nothing behind', (procedure) =>
  expect(isWrite(procedure.split('.'))).toBe(false),
);

it('a call to a managed machine writes if the procedure that it passes on does', () => {
  const writes = ['policy.get', 'policy.set'].map((procedure) => isWrite(['management', 'call'], { procedure }));
  expect(writes).toEqual([false, true]);
});
