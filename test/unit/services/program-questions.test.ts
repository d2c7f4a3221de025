import { expect, it } from 'vitest';
import { nodeId } from '../../../shared/domain/ids.ts';
import { ProgramQuestions } from '../../../src-main/services/jobs/program-questions.ts';
import { StreamSwitch } from './paired-streams.ts';

const names = ['ada', 'ben', 'cleo', 'away', 'older', 'unwilling', 'silent'] as const;

it('knows of each machine that answers in time whether it has a program, and of the others nothing', async () => {
  const network = new StreamSwitch();
  const nodes = names.map(nodeId);
  const [ada] = names
    .filter((name) => name !== 'older' && name !== 'silent')
    .map(
      (name) =>
        new ProgramQuestions({
          self: nodeId(name),
          streams: network.of(nodeId(name)),
          hasProgram: async (program) => program === 'ffmpeg' && name === 'cleo',
          versionOf: async () => '6.1',
          connected: () => nodes.filter((node) => node !== 'away'),
          accepts: (submitter) => submitter === 'ada' && name !== 'unwilling',
          mayStart: (program) => program === 'ffmpeg',
        }),
    );
  // One that hangs must not hold up the answer.
  network.of(nodeId('silent')).handle('program', () => new Promise(() => undefined));
  const answers = await ada?.ask('ffmpeg', nodes);
  expect([...(answers ?? [])].sort()).toEqual([
    ['ada', false],
    ['ben', false],
    ['cleo', true],
  ]);
  expect(await ada?.askVersion('ffmpeg', nodeId('cleo'))).toEqual({ has: true, version: '6.1' });
  expect(await ada?.askVersion('ffmpeg', nodeId('ben'))).toEqual({ has: false, version: null });
  // It would have to start it.
  expect(await ada?.askVersion('python3', nodeId('cleo'))).toEqual({ has: null, version: null });
  expect(await ada?.askVersion('ffmpeg', nodeId('unwilling'))).toEqual({ has: null, version: null });
});
