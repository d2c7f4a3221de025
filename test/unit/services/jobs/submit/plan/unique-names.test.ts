import { posix } from 'node:path';
import { expect, it } from 'vitest';
import { withUniqueNames } from '../../../../../../src-main/services/jobs/submit/plan/unique-names.ts';

it.each([
  [
    ['a.jpg', 'b.jpg', 'trip/a.png'],
    ['a', 'b', 'trip/a'],
  ],
  [
    ['a.jpg', 'a.png', 'b.jpg'],
    ['a-jpg', 'a-png', 'b'],
  ],
  [
    ['IMG.JPG', 'img.png', 'img'],
    ['IMG-JPG', 'img-png', 'img'],
  ],
])('{unique} of %j is %j', (paths, expected) => {
  const items = paths.map((path) => ({
    file: { path },
    named: { unique: posix.join(posix.dirname(path), posix.parse(path).name) },
  }));
  expect(withUniqueNames(items).map(({ named }) => named.unique)).toEqual(expected);
});
