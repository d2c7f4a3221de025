import { expect, it } from 'vitest';
import { nodeId } from '../../../shared/domain/ids.ts';
import { ExecutableProbe } from '../../../src-main/services/jobs/views/executable-probe.ts';
import { StreamSwitch } from './paired-streams.ts';

const names = ['ada', 'ben', 'cleo', 'away', 'older', 'unwilling', 'silent'] as const;

it('reports whether each machine that responds in time has an executable, and omits the others', async () => {
  const network = new StreamSwitch();
  const nodes = names.map(nodeId);
  const [ada] = names
    .filter((name) => name !== 'older' && name !== 'silent')
    .map(
      (name) =>
        new ExecutableProbe({
          self: nodeId(name),
          rpc: network.rpcOf(nodeId(name)),
          hasProgram: async (program) => program === 'ffmpeg' && name === 'cleo',
          versionOf: async () => '6.1',
          connected: () => nodes.filter((node) => node !== 'away'),
          accepts: (submitter) => submitter === 'ada' && name !== 'unwilling',
          mayStart: (program) => program === 'ffmpeg',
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
  expect(await ada?.askVersion('ffmpeg', nodeId('cleo'))).toEqual({ has: true, version: '6.1' });
  expect(await ada?.askVersion('ffmpeg', nodeId('ben'))).toEqual({ has: false, version: null });
  // Finding the version would mean running an executable that is not allowed.
  expect(await ada?.askVersion('python3', nodeId('cleo'))).toEqual({ has: null, version: null });
  expect(await ada?.askVersion('ffmpeg', nodeId('unwilling'))).toEqual({ has: null, version: null });
});
