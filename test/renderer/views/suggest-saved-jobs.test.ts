import { expect, test } from 'vitest';
import type { SavedJob } from '../../../shared/contract/job-files.ts';
import { nodeId, wallTime } from '../../../shared/domain/ids.ts';
import { suggestSavedJobs } from '../../../src-renderer/views/tasks/suggest-saved-jobs.ts';

const saved = (name: string, endings: readonly string[], isOwn = false): SavedJob => ({
  ...{ name, about: '', fields: [], text: '', endings: [...endings] },
  ...(isOwn ? { by: { id: nodeId('ada'), name: 'ada' }, at: wallTime(1) } : { by: null, at: null }),
});
const jobs = [
  saved('everywhere', []),
  saved('pictures', ['jpg']),
  saved('scans', ['png']),
  saved('sort', ['txt']),
  saved('thumbs', ['jpg', 'png'], true),
  saved('videos', ['mov']),
];
const offered = (...names: readonly string[]): readonly string[] =>
  suggestSavedJobs(jobs, names).map(({ name }) => name);

test('saved jobs are suggested for files with their extensions or of the same media type', () => {
  expect(offered('a.JPG', 'trip/b.jpg')).toEqual(['thumbs', 'pictures', 'scans']);
  expect(offered('a.jpg', 'b.png')).toEqual(['thumbs', 'pictures', 'scans']);
  expect(offered('clip.mp4')).toEqual(['videos']);
  expect(offered('list.txt')).toEqual(['sort']);
});

test('nothing is suggested if one of the files does not match, or the file type is unknown', () => {
  expect([offered('a.jpg', 'list.txt'), offered('a.jpg', 'Makefile'), offered('list.csv'), offered()]).toEqual([
    [],
    [],
    [],
    [],
  ]);
});
