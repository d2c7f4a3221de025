import { expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { ProgramQueries } from '../../../../src-main/services/programs/program-queries.ts';
import { createProgramRegistry } from '../../../../src-main/compose/programs.ts';
import { StreamSwitch } from '../paired-streams.ts';

const names = ['ada', 'ben', 'cleo', 'away', 'older', 'unwilling', 'silent'] as const;

it('reports whether each machine that responds in time has an executable, and omits the others', async () => {
  const network = new StreamSwitch();
  const nodes = names.map(nodeId);
  const [ada] = names
    .filter((name) => name !== 'older' && name !== 'silent')
    .map(
      (name) =>
        new ProgramQueries({
          self: nodeId(name),
          rpc: network.rpcOf(nodeId(name)),
          programs: createProgramRegistry(),
          inventory: {
            missing: async () => (name === 'cleo' ? [] : ['ffmpeg']),
            hasProgram: async (program) => program === 'ffmpeg' && name === 'cleo',
            versionOf: async () => '6.1',
          },
          connected: () => nodes.filter((node) => node !== 'away'),
          accepts: (submitter) => submitter === 'ada' && name !== 'unwilling',
          mayStart: (program) => program === 'ffmpeg',
          isBlocked: async () => false,
          isSandboxed: () => name !== 'ben',
        }),
    );
  // A machine that hangs must not delay the result.
  network.of(nodeId('silent')).handle('program', () => new Promise(() => undefined));
  const answers = await ada?.ask('ffmpeg', nodes);
  expect([...(answers ?? [])].sort()).toEqual([
    ['ada', false],
    ['ben', false],
    ['cleo', true],
  ]);
  const asked = ['cleo', 'ben', 'unwilling'].map(nodeId);
  expect([...((await ada?.askVersions('ffmpeg', asked)) ?? [])]).toEqual([
    ['cleo', { has: true, version: '6.1' }],
    ['ben', { has: false, version: null }],
  ]);
  expect([...((await ada?.askSandboxed([...asked, nodeId('ada'), nodeId('older')])) ?? [])]).toEqual([
    ['cleo', true],
    ['ben', false],
    ['ada', false],
  ]);
  // Finding the version would mean running an executable that is not allowed.
  expect((await ada?.askVersions('python3', asked))?.size).toBe(0);
  expect([...((await ada?.askMissing([{ program: 'ffmpeg', features: [] }], asked)) ?? [])]).toEqual([
    ['cleo', []],
    ['ben', ['ffmpeg']],
  ]);
});
