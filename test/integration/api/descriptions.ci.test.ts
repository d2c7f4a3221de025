/** Reading the contract's comments blocks the thread for seconds, so this shares its file with no server. */
import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { apiDescriptionsFile, renderApiDescriptions } from '../../../scripts/reference/api-descriptions.ts';

it('the descriptions of the operations are the comments in the contract', { timeout: 60_000 }, async () => {
  expect(await readFile(apiDescriptionsFile, 'utf8'), 'run: npm run reference').toBe(renderApiDescriptions());
});
