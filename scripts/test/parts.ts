/** The parts of `npm run test:full`. Each should take at most 30 minutes on two slow cores: split one that grows past that. */
import { provideExamplePrograms } from '../tools/example-tools.ts';
import { buildForTests } from './test-build.ts';
import { sumTestCounts, type TestCounts } from './test-counts.ts';
import { browserEnvironment, projects, runScript, runVitest, suiteMsMax } from './test-suites.ts';

export interface Part {
  /** The vitest projects that it runs. `test-parts.test.ts` requires every test file to be in one part. */
  readonly projects?: readonly string[];
  /** The next parts start without waiting for it. It must have no timeouts of its own, and leave them the processors. */
  readonly inBackground?: boolean;
  readonly run: () => Promise<TestCounts>;
}

/** Runs vitest projects: all their files, or only these. */
export const vitestPart = (names: readonly string[], files: readonly string[] = []): Part => ({
  projects: names,
  async run() {
    provideExamplePrograms();
    return runVitest(names, { timeoutMs: suiteMsMax, args: files, environment: await browserEnvironment() });
  },
});

/** Runs scripts one after the other. Each command is a path and its arguments. */
export const scriptPart = (...commands: readonly string[]): Part => ({
  async run() {
    await buildForTests();
    const results: TestCounts[] = [];
    for (const command of commands) results.push(await runScript(...command.split(' ')));
    return sumTestCounts(results);
  },
});

export const tools = scriptPart('scripts/test/test-tools.ts');

/** Short runs of the tests that inject faults into real nodes. */
export const faultRuns = [
  'scripts/chaos/test-crash.ts --kills 4 --seed 4',
  'scripts/guard/test-guard.ts --rounds 4 --seed 4',
  'scripts/chaos/test-chaos.ts --minutes 0.33 --seed 5',
];

/** It takes a third of the time under Wine, so it is a part of its own. */
const windowsClone = 'test/windows/swarm/clone.test.ts';

export const parts = {
  check: scriptPart('scripts/check/check.ts'),
  unit: { ...scriptPart('scripts/test/test.ts'), projects: [...projects.unit, ...projects.smoke] },
  demo: scriptPart('scripts/demo/demo.ts --once'),
  heavy: vitestPart(projects.heavy),
  integration: vitestPart(['integration']),
  jobs: vitestPart(['jobs']),
  media: vitestPart(projects.media),
  window: vitestPart(projects.endToEnd),
  desktop: { ...scriptPart('scripts/desktop/test-desktop.ts'), projects: ['desktop'] },
  protocols: scriptPart(
    'scripts/models/models.ts --minutes 30',
    'test/simulator/simulate.ts --found',
    // `npm test` runs the first five.
    'test/simulator/simulate.ts --from 6 --seeds 45',
  ),
  mutants: scriptPart('test/simulator/simulate.ts --mutants'),
  faults: scriptPart(
    ...faultRuns,
    'scripts/bench/bench.ts coordination --no-rivals --rows write-1,lock-1,read-1,failover-kill --failovers 1 --rounds 1 --slice-ms 300',
    'scripts/bench/bench.ts household --quick',
  ),
  install: scriptPart('scripts/install/test-install.ts'),
  update: scriptPart('scripts/install/test-update.ts'),
  deb: scriptPart('scripts/install/test-deb.ts'),
  arm64: scriptPart('scripts/install/test-arm64.ts'),
  windows: { ...scriptPart(`scripts/test/test-windows.ts --exclude=${windowsClone}`), projects: ['mixed-swarm'] },
  'windows-clone': scriptPart(`scripts/test/test-windows.ts ${windowsClone}`),
  programs: { ...scriptPart('scripts/test/test-programs.ts'), projects: ['programs'] },
} satisfies Record<string, Part>;
