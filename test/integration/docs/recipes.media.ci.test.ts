import { readdir, rm } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isUsable, type ProgramName } from '../../../scripts/tools/example-tools.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { root, UserShell, writeFiles } from './user-shell.ts';

/** A simulated user working in an initially empty folder. */
interface User {
  readonly folder: string;
  /** Runs a bash script in the folder, and returns its output without the trailing newline. */
  readonly sh: (script: string) => Promise<string>;
  /** Runs the recipe to completion, and returns the new files. */
  readonly submit: (args?: string) => Promise<readonly string[]>;
}

interface RecipeTest {
  readonly needs: readonly ProgramName[];
  readonly run: (user: User) => Promise<void>;
}

/** Runs `command` once per file, with the file's path in `$f`, and returns the output by file name. */
async function runForEachFile(
  { sh }: User,
  files: readonly string[],
  command: string,
): Promise<Record<string, string>> {
  const lines = await sh(`for f in ${files.map((file) => `'./${file}'`).join(' ')}; do echo $(${command}); done`);
  return Object.fromEntries(lines.split('\n').map((line, at) => [files[at] ?? '', line]));
}

/** An EXIF segment whose orientation tag rotates the picture 90° clockwise. */
const exifRotation = String.raw`\xff\xe1\0\x22Exif\0\0MM\0\x2a\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0`;

