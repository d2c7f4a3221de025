import { expect, it } from 'vitest';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { installationAt } from '../../../shared/domain/installation.ts';
import { swarmConcern } from '../../../src-renderer/views/parts/swarm-health.ts';
import { updateFor, updateSteps, versionOf } from '../../../src-renderer/views/peers/versions.ts';
import { describeFileFailure, jobTitle } from '../../../shared/contract/job-title.ts';

it('sleeping machines are an alarm only where something waits for them', () => {
  const asleep = { state: 'no-quorum', routine: true, locks: { held: 0, waiting: 0 } } as Overview;
  expect(swarmConcern(asleep, 'overview')).toBe('away');
  expect(swarmConcern(asleep, 'locks')).toBe('blocked');
  expect(swarmConcern({ ...asleep, locks: { held: 1, waiting: 1 } }, 'overview')).toBe('blocked');
  expect(swarmConcern({ ...asleep, routine: false }, 'overview')).toBe('blocked');
  expect(swarmConcern({ ...asleep, state: 'degraded' }, 'overview')).toBe('none');
  expect(swarmConcern({ ...asleep, state: 'degraded', routine: undefined }, 'overview')).toBe('warning');
});

it('releases are told apart, and all but the newest are outdated', () => {
  const all = [...[3, 32, 34].map((supports) => ({ version: '0.1.0', supports })), { version: '0.10.0', supports: 36 }];
  expect(all.map(versionOf)).toEqual(['0.1', '0.2', '0.3', '0.10.0']);
  expect(all.map((peer) => updateFor(peer, all))).toEqual(['0.10.0', '0.10.0', '0.10.0', null]);
  expect(updateFor({ version: '', supports: null }, all)).toBeNull();
});

it.each([
  ['/usr/lib/skein/lib/out/node', 'sudo apt install ./skein_0.5.0_amd64.deb'],
  ['/usr/lib/node_modules/skein/out/node', 'npm install --global'],
  ['/opt/skein-0.4.0-linux-x64/lib/out/node', 'tar -xf skein-0.5.0-linux-x64.tar.gz'],
  ['C:\\Programs\\Skein\\resources\\skein\\lib\\out\\node', 'Desktop app'],
  ['/home/you/skein/src-main/hosts/node', 'git pull'],
])('a node in %s is updated with: %s', (folder, step) => {
  const steps = updateSteps({ os: 'linux', arch: 'x64' }, installationAt(folder), '0.5.0');
  expect(steps.map(({ text, command = text }) => command)).toEqual([expect.stringContaining(step)]);
});

it('a job is titled by its recipe and files, and only a damaged file is called unreadable', () => {
  const source = { recipe: 'Shrink photos', folder: '', firstFile: 'a.jpg', fileCount: 3 };
  expect(jobTitle({ name: 'pictures', source })).toBe('Shrink photos · a.jpg and 2 more');
  expect(jobTitle({ name: 'mine', source: { ...source, recipe: undefined } })).toBe('mine');
  expect(describeFileFailure('a.mov', true)).toBe('a.mov could not be read.');
  expect(describeFileFailure('a.mov')).toBe('a.mov could not be processed.');
});
