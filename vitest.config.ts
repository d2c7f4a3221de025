import { svelte } from '@sveltejs/vite-plugin-svelte';
import { realpathSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

// The usual temporary folder of macOS is behind a link, and leaves little of a socket path's 104 bytes.
if (process.platform === 'darwin') process.env['TMPDIR'] = realpathSync('/tmp');

// A node that a test starts, in whatever way, must not register itself with the service manager.
process.env['SKEIN_AUTOSTART'] = 'manual';

// Tasks run without a view, unless a test starts its nodes with one. `SKEIN_VIEW=on npm test -- NAME` gives one to all nodes.
process.env['SKEIN_VIEW'] ??= 'off';

/** The timeouts only end a test that hangs. Speed is measured by the benchmarks. */
const limits = {
  expect: { requireAssertions: true, poll: { timeout: 15_000 } },
  testTimeout: 60_000,
  hookTimeout: 60_000,
  teardownTimeout: 10_000,
};
const slow = { ...limits, testTimeout: 180_000, hookTimeout: 180_000 };

/** A file's name carries its tags, as in `ledger.heavy.test.ts` or `recipes.media.ci.test.ts`. */
const tagged = (tag: string): string[] => [`test/**/*.${tag}.{,ci.}test.ts`];

/** Unit tests that take more than about five seconds. `npm test` leaves them out. */
const heavy = ['test/{simulator,folder-model}/**/*.test.ts', ...tagged('heavy')];

/** These encode or render. They run one at a time, because they would starve the timers of other tests' swarms. */
const media = tagged('media');

/** The integration tests that run jobs from a user's shell. */
const jobs = ['test/integration/{differential,docs,environments,large-work}/**/*.test.ts'];

/** These replace the global timers or a module. In a shared process they would also affect what an earlier file has left running. */
const fakeTimers = tagged('timers');

/** The test with real nodes that `npm test` runs. */
const smoke = tagged('smoke');

// By default vitest leaves one core idle, which is half of a small machine.
const maxWorkers = Math.min(availableParallelism(), 8);
// Without isolation, small files do not spend most of their time loading the same modules again.
const unit = { ...limits, maxWorkers, isolate: false };
// Real sockets, disks and processes, which mostly wait.
const integration = { ...limits, testTimeout: 120_000, maxWorkers: 3, sequence: { groupOrder: 1 } };
// Nodes and windows wait for each other most of the time.
const endToEnd = { ...slow, maxWorkers: 2, sequence: { groupOrder: 2 } };

export default defineConfig({
  test: {
    projects: [
      {
        test: {
          name: 'node',
          ...unit,
          include: ['test/{unit,properties,acceptance,checkers}/**/*.test.ts'],
          exclude: [...heavy, ...fakeTimers, ...media],
        },
      },
      { test: { name: 'fake-timers', ...unit, isolate: true, include: fakeTimers } },
      { test: { name: 'heavy', ...unit, ...slow, include: heavy } },
      {
        test: {
          name: 'integration',
          ...integration,
          include: ['test/integration/**/*.test.ts'],
          exclude: [...jobs, ...media],
        },
      },
      // Without isolation, the files of one process can share its swarms (`sharedHousehold`).
      { test: { name: 'jobs', ...integration, isolate: false, include: jobs, exclude: media } },
      { test: { name: 'media', ...slow, include: media, maxWorkers: 1, sequence: { groupOrder: 4 } } },
      {
        plugins: [svelte({ configFile: 'src-renderer/svelte.config.js' })],
        test: { name: 'renderer', ...limits, maxWorkers, include: ['test/renderer/**/*.test.ts'] },
      },
      { test: { name: 'smoke', ...endToEnd, include: smoke } },
      {
        test: {
          name: 'e2e',
          ...endToEnd,
          include: ['test/e2e/{cluster,electron,windowed-real}/**/*.test.ts'],
          exclude: [...smoke, ...media],
        },
      },
      {
        // The packaged app on real Electron: `npm run test:desktop`.
        test: {
          name: 'desktop',
          include: ['test/desktop/*.test.ts'],
          ...slow,
          expect: { ...slow.expect, poll: { timeout: 60_000, interval: 200 } },
          maxWorkers: 1,
        },
      },
      {
        // A Linux node and a Windows node under Wine: only `npm run test:windows` has what these need.
        test: { name: 'mixed-swarm', include: ['test/windows/swarm/*.test.ts'], ...slow, maxWorkers: 1 },
      },
      {
        // Real packages from the internet: `npm run test:programs`.
        test: { name: 'programs', include: ['test/programs/*.test.ts'], ...slow, testTimeout: 600_000, maxWorkers: 1 },
      },
      {
        // Rendering and checking pages keeps all processors busy.
        test: {
          name: 'pages',
          include: ['test/e2e/windowed-fake/**/*.test.ts'],
          ...slow,
          maxConcurrency: 2,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