const recipes: Readonly<Record<string, RecipeTest>> = {
  pictures: {
    needs: ['convert'],
    async run(user) {
      await user.sh(`mkdir 'summer trip'
        convert -size 400x200 xc:red a.jpg
        convert -size 200x400 xc:none a.png
        convert -size 60x40 xc:red tiny.jpeg
        for name in 'summer trip/a.JPG' '-dash.jpg' 'my%20dog [1].jpg'; do cp a.jpg "./$name"; done
        { head -c 2 a.jpg; printf '${exifRotation}'; tail -c +3 a.jpg; } > turned.jpg`);
      const size = 'identify -format %wx%h - < "$f"';
      const sizes = {
        'a-jpg-small.webp': '100x50',
        'a-png-small.webp': '50x100',
        'tiny-small.webp': '60x40',
        'summer trip/a-small.webp': '100x50',
        '-dash-small.webp': '100x50',
        'my%20dog [1]-small.webp': '100x50',
        'turned-small.webp': '50x100',
      };
      expect(await runForEachFile(user, await user.submit('size=100'), size)).toEqual(sizes);

      const jpegs = Object.keys(sizes).map((name) => name.replace('.webp', '.jpg'));
      expect(await user.submit('size=100 format=jpg')).toEqual(jpegs.toSorted());
      expect(await user.sh("convert a-png-small.jpg -format '%[fx:round(mean)]' info:")).toBe('1');
      expect(await user.submit('size=100')).toEqual([]);
    },
  },

  videos: {
    needs: ['ffmpeg'],
    async run(user) {
      await user.sh(`mkdir 'summer trip'
        film() { ffmpeg -v error -f lavfi -i "testsrc=size=$1:duration=0.2" "\${@:2}"; }
        film 320x180 -f lavfi -i sine=duration=0.2 a.mov
        film 180x320 a.mp4
        film 101x75 -c:v ffv1 './-odd 10:30.mkv'
        film 321x181 -c:v png 'summer trip/a.MOV'
        ffmpeg -v error -display_rotation 90 -i a.mov -c copy turned.mov ||
          ffmpeg -v error -i a.mov -c copy -metadata:s:v rotate=90 turned.mov`);
      const streams = 'ffprobe -v error -show_entries stream=codec_name,width,height,pix_fmt -of csv=p=0 "$f"';
      const results = await user.submit('height=144');
      expect(await runForEachFile(user, results, streams)).toEqual({
        'a-mov-144p.mp4': 'h264,256,144,yuv420p aac',
        'a-mp4-144p.mp4': 'h264,144,256,yuv420p',
        '-odd 10:30-144p.mp4': 'h264,100,74,yuv420p',
        'summer trip/a-144p.mp4': expect.stringMatching(/^h264,25[46],144,yuv420p$/),
        'turned-144p.mp4': 'h264,144,256,yuv420p aac',
      });
      expect(await user.submit('height=72')).toEqual(results.map((name) => name.replace('144', '72')));
    },
  },

  'text-of-scans': {
    needs: ['convert', 'tesseract'],
    async run({ sh, submit }) {
      await sh(`mkdir 'part 2'
        page() { convert -pointsize 32 "label:$1" -bordercolor white -border 20 "\${@:2}"; }
        page 'Cover page' ./-cover.png
        page 'First page' 'page 1.png'
        page 'Second page' 'page 2.JPG'
        page 'Tenth page' 'page 10.jpeg'
        line='the quick brown fox jumps over the lazy dog'
        page "Turned page\\n$line\\n$line\\n$line" -rotate 90 'part 2/page 1.png'`);
      expect(await submit()).toEqual([
        'all.txt',
        'texts/-cover.txt',
        'texts/page 1.txt',
        'texts/page 10.txt',
        'texts/page 2.txt',
        'texts/part 2/page 1.txt',
      ]);
      expect((await sh('cat all.txt')).match(/\w+(?= page)/g)).toEqual(['Cover', 'First', 'Second', 'Tenth', 'Turned']);
    },
  },

  audio: {
    needs: ['ffmpeg'],
    async run(user) {
      await user.sh("ffmpeg -v error -f lavfi -i testsrc=d=0.2 -f lavfi -i sine=d=0.2 './-a 10:30.MOV'");
      const streams = 'ffprobe -v error -show_entries stream=codec_name -of csv=p=0 "$f"';
      for (const [format, codec] of Object.entries({ mp3: 'mp3', m4a: 'aac', flac: 'flac' }))
        expect(await runForEachFile(user, await user.submit(`format=${format}`), streams)).toEqual({
          [`-a 10:30.${format}`]: codec,
        });
    },
  },

  'searchable-scans': {
    needs: ['convert', 'ocrmypdf', 'pdftotext'],
    async run({ sh, submit }) {
      await sh(`convert -density 300 -units PixelsPerInch -pointsize 14 'label:Electricity bill' -alpha off -depth 8 page.png
        ocrmypdf -q --tesseract-timeout 0 --output-type pdf page.png 'my bill.PDF'`);
      expect(await sh("pdftotext 'my bill.PDF' -")).toBe('');
      expect(await submit()).toEqual(['my bill-searchable.pdf']);
      expect(await sh("pdftotext 'my bill-searchable.pdf' -")).toContain('Electricity bill');
    },
  },

  transcribe: {
    needs: ['ffmpeg'],
    // Whisper downloads its model, so a script stands in for it. It names its result as Whisper's ResultWriter does.
    async run({ folder, sh, submit }) {
      await sh(`mkdir bin talks; ffmpeg -v error -f lavfi -i sine=d=0.2 a.MP3 'talks/b 1.2.m4a'
        echo '#!/bin/sh
        name=$(basename "$1"); echo "$2 $3" > "$7/\${name%.*}.$5"' > bin/whisper; chmod +x bin/whisper`);
      expect(await submit(`format=srt --env PATH="/.${folder}/bin:$PATH"`)).toEqual(['a.srt', 'talks/b 1.2.srt']);
    },
  },

  blender: {
    needs: ['blender'],
    async run({ sh, submit }) {
      await sh(`mkdir film; blender -b --python-expr "import bpy; s = bpy.context.scene; s.render.engine = 'CYCLES'
s.cycles.samples = 1; s.cycles.use_denoising = False; s.render.resolution_percentage = 2; s.frame_start = 3; s.frame_end = 5
bpy.ops.wm.save_as_mainfile(filepath='$PWD/film/my cube.blend')"`);
      expect(await submit()).toEqual([3, 4, 5].map((frame) => `film/my cube-frames/000${frame}.png`));
      await sh("test -f 'film/my cube.blend'");
    },
  },

  compress: {
    needs: [],
    async run({ sh, submit }) {
      await sh("mkdir logs; seq 1000 > 'logs/-a 10:30.log'; echo text > README");
      expect(await submit()).toEqual(['README.tar.gz', 'logs/-a 10:30.log.tar.gz']);
      expect(await sh('tar -xzO < logs/*.gz | wc -l')).toBe('1000');
    },
  },

  sort: {
    needs: [],
    async run({ folder, sh, submit }) {
      await writeFiles(folder, { 'a.txt': 'pear\nZebra\n', 'B b.TXT': 'fig\napple', '-c.txt': 'Öl\nfig\n' });
      const sorted = 'Zebra\napple\nfig\nfig\npear\nÖl';
      await submit('sorted=all.txt');
      expect(await sh('cat all.txt')).toBe(sorted);
      expect(await submit('sorted=all.txt')).toEqual([]);
      expect(await sh('cat all.txt')).toBe(sorted);
    },
  },

  everywhere: {
    needs: [],
    async run({ folder, sh, submit }) {
      await writeFiles(folder, { 'say hello.sh': 'echo "hello from $SKEIN_PEER"\n' });
      await submit("'script=say hello.sh'");
      expect(new Set((await sh('skein logs last')).match(/hello from \S+/g)).size).toBe(2);
    },
  },

  'test-shards': {
    needs: [],
    async run({ folder, sh, submit }) {
      const test = (name: string): string => `test('${name}', () => console.log('ran ${name}'));\n`;
      await writeFiles(folder, {
        'package.json': '{ "type": "module" }',
        'vitest.config.js': 'export default { test: { globals: true } };',
        // A wrapper script that runs the real Vitest, so that its many files need not be transferred.
        'node_modules/.bin/vitest': `#!/bin/sh\nexec node '${join(root, 'node_modules/vitest/vitest.mjs')}' "$@"\n`,
        ...Object.fromEntries(['a', 'b', 'c'].map((name) => [`${name}.test.js`, test(name)])),
      });
      expect(await submit('shards=2')).toEqual([]);
      expect((await sh('skein logs last')).match(/ran \w/g)?.toSorted()).toEqual(['ran a', 'ran b', 'ran c']);
    },
  },
};

