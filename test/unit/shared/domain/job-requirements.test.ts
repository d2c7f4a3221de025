import { expect, it } from 'vitest';
import type { MachineAttributes } from '../../../../shared/domain/machine-attributes.ts';
import {
  satisfiesVersion,
  describeUnmetRequirements,
  parseRequirement,
  parseRequirementList,
  executableRequirements,
} from '../../../../shared/domain/job-requirements.ts';
import { english } from '../../../../shared/language/message.ts';

const gibibyte = 1_024 ** 3;
const machine: MachineAttributes = {
  os: 'linux',
  arch: 'x64',
  processor: 'AMD Ryzen 5',
  cores: 6,
  memoryBytes: 7.6 * gibibyte,
  diskBytes: 40 * gibibyte,
  graphics: ['NVIDIA GeForce RTX 3060'],
  tags: ['studio'],
};
const lacks = (typed: string): readonly string[] => {
  const needs = parseRequirementList(typed);
  return needs.ok ? english(describeUnmetRequirements(needs.value, machine)) : [english(needs.failure.message)];
};

it('lists the job requirements that a machine does not meet', () => {
  expect(
    lacks('gpu, ram >= 8G, cores>=6, disk>=20G, OS=linux, arch=amd64, tag:Studio, gpu=RTX3060, ffmpeg>=6'),
  ).toEqual([]);
  expect(lacks('gpu=amd, ram>=16G, cores>=8, disk>=50G, os=macos, arch=arm64, tag:fast')).toEqual([
    'has no amd graphics card',
    'has 7.6 of 16 GiB memory',
    'has 6 of 8 cores',
    'has about 40 of 50 GiB free disk',
    'runs Linux',
    'has the architecture x64',
    'has no tag fast',
  ]);
});

it('a requirement with alternatives is met by any one of them', () => {
  expect(lacks('gpu=amd|tag:Studio, cores>=8|ram>=4G')).toEqual([]);
  expect(lacks('gpu=amd|cores>=8')).toEqual(['has no amd graphics card and has 6 of 8 cores']);
  expect(lacks('gpu|ffmpeg')).toEqual(['“ffmpeg” is a program, which has no alternatives.']);
});

it('rejects an invalid requirement with a hint about the syntax', () => {
  for (const typed of [
    'ram>8',
    'ram=8G',
    'os=beos',
    'cores>=many',
    'ffmpeg>=new',
    'rm -rf;',
    '>=3',
    'tag:',
    'gpu>=2',
    'gpu|',
  ]) {
    const needs = parseRequirementList(typed);
    expect([typed, needs.ok]).toEqual([typed, false]);
    if (!needs.ok) expect(english(needs.failure.hint)).toMatch(/For example|A tag is/);
  }
});

it('compares only as many version components as the requirement has', () => {
  expect(executableRequirements(['gpu', 'python3<3.12'])).toEqual([
    { type: 'program', program: 'python3', wanted: { sign: '<', version: '3.12' } },
  ]);
  const fits = (version: string, text: string): boolean => {
    const need = parseRequirement(`tool${text}`);
    return (
      need.ok &&
      need.value.type === 'program' &&
      need.value.wanted !== null &&
      satisfiesVersion(version, need.value.wanted)
    );
  };
  for (const [version, text] of [
    ['6.1.1', '>=6'],
    ['6.1', '=6'],
    ['10.0', '>=9.5'],
    ['3.9.2', '<3.12'],
    ['7', '>6'],
  ] as const)
    expect([version, text, fits(version, text)]).toEqual([version, text, true]);
  for (const [version, text] of [
    ['5.9', '>=6'],
    ['6.1', '>6'],
    ['3.12', '<3.12'],
    ['6.10', '=6.1'],
  ] as const)
    expect([version, text, fits(version, text)]).toEqual([version, text, false]);
});
