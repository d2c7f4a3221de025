import { expect, test } from 'vitest';
import type { SavedJob } from '../../../shared/contract/job-files.ts';
import type { Timeline } from '../../../shared/contract/job-views.ts';
import { nodeId, wallTime } from '../../../shared/domain/ids.ts';
import { describeJobFile } from '../../../src-main/services/job-files/read-job.ts';
import { installHint } from '../../../src-renderer/views/recipes/install-hints.ts';
import { cardSettings, matchRecipes } from '../../../src-renderer/views/recipes/recipes.ts';
import { estimateAloneMs } from '../../../src-renderer/views/tasks/time-saved.ts';
import { testPrograms } from '../../programs-registry.ts';

const saved = (name: string, endings: readonly string[], isOwn = false): SavedJob => ({
  name,
  about: '',
  fields: [],
  text: '',
  takesFiles: name !== 'everywhere',
  endings: [...endings],
  ...(isOwn ? { by: { id: nodeId('ada'), name: 'ada' }, at: wallTime(1) } : { by: null, at: null }),
});
const jobs = [
  saved('everywhere', []),
  saved('pictures', ['jpg']),
  saved('scans', ['png']),
  saved('sort', ['txt']),
  saved('thumbs', ['jpg', 'png'], true),
  saved('videos', ['mp4']),
  saved('compress', []),
];
const offered = (...names: readonly string[]): readonly string[] =>
  matchRecipes(jobs, names).map(({ job, files }) => `${job.name} ${files.length}`);

test('recipes are offered for the files that they can use: own ones first, those for any file last', () => {
  expect(offered('a.JPG', 'trip/b.png', 'clip.MOV', 'Makefile')).toEqual([
    'thumbs 2',
    'pictures 2',
    'videos 1',
    'scans 1',
    'compress 4',
  ]);
  expect(offered('list.csv')).toEqual(['compress 1']);
  expect(offered()).toEqual([]);
});

test('a card has at most three settings, the required ones first, and no file pattern', () => {
  const text = `fields: { files: '*.a', a: 1, b: { default: x, choices: [x, y] }, c: 3, d: { about: Required } }
command: tool {file}
each-file: '{files}'`;
  expect(cardSettings({ ...saved('own', []), ...describeJobFile(text) })).toMatchObject([
    { name: 'd' },
    { name: 'a' },
    { name: 'b', choices: [{ value: 'x' }, { value: 'y' }] },
  ]);
});

test('the install command suits the system of the machine that lacks the program', () => {
  expect(
    ['linux', 'darwin', 'win32'].map((os) => installHint(testPrograms.describe(), 'ffmpeg>=6', os).command),
  ).toEqual(['sudo apt install ffmpeg', 'brew install ffmpeg', 'winget install Gyan.FFmpeg']);
  expect(installHint(testPrograms.describe(), 'my-tool', 'linux')).toEqual({ name: 'my-tool', command: null });
});

test('the time alone is estimated at the pace of this machine, and only if others helped', () => {
  const timeline = (machine: number[], endedAt: number[]): Timeline => {
    const zeros = machine.map(() => 0);
    return {
      machines: ['own', 'other'].map((id) => ({ id, name: id })),
      attempts: {
        machine,
        endedAt,
        task: zeros,
        number: zeros,
        assignedAt: zeros,
        startedAt: zeros,
        state: zeros.map(() => 'succeeded'),
      },
    };
  };
  expect(estimateAloneMs(timeline([0, 1, 1, 1], [30, 10, 10, 10]), 'own', 2)).toBe(60);
  expect(estimateAloneMs(timeline([1], [10]), 'own', 8)).toBe(10);
  expect(estimateAloneMs(timeline([0, 0], [10, 10]), 'own', 1)).toBeNull();
  const raced = timeline([0, 1], [10, 30]);
  expect(
    estimateAloneMs({ ...raced, attempts: { ...raced.attempts, state: ['succeeded', 'cancelled'] } }, 'own', 1),
  ).toBe(10);
  // Tasks too short to report a start spent their time in a queue.
  const queued = timeline([1], [900]);
  expect(estimateAloneMs({ ...queued, attempts: { ...queued.attempts, startedAt: [null] } }, 'own', 1)).toBe(0);
});
