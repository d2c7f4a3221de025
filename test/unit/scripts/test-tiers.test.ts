import { globSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runNodeTool } from '../../../scripts/tools/run-tool.ts';
import { readVitestReport } from '../../../scripts/test/test-counts.ts';
import { projects } from '../../../scripts/test/test-suites.ts';

const root = join(import.meta.dirname, '../../..');

it('every test file is in exactly one tier, except those that need Windows or the internet', async () => {
  const chosen = Object.values(projects).flatMap((names) => names.map((name) => `--project=${name}`));
  const { output } = await runNodeTool('vitest', ['list', '--filesOnly', ...chosen]);
  const files = globSync('test/**/*.test.ts', { cwd: root }).map((file) => file.replaceAll('\\', '/'));
  expect(output.match(/test\/\S+\.test\.ts/g)?.sort()).toEqual(
    files.filter((file) => !/^test\/(windows|programs)\//.test(file)).sort(),
  );
});

it('an unexpected skip is a failure in CI, and only there', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-report-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  onTestFinished(() => void vi.unstubAllEnvs());
  const testResults = ['electron', 'environments'].map((name) => ({
    name: join(root, 'test', `${name}.test.ts`),
    status: 'passed',
    assertionResults: [{ status: 'skipped', fullName: 'works' }],
  }));
  const report = join(folder, 'report.json');
  const totals = { numPassedTests: 0, numFailedTests: 0, numPendingTests: 2, numTodoTests: 0 };
  await writeFile(report, JSON.stringify({ ...totals, testResults }));

  vi.stubEnv('SKEIN_TEST_STRICT', '');
  expect(await readVitestReport(report)).toMatchObject({ failed: 0, skipped: 2 });
  vi.stubEnv('SKEIN_TEST_STRICT', '1');
  expect(await readVitestReport(report)).toMatchObject({
    failed: 1,
    skipped: 1,
    failures: [expect.stringContaining('environments.test.ts: works: was skipped')],
  });
});