const filesIn = async (folder: string): Promise<readonly string[]> =>
  (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .toSorted();

it('every shipped recipe has a test', async () => {
  const shipped = (await readdir(join(root, 'examples', 'jobs')))
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => basename(file, '.yaml'));
  expect(Object.keys(recipes).toSorted()).toEqual(shipped.toSorted());
});

describe.skipIf(process.platform === 'win32')('the shipped recipe', () => {
  let shell: UserShell;
  let swarm: LocalSwarm;

  beforeAll(async () => {
    shell = await UserShell.create();
    const build = (name: string, home: string) =>
      new NodeProcess({ name, home, flags: ['--slots', '2'], environment: shell.environment });
    swarm = await LocalSwarm.found({ name: 'home', machines: ['desk', 'laptop'], build });
  }, 120_000);

  afterAll(async () => {
    shell.stopAll();
    await swarm.dispose();
    await rm(shell.home, { recursive: true, force: true });
  });

  async function userOf(recipe: string): Promise<User> {
    const folder = await shell.folderWith();
    const sh = async (script: string) => (await shell.run(script, folder, join(swarm.folder, 'desk'))).trimEnd();
    const submit = async (args = '') => {
      const before = await filesIn(folder);
      await sh(`skein submit --saved ${recipe} ${args} --wait || { skein logs last; false; }`);
      return (await filesIn(folder)).filter((file) => !before.includes(file));
    };
    return { folder, sh, submit };
  }

  it.for(Object.entries(recipes))(
    '%s gives the right results',
    { timeout: 120_000 },
    async ([name, test], { skip }) => {
      skip(!test.needs.every(isUsable), `needs ${test.needs.join(', ')}`);
      await test.run(await userOf(name));
    },
  );

  it('runs on a machine whose owner allows only the recipes', async ({ skip }) => {
    skip(!isUsable('convert'), 'needs convert');
    const { sh, submit } = await userOf('pictures');
    await sh(`on laptop skein accept commands --only saved:pictures,saved:videos,saved:text-of-scans,saved:sort
      mkdir trip; convert rose: 'trip/a b.JPG'`);
    expect(await submit('size=20 --on laptop')).toEqual(['trip/a b-small.webp']);
  });
});
