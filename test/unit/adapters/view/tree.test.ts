import { expect, it } from 'vitest';
import { MemoryBudget, viewBytesMax } from '../../../../src-main/adapters/view/server/memory-budget.ts';
import { Tree } from '../../../../src-main/adapters/view/server/tree.ts';

const stat = { mode: 0o777, bytes: 0, device: 0n, inode: 0n, links: 1, modifiedNs: 0n, changedNs: 0n, version: '1' };

it.each([
  ['/C/Users/anna/Fotos', 8, 19],
  ['Bücher', 0, 7],
])('gives a link to %s, of %i bytes on the submitter, the size of its target', (target, bytes, shown) => {
  const folders = { backing: { localPathOf: (path: string) => path }, scratch: 'scratch' };
  const tree = new Tree(folders, { ...stat, type: 'folder' }, null, new MemoryBudget(viewBytesMax));
  const origin = { folder: tree.root, name: 'link', path: 'link', version: '1', isSentAhead: false };
  expect(tree.addGiven({ ...stat, type: 'link', target, bytes }, origin).stat.bytes).toBe(shown);
});
