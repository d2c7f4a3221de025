import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { missedPathsMax } from '../../../../../../src-main/formats/job-requests.ts';
import { missedPathsIn, readComplaints } from '../../../../../../src-main/services/jobs/run/evidence/missed-paths.ts';

const folder = await mkdtemp(join(tmpdir(), 'missed-paths-'));
await writeFile(join(folder, 'out.pdf'), '');
afterAll(() => rm(folder, { recursive: true }));

async function missedIn(stderr: string): Promise<readonly string[]> {
  await writeFile(join(folder, 'stderr'), stderr);
  return missedPathsIn(await readComplaints(join(folder, 'stderr')), {
    folder,
    roots: ['/home/ada/my papers', String.raw`C:\papers`],
    inputs: ['Copy of a.jpg', 'old/b.log'],
  });
}

describe('the paths that a command has missed', () => {
  it.each([
    ['[WARNING] Could not fetch resource img/a.png: replacing image with description', 'img/a.png'],
    ['[WARNING] Could not fetch resource ../images/a.png', '../images/a.png'],
    ['[WARNING] Could not fetch resource my%20pl%C3%A4ne.png', 'my pläne.png'],
    ["ERROR: Failed to load image at 'file:///home/ada/my%20papers/img/a.png': URLError", 'img/a.png'],
    ['WARNING: image to embed not found or not readable: /home/ada/my papers/plot (1).png', 'plot (1).png'],
    [String.raw`cannot open C:\papers\css\print.css.`, 'css/print.css'],
    ['\u001B[33mcat: ./a.tar.gz\u001B[0m: Datei oder Verzeichnis nicht gefunden', 'a.tar.gz'],
  ])('are found in “%s”', async (line, path) => {
    expect(await missedIn(line)).toContain(path);
  });

  it.each([
    'SetuptoolsDeprecationWarning: setup.py install is deprecated. See README.md',
    '    title           : holiday.mov',
    'wrote missing.txt and failed-tests.log',
    'Could not find codec parameters for stream 0, 29.97 fps',
    'could not read the tags of Copy of a.jpg',
    'b.log: cannot keep the owner',
    'cannot embed a font in out.pdf',
    'cannot open /etc/fonts.conf',
    'could not fetch https://example.org/a.png',
    'config: not found',
  ])('do not include the names in “%s”', async (line) => {
    // What remains has words of the sentence in it.
    expect((await missedIn(line)).filter((path) => !/^(?:\S+ )*(?:open|fetch) /.test(path))).toEqual([]);
  });

  it('are found at both ends of long output, and are limited in number', async () => {
    const meter = 'frame=1 fps=25\r'.repeat(100_000);
    expect(await missedIn(`missing: a.png\n${meter}missing: b.png`)).toEqual(['a.png', 'b.png']);
    const many = Array.from({ length: 2_000 }, (_, index) => `could not fetch the resource ${index}.png`);
    expect(await missedIn(many.join('\n'))).toHaveLength(missedPathsMax);
  });
});
