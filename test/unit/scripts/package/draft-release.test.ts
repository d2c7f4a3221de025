import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { draftRelease } from '../../../../scripts/package/draft-release.ts';
import { platformOf } from '../../../../scripts/package/package-headless.ts';
import { nodePackages } from '../../../../scripts/package/platform-packages.ts';

interface Job {
  readonly needs?: readonly string[];
  readonly if?: string;
  readonly strategy?: { 'fail-fast': boolean; matrix: { include: readonly { platform: string }[] } };
}

const workflow = readFileSync(new URL('../../../../.github/workflows/release.yml', import.meta.url), 'utf8');
const { draft, ...builds } = (parse(workflow) as { jobs: Record<string, Job> }).jobs;
const platformsOf = (job: Job) => job.strategy?.matrix.include.map(({ platform }) => platform) ?? [];
const allJobs = Object.entries(builds).flatMap(([name, job]) => platformsOf(job).map((each) => `${name}-${each}`));

function releaseAfter(passed: readonly string[], releases: readonly object[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'skein-release-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const job of passed) {
    mkdirSync(join(folder, job));
    for (const file of [`${job}.zip`, `${job}.zip.blockmap`, 'SHA256SUMS']) writeFileSync(join(folder, job, file), '');
  }
  const changes: string[][] = [];
  const gh = (args: readonly string[]): string => {
    if (args[1] !== 'list') changes.push(args.slice(1).map((arg) => basename(arg)));
    return JSON.stringify(releases);
  };
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  return { run: () => draftRelease('v1.0.0', folder, gh), changes, read };
}

it('each platform is built on its own, and the draft is made although one fails', async () => {
  for (const job of Object.values(builds)) {
    expect(platformsOf(job).sort()).toEqual((await nodePackages()).map(platformOf).sort());
    expect([job.needs, job.strategy?.['fail-fast']]).toEqual([undefined, false]);
  }
  expect(draft).toMatchObject({ needs: Object.keys(builds), if: expect.stringContaining('!cancelled()') });
});

it.each(allJobs)('without %s, the draft has all others and says what is missing', (failed) => {
  const passed = allJobs.filter((job) => job !== failed);
  const { run, changes, read } = releaseAfter(passed);
  const missing = run();
  expect(missing).toEqual([expect.stringMatching(`${failed.replace('-', ' .* for ')} is missing`)]);
  expect(read('notes.md')).toContain(`${missing[0]}**\n\n## `);
  const files = passed.map((job) => `${job}.zip`).sort();
  expect(changes.map((args) => args.slice(0, 3))).toEqual([['create', 'v1.0.0', '--draft']]);
  expect(changes[0]?.slice(7).sort()).toEqual(['SHA256SUMS', ...files]);
  expect(
    read('SHA256SUMS')
      .match(/(?<=^e3b0c442\w{56} {2}).*/gm)
      ?.sort(),
  ).toEqual(files);
});

it('a job that passes when it is run again completes the same draft', () => {
  const { run, changes, read } = releaseAfter(allJobs, [{ tagName: 'v1.0.0', isDraft: true }]);
  expect(run()).toEqual([]);
  expect(changes.map(([verb]) => verb)).toEqual(['upload', 'edit']);
  expect(read('notes.md')).toMatch(/^## /);
});

it.each([
  ['already published', allJobs, [{ tagName: 'v1.0.0', isDraft: false }]],
  ['nothing to release', [], []],
])('nothing is changed, with the reason “%s”', (reason, passed, releases) => {
  const { run, changes } = releaseAfter(passed, releases);
  expect(run).toThrow(reason);
  expect(changes).toEqual([]);
});
