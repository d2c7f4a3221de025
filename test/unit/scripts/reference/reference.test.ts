import { globSync, readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadProgram } from '../../../../scripts/reference/commands.ts';
import { variableGroups } from '../../../../scripts/reference/environment.ts';
import { documentedFiles } from '../../../../scripts/reference/files.ts';
import { handWrittenNames, referenceFolder, renderReference } from '../../../../scripts/reference/pages.ts';
import { pythonReadsFile, renderPythonReads } from '../../../../scripts/reference/python-reads.ts';
import { submissionSchema } from '../../../../shared/contract/submission.ts';
import { homeFiles } from '../../../../src-main/hosts/home-folder.ts';
import { swarmHome } from '../../../../src-main/services/swarm/swarm-home.ts';

const root = join(referenceFolder, '..', '..');

/** The distinct matches of a pattern in the product's source. */
function findInSource(pattern: RegExp): readonly string[] {
  const files = globSync('{shared,src-main,src-renderer}/**/*.{ts,svelte}', { cwd: root });
  const matches = files.flatMap((file) => readFileSync(join(root, file), 'utf8').match(pattern) ?? []);
  return [...new Set(matches)].sort();
}

it('docs/reference is up to date', { timeout: 60_000 }, async () => {
  const pages = await renderReference();
  const advice = 'is out of date: run `npm run reference`';
  expect(
    (await readdir(referenceFolder)).sort(),
    'docs/reference must have exactly the pages in scripts/reference/pages.ts',
  ).toEqual([...pages.keys(), ...handWrittenNames].sort());
  for (const [name, text] of pages) {
    const checkedIn = await readFile(join(referenceFolder, name), 'utf8');
    expect(checkedIn.replaceAll('\r\n', '\n'), `docs/reference/${name} ${advice}`).toBe(text);
  }
});

it('documents exactly the SKEIN_ variables that the source mentions', () => {
  const names = variableGroups.flatMap(({ variables }) => Object.keys(variables));
  const documented = [...new Set(names.filter((name) => name.startsWith('SKEIN_')))].sort();
  expect(documented, 'update scripts/reference/environment.ts').toEqual(findInSource(/SKEIN_[A-Z][A-Z0-9_]*/g));
});

it('documents every file and folder that the source names in a home', () => {
  const folders = Object.values(swarmHome('.')).filter((path) => typeof path === 'string' && path !== '.');
  const undocumented = [...Object.values(homeFiles), ...folders].filter((name) => !documentedFiles.includes(name));
  expect(undocumented, 'update src-main/formats/records.ts').toEqual([]);
});

it('the Python executor accepts exactly the fields of a submission', () => {
  const [, listed = ''] = /^FIELDS = """([^"]*)/m.exec(readFileSync(join(root, 'python/skein/_job.py'), 'utf8')) ?? [];
  expect(listed.match(/\w+/g), 'update FIELDS in python/skein/_job.py, and run `npm run reference`').toEqual(
    Object.keys(submissionSchema.shape).sort(),
  );
});

it('Python knows which procedures of the contract write', () => {
  expect(readFileSync(pythonReadsFile, 'utf8').replaceAll('\r\n', '\n'), 'run `npm run reference`').toBe(
    renderPythonReads(),
  );
});

it('every flag of submit is under a heading of its help', async () => {
  const submit = (await loadProgram()).commands.find((command) => command.name() === 'submit');
  const ungrouped = submit?.options.filter(({ hidden, helpGroupHeading }) => !hidden && helpGroupHeading === undefined);
  expect(
    ungrouped?.map(({ long }) => long),
    'add them to src-main/hosts/cli/help/help-groups.ts',
  ).toEqual([]);
});
