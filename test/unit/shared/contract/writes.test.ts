import type { AnyContractProcedure } from '@orpc/contract';
import { expect, it } from 'vitest';
import { ZodMiniObject } from 'zod/mini';
import { contract } from '../../../../shared/contract/contract.ts';
import { isFenced, isWrite, withFences } from '../../../../shared/contract/writes.ts';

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

it('exactly the fenced procedures take fences', () => {
  const procedures = Object.entries<Record<string, AnyContractProcedure>>(contract).flatMap(([area, each]) =>
    Object.entries(each).map(([name, procedure]) => ({
      path: [area, name],
      schema: procedure['~orpc'].inputSchema as unknown,
    })),
  );
  const taking = procedures.filter(({ schema }) => schema instanceof ZodMiniObject && 'fences' in schema.shape);
  expect(taking.map(({ path }) => path)).toEqual(procedures.map(({ path }) => path).filter(isFenced));
});

it('a write carries the enclosing fences, unless its caller has chosen others or none', () => {
  const sent = [{}, { fences: ['own'] }, { fences: [] }].map((input) => withFences(['plans', 'add'], input, ['outer']));
  expect(sent).toEqual([{ fences: ['outer'] }, { fences: ['own'] }, {}]);
});
