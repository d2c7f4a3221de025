import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { variableGroups } from '../../../scripts/reference/environment.ts';
import { documentedFiles, swarmFiles } from '../../../scripts/reference/files.ts';
import { referenceFolder, renderReference } from '../../../scripts/reference/pages.ts';
import { homeFiles } from '../../../src-main/hosts/home-folder.ts';
import { archiveMembership, swarmHome } from '../../../src-main/services/swarm/swarm-home.ts';

/** The distinct matches of a pattern in the product's source. */
function findInSource(pattern: string): readonly string[] {
  const args = ['grep', '--untracked', '-Ihoe', pattern, '--', 'shared', 'src-main', 'src-renderer'];
  const output = execFileSync('git', args, { cwd: join(referenceFolder, '..', '..'), encoding: 'utf8' });
  return [...new Set(output.trim().split('\n'))].sort();
}

it('docs/reference is up to date', { timeout: 60_000 }, async () => {
  const pages = await renderReference();
  const advice = 'is out of date: run `npm run reference`';
  expect((await readdir(referenceFolder)).sort(), `docs/reference ${advice}`).toEqual([...pages.keys()].sort());
  for (const [name, text] of pages) {
    const checkedIn = await readFile(join(referenceFolder, name), 'utf8');
    expect(checkedIn.replaceAll('\r\n', '\n'), `docs/reference/${name} ${advice}`).toBe(text);
  }
});

it('documents exactly the SKEIN_ variables that the source mentions', () => {
  const names = variableGroups.flatMap(({ variables }) => Object.keys(variables));
  const documented = [...new Set(names.filter((name) => name.startsWith('SKEIN_')))].sort();
  expect(documented, 'update scripts/reference/environment.ts').toEqual(findInSource('SKEIN_[A-Z][A-Z0-9_]*'));
});

it('documents the files of a home that the source declares, and none that it does not mention', () => {
  const folders = Object.values(swarmHome('.')).filter((path) => path !== '.');
  const declared = [...Object.values(homeFiles), ...folders];
  const joined = findInSource("join([a-z.]*home[a-z.]*, '[a-z][a-z-]*\\.[a-z]*')").map(
    (call) => call.split("'")[1] ?? '',
  );
  const literals = findInSource("'[a-z][a-z.-]*'");
  const undocumented = [...declared, ...joined].filter((name) => !documentedFiles.includes(name));
  // The lock's code derives the name of its .holder file.
  const unused = documentedFiles.filter((name) => !literals.includes(`'${name.replace(/\.holder$/, '')}'`));
  expect({ undocumented, unused }, 'update scripts/reference/files.ts').toEqual({ undocumented: [], unused: [] });
});

it('lists as swarm files exactly those that are archived when a machine leaves', async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-reference-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  for (const name of documentedFiles) if (name !== 'left') await writeFile(join(home, name), '');
  await archiveMembership(swarmHome(home), 1);
  const documented = Object.keys(swarmFiles).map((name) => basename(name));
  expect((await readdir(join(home, 'left', '1'))).sort()).toEqual(documented.sort());
});
