import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');
/** A shell takes typographic quotes and dashes for part of an argument. Quotes around a whole command are prose. */
const typographyInCommand = /\bskein(?: [\w./{}$=-]+)+ [“„‘‚«»–—]\S.*/g;

test.each(['skein topic pub builds “all green”', 'skein mail send {name} orders „zwei Kaffee“', 'skein run –on desk'])(
  'the check finds %s',
  (example) => expect(example.match(typographyInCommand)).toEqual([example]),
);

test('no command in the window, or in a catalog of either language, has characters that break when pasted', () => {
  const files = globSync(['src-renderer/**/*.{svelte,ts}', 'shared/language/**/*.ts'], { cwd: root });
  expect(files).toContain(join('shared/language/german/topics.ts'));
  expect(files.flatMap((file) => readFileSync(join(root, file), 'utf8').match(typographyInCommand) ?? [])).toEqual([]);
});
