import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runNodeTool } from '../../../../scripts/tools/run-tool.ts';
import { readVitestReport } from '../../../../scripts/test/test-counts.ts';
import { ciFilter, ciProjects } from '../../../../scripts/test/test-suites.ts';
import { parts, type Part } from '../../../../scripts/test/parts.ts';

const root = join(import.meta.dirname, '../../../..');

const testFiles = globSync('{test,scripts,shared,src-*,examples}/**/*.{test,spec}.{ts,mts,js,mjs}', { cwd: root })
  .map((file) => file.replaceAll('\\', '/'))
  .sort();

/** The files that vitest runs with these arguments. */
async function listed(...args: readonly string[]): Promise<string[]> {
  const { output } = await runNodeTool('vitest', ['list', ...args, '--filesOnly']);
  return output.match(/test\/\S+\.test\.ts/g)?.sort() ?? [];
}

const asFlags = (projects: readonly string[]): string[] => projects.map((name) => `--project=${name}`);

it('every test file belongs to exactly one part of the full suite', async () => {
  const projects = Object.values<Part>(parts).flatMap((part) => part.projects ?? []);
  expect(projects).toEqual([...new Set(projects)]);
  // The part `windows` also starts vitest under Wine, with a configuration of its own.
  const underWine = await listed('test/windows', '--config=test/windows/vitest.config.ts');
  expect([...(await listed(...asFlags(projects))), ...underWine].sort()).toEqual(testFiles);
});

it('CI runs every file that is tagged for it', async () => {
  const tagged = testFiles.filter((file) => file.includes('.ci.'));
  expect(await listed(ciFilter, ...asFlags([...ciProjects, 'desktop']))).toEqual(tagged);
});

it('every file that needs an encoder or renderer is among those that run one at a time', async () => {
  const needsOne = (text: string) =>
    /import .*\bisUsable\b/.test(text) && /'(ffmpeg|blender|convert|tesseract)'/.test(text);
  const serial = await listed(...asFlags(['media', 'programs']));
  const encoding = testFiles.filter((file) => needsOne(readFileSync(join(root, file), 'utf8')));
  expect(encoding).not.toEqual([]);
  expect(encoding.filter((file) => !serial.includes(file))).toEqual([]);
});

it('an unexpected skip is a failure in CI, and only there', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-report-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  onTestFinished(() => void vi.unstubAllEnvs());
  const testResults = ['electron-download', 'environments'].map((name) => ({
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
