import { expect, it } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { submissionSchema, type Submission } from '../../../shared/contract/submission.ts';
import { otherPlaces, readRecipe } from '../../../src-renderer/views/recipes/recipes.ts';

const job = { name: 'Pack', about: '', fields: [], text: '', by: null, at: null };

function readWith(fields: Partial<Submission>, files: readonly string[]) {
  const each = { type: 'files', globs: ['*.txt'] };
  const submission = submissionSchema.parse({ argv: ['gzip'], cwd: '/feb', each, ...fields });
  const read = async () => ({ name: '', steps: [{ name: '', submission, after: [] }] });
  return readRecipe({ jobFiles: { read } } as unknown as SkeinClient, job, { folder: '/feb', values: {}, files });
}

it('a recipe that runs in a subfolder takes the chosen files, not those of the same names there', async () => {
  const recipe = await readWith({ cwd: '/feb/sub' }, ['o.txt']);
  expect(recipe.steps[0]?.submission.each).toEqual({ type: 'files', globs: ['/feb/o.txt'] });
  expect(otherPlaces(recipe, '/feb')).toEqual([{ use: 'runs', path: '/feb/sub' }]);
});

it('a recipe shows the files and the results that are outside the folder', async () => {
  const recipe = await readWith({ inputs: ['a', '../b', '/february/c'], outputFolder: '/out' }, []);
  expect(otherPlaces(recipe, '/feb/').map(({ path }) => path)).toEqual(['../b', '/february/c', '/out']);
});

it.each([
  ['/feb', '/feb/texts'],
  ['C:\\feb', 'C:\\feb\\texts'],
])('a recipe in %s does not warn of results in %s', async (cwd, outputFolder) => {
  expect(otherPlaces(await readWith({ cwd, outputFolder }, []), cwd)).toEqual([]);
});
