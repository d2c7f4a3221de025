import { expect, it } from 'vitest';
import { nameHashesSchema } from '../../../../../src-main/formats/view-requests.ts';
import { hashNames, NameHashes } from '../../../../../src-main/services/files/view/name-hashes.ts';
import fc from '../../../../seeded-check.ts';
import { submitterDisk } from './submitter-disk.ts';

const tree = {
  'project/films/a.mp4': '',
  'project/films/a.srt': '',
  'project/other/b': '',
  'project/c.log': '',
  'project/id_rsa': '',
  'project/.skeinignore': '*.log',
  '.cache/d': '',
  '.gitconfig': '',
  'Music/e.wav': '',
};
const typed = ['project/films/a.mp4', 'Music/e.wav', 'Exports/out.mp4'];

it('a worker can tell which names do not exist beside and above the named files, and no others', async () => {
  const disk = await submitterDisk(tree);
  const { consent } = await disk.submit({ typed });
  const names = new NameHashes(nameHashesSchema.parse(await hashNames(consent)));
  const lacks = (name: string): boolean => names.lacks(disk.path(name));
  const absent = ['project/films/a.ass', 'project/.ffmpeg/x', 'Music/e.cue', '.editorconfig', 'Exports/out.mp4'];
  const hidden = ['project/c.log', 'project/id_rsa', '.cache/d'];
  const unknown = ['project/films/a.srt', 'project/other/none', '.gitconfig', 'project'];
  expect([...absent, ...hidden, ...unknown].filter(lacks)).toEqual([...absent, ...hidden]);
});

it('the hashes never deny a name that the source has, whatever their limit', async () => {
  const disk = await submitterDisk(tree);
  const job = await disk.submit({ typed });
  const { exists } = disk.taskOn(job.attempt());
  const candidates = Object.keys(tree).flatMap((name) => [name, `${name}/..`]);
  const existing = (await Promise.all(candidates.map(async (name) => ((await exists(name)) ? name : [])))).flat();
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 0, max: 40 }), async (countMax) => {
      const document = await hashNames(job.consent, countMax);
      expect(Buffer.from(document.hashes, 'base64').length).toBeLessThanOrEqual(6 * countMax);
      expect(existing.filter((name) => new NameHashes(document).lacks(disk.path(name)))).toEqual([]);
    }),
    { numRuns: 20 },
  );
});

it('two jobs over the same files share no hash', async () => {
  const { consent } = await (await submitterDisk(tree)).submit({ typed });
  const hashesOf = async () => new Set((await hashNames(consent, 30)).hashes.match(/.{8}/g));
  const first = await hashesOf();
  expect([first.size > 10, first.isDisjointFrom(await hashesOf())]).toEqual([true, true]);
});
