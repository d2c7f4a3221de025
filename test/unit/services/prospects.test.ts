import { expect, it } from 'vitest';
import { nodeId } from '../../../shared/domain/ids.ts';
import { programNeeds } from '../../../shared/domain/needs.ts';
import { missingProgram, whoHas } from '../../../src-main/services/jobs/run/needed-programs.ts';
import { prospectAmong } from '../../../src-main/services/jobs/views/prospects.ts';
import { plainJob } from './fakes.ts';

const machine = (name: string, isHere: boolean, lacks: readonly string[] | null) => ({ name, isHere, lacks });

it('tells what can never run from what waits for a machine that is away, and names the one that comes closest', () => {
  const ada = machine('ada', true, ['has no graphics card', 'has 8 of 32 GiB memory']);
  const ben = machine('ben', true, ['has no graphics card']);
  expect(prospectAmong([ada, ben])).toEqual({
    words: 'no machine has what it needs; ben comes closest, but has no graphics card',
    isHopeless: true,
  });
  expect(prospectAmong([ada, machine('cleo', false, [])])).toEqual({
    words: 'cleo has what it needs, and is away',
    isHopeless: false,
  });
  expect(prospectAmong([ada, machine('new', false, null)])).toMatchObject({ isHopeless: false });
  expect(prospectAmong([ada, machine('cleo', true, [])])).toBeNull();
  expect(prospectAmong([])).toMatchObject({ isHopeless: true });
});

it('a machine has the programs of a job only in the versions that it needs', async () => {
  const needs = ['gpu', 'ffmpeg>=6', 'sox'];
  const programs = { hasProgram: async () => true, versionOf: async () => '5.1.2' };
  expect(await missingProgram({ ...plainJob, needs }, programs)).toBe('ffmpeg 5.1.2 is here, and the job needs >=6');
  expect(await missingProgram({ ...plainJob, needs: ['ffmpeg>=5'] }, programs)).toBeNull();

  const [ada, ben, cleo, silent] = ['ada', 'ben', 'cleo', 'silent'].map(nodeId);
  const nodes = [ada, ben, cleo, silent].filter((node) => node !== undefined);
  const answers = await whoHas(
    {
      ask: async () => new Map(nodes.filter((node) => node !== silent).map((node) => [node, node !== ben])),
      askVersions: async () =>
        new Map(nodes.map((node) => [node, { has: true, version: node === ada ? '6.1' : node === cleo ? null : '7' }])),
    },
    programNeeds(needs),
    nodes,
  );
  expect([...answers]).toEqual([
    ['ada', true],
    ['ben', false],
    ['cleo', false],
  ]);
});
