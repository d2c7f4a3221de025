import { describe, expect, it } from 'vitest';
import { selectCopies } from '../../../../../src-main/services/files/view/select-copies.ts';
import { privateKey, submitterDisk, type Tree } from './submitter-disk.ts';

async function copiesOf(tree: Tree, typed: string[]) {
  const disk = await submitterDisk(tree);
  const { consent } = await disk.submit({ typed });
  const options = { consent, bytesMax: 1_000, userFiles: disk.store.userFiles, isSent: () => false };
  const { copies, uncopied } = await selectCopies(typed.map(disk.local), options);
  const namesOf = (some: typeof copies): string[] => some.map(({ found }) => disk.nameOf(found.local)).sort();
  return {
    contents: namesOf(copies.filter(({ hasContent }) => hasContent)),
    entries: namesOf(copies),
    uncopied: uncopied.map(disk.nameOf).sort(),
  };
}

describe.skipIf(process.platform === 'win32')('the copies of typed paths', () => {
  it('have a typed file without its neighbours, and the link that leads to it', async () => {
    const tree = { 'Films/a.mkv': 'a', 'Films/b.mkv': 'b', films: { link: 'Films' } };
    const { contents, entries, uncopied } = await copiesOf(tree, ['films/a.mkv']);
    expect([contents, uncopied]).toEqual([['Films/a.mkv'], []]);
    expect(entries).toContain('films');
    expect(entries).not.toContain('Films/b.mkv');
  });

  it('have a folder without its secrets, keys, excluded files and the targets of its links', async () => {
    const tree = {
      'tax/old/a.txt': 'a',
      'tax/.env': 'TOKEN=1',
      'tax/id_rsa': privateKey,
      'tax/deploy': privateKey,
      'tax/.skeinignore': 'draft.txt',
      'tax/draft.txt': 'draft',
      'tax/letter': { link: '../letter.txt' },
      'letter.txt': 'private',
    };
    const { contents, entries, uncopied } = await copiesOf(tree, ['tax']);
    expect(contents).toEqual(['tax/.skeinignore', 'tax/old/a.txt']);
    expect(uncopied).toEqual(['tax/.env', 'tax/deploy']);
    for (const hidden of ['tax/id_rsa', 'tax/draft.txt', 'letter.txt']) expect(entries).not.toContain(hidden);
  });

  it('name a typed secret, a wide folder and one that is too large instead of copying them', async () => {
    const tree = { 'prod.env': 'TOKEN=1', 'Downloads/a': 'a', 'large/a': 'a', 'large/b': 'b'.repeat(1_000) };
    const { contents, uncopied } = await copiesOf(tree, ['prod.env', 'Downloads', 'large']);
    expect([contents, uncopied]).toEqual([[], ['Downloads', 'large', 'prod.env']]);
  });
});
