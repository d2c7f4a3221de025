import { expect, it } from 'vitest';
import { coveringPatterns } from '../../../../shared/domain/covering-patterns.ts';

const numbered = (count: number, pathOf: (number: number) => string) =>
  Array.from({ length: count }, (_, at) => pathOf(at));

it.each([
  [
    ['a.o', 'b.o'],
    ['a.o', 'b.o'],
  ],
  [numbered(9, (at) => `${at}.o`), ['*.o']],
  [
    [...numbered(9, (at) => `src/${at}/x.o`), 'app', '.hidden/y.o'],
    ['src/**/*.o', 'app', '.hidden/y.o'],
  ],
  [numbered(9, (at) => `lib [old]/${at}/dist`), ['lib [[]old]/**/dist']],
  [numbered(30, (at) => `bin/tool${at}`), ['bin/']],
])('covers %j', (paths, patterns) => expect(coveringPatterns(paths)).toEqual(patterns));
