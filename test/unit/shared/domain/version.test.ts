import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { version } from '../../../../shared/domain/version.ts';

it('the displayed version matches package.json', async () => {
  const text = await readFile(join(import.meta.dirname, '../../../../package.json'), 'utf8');
  expect(JSON.parse(text)).toMatchObject({ version });
});
