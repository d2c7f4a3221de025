import { expect, it } from 'vitest';
import type { JobManifest } from '../../../../../../shared/domain/task.ts';
import { viewsLevel } from '../../../../../../src-main/core/levels/feature-levels.ts';
import { isOutdatedJob } from '../../../../../../src-main/services/jobs/run/admit/outdated-jobs.ts';

const isRefused = (argv: string[], fields: Partial<JobManifest>, supports = viewsLevel - 1) =>
  isOutdatedJob({ argv }, fields as JobManifest, { version: '', supports });

it.each<Partial<JobManifest>>([
  { partialFolders: ['.'] },
  { unsentFolders: ['data'] },
  { lacksGit: true },
  { rootNamedIn: { script: 'a.sh', line: 1 } },
])('a job with %j is refused until its submitter is updated, unless it reads only named files', (fields) => {
  expect(isRefused(['pandoc', 'a.md'], fields)).toBe(true);
  expect(isRefused(['pandoc', 'a.md'], fields, viewsLevel)).toBe(false);
  expect(isRefused(['gzip', 'a.md'], fields)).toBe(false);
});

it('a job of release 0.9 runs if its user has answered, or if it gets all files', () => {
  expect(isRefused(['pandoc', 'a.md'], { partialFolders: ['.'], mayRunUnwatched: true })).toBe(false);
  expect(isRefused(['pandoc', 'a.md'], {})).toBe(false);
});
