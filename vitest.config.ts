import { svelte } from '@sveltejs/vite-plugin-svelte';
import { realpathSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

// The usual temporary folder of macOS is behind a link, and leaves little of a socket path's 104 bytes.
if (process.platform === 'darwin') process.env['TMPDIR'] = realpathSync('/tmp');

/** The timeouts only end a test that hangs. Speed is measured by the benchmarks. */
const limits = {
  expect: { requireAssertions: true, poll: { timeout: 15_000 } },
  testTimeout: 60_000,
  hookTimeout: 60_000,
  teardownTimeout: 10_000,
};
const slow = { ...limits, testTimeout: 180_000, hookTimeout: 180_000 };

/** Unit tests that take more than about five seconds. `npm test` leaves them out. */
const heavy = [
  'test/{simulator,folder-model}/**/*.test.ts',
  'test/properties/{cut-records,membership,state-machine,work-folder-reuse}.test.ts',
  'test/unit/adapters/**/{crash-states,departures,optimised-noise,outside-files,pieces}.test.ts',
  'test/unit/cli/{autostart-service,daemon}.test.ts',
  'test/unit/scripts/package-desktop.test.ts',
  'test/unit/core/tasks/long-jobs.test.ts',
  'test/unit/services/**/{blob-exchange,changed-outputs,job-log-storage,manifest-parts}.test.ts',
  'test/unit/services/**/{folder-changes,glob-matcher,input-copies,ledger,retention}.test.ts',
  'test/unit/services/**/{replicator,sending,shell-quoting,skip-up-to-date,staging,task-executor,undo-changes}.test.ts',
];

/** These encode or render. They run one at a time, because they would starve the timers of other tests' swarms. */
const media = [
  'test/unit/services/{overlapping,planned}-pieces.test.ts',
  'test/integration/searchable-pdf.test.ts',
  'test/integration/differential/{blender,blender-reading,checked-recipes,damage-and-losses}.test.ts',
  'test/integration/differential/{differential,growing-library,video-library}.test.ts',
  'test/integration/docs/{doc-commands,recipes}.test.ts',
  'test/integration/large-work/{broken-machine,early-pieces,split}.test.ts',
  'test/e2e/windowed-real/{blender-drop,first-job,other-members,week}.test.ts',
];

/** The integration tests that run jobs from a user's shell. */
const jobs = ['test/integration/{differential,docs,environments,large-work}/**/*.test.ts'];

/** These replace the global timers. In a shared process they would also drive whatever an earlier file has left running. */
const fakeTimers = [
  'test/unit/adapters/**/{dial-schedule,lease-watchdog,liveness,mdns,membership-sync,pausable-timeout}.test.ts',
  // It replaces `spawn`, and would find the guard that an earlier file has started.
  'test/unit/cli/command-guard.test.ts',
  'test/unit/client/silent-node.test.ts',
  'test/unit/services/blob-protocol.test.ts',
];

/** The test with real nodes that `npm test` runs. */
const smoke = ['test/e2e/cluster/three-nodes.test.ts'];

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
      { test: { name: 'jobs', ...integration, include: jobs, exclude: media } },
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
