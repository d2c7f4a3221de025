import { expect, it, vi } from 'vitest';
import type { CliContext } from '../../../../../src-main/hosts/cli/cli-context.ts';
import { selectMachines } from '../../../../../src-main/hosts/cli/arguments/select-machines.ts';

it('asks machines that have published no tags, and names those that do not tell', async () => {
  const peers = [
    { name: 'new', facts: { tags: ['lab'] } },
    { name: 'old' },
    { name: 'private' },
    { name: 'away', state: 'offline' },
  ].map((peer) => ({ id: peer.name, state: 'online', ...peer }));
  const call = vi.fn(async ({ machine }: { machine: string }) => {
    if (machine !== 'old') throw new Error('refused');
    return { output: { tags: ['lab'] } };
  });
  const client = { peers: { list: async () => ({ view: { peers } }) }, management: { call } };
  const note = vi.fn();
  const context = { node: async () => ({ client }), note } as unknown as CliContext;

  await selectMachines(context, ['all']);
  expect(call).not.toHaveBeenCalled();
  const { machines } = await selectMachines(context, ['tag:lab']);
  expect(machines.map(({ name }) => name)).toEqual(['new', 'old']);
  expect(note.mock.calls).toEqual([[expect.stringMatching(/unknown: private, away$/)]]);
});
