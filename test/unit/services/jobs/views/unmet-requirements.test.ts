import { expect, it } from 'vitest';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import { executableRequirements } from '../../../../../shared/domain/job-requirements.ts';
import { english } from '../../../../../shared/language/message.ts';
import {
  findMissingExecutable,
  probeRequiredExecutables,
} from '../../../../../src-main/services/jobs/run/prepare/required-executables.ts';
import { unmetRequirementsAmong } from '../../../../../src-main/services/jobs/views/unmet-requirements.ts';
import { plainJob } from '../../fakes.ts';

const machine = (name: string, isOnline: boolean, lacks: readonly string[] | null) => ({ name, isOnline, lacks });

it('distinguishes a job that can never run from one that waits for an offline machine, and names the closest match', () => {
  const ada = machine('ada', true, ['has no graphics card', 'has 8 of 32 GiB memory']);
  const ben = machine('ben', true, ['has no graphics card']);
  expect(english(unmetRequirementsAmong([ada, ben]))).toEqual({
    reason: 'no machine meets its requirements; ben comes closest, but has no graphics card',
    isHopeless: true,
  });
  expect(english(unmetRequirementsAmong([ada, machine('cleo', false, [])]))).toEqual({
    reason: 'cleo meets its requirements but is offline',
    isHopeless: false,
  });
  expect(unmetRequirementsAmong([ada, machine('new', false, null)])).toMatchObject({ isHopeless: false });
  expect(unmetRequirementsAmong([ada, machine('cleo', true, [])])).toBeNull();
  expect(unmetRequirementsAmong([])).toMatchObject({ isHopeless: true });
});

it('a machine has the executables of a job only if their versions match the requirements', async () => {
  const needs = ['gpu', 'ffmpeg>=6', 'sox'];
  const programs = { hasProgram: async () => true, versionOf: async () => '5.1.2' };
  expect(english(await findMissingExecutable({ ...plainJob, needs }, programs))).toBe(
    'ffmpeg 5.1.2 is installed, but the job needs >=6',
  );
  expect(await findMissingExecutable({ ...plainJob, needs: ['ffmpeg>=5'] }, programs)).toBeNull();

  const [ada, ben, cleo, silent] = ['ada', 'ben', 'cleo', 'silent'].map(nodeId);
  const nodes = [ada, ben, cleo, silent].filter((node) => node !== undefined);
  const answers = await probeRequiredExecutables(
    {
      ask: async () => new Map(nodes.filter((node) => node !== silent).map((node) => [node, node !== ben])),
      askVersions: async () =>
        new Map(nodes.map((node) => [node, { has: true, version: node === ada ? '6.1' : node === cleo ? null : '7' }])),
    },
    executableRequirements(needs),
    nodes,
  );
  expect([...answers]).toEqual([
    ['ada', true],
    ['ben', false],
    ['cleo', false],
  ]);
});
