/** The checks of the recipes with the real programs, but without nodes. */
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { english } from '../../../shared/language/message.ts';
import { findContainerDamage } from '../../../src-main/services/programs/checks/container-damage.ts';
import { reject } from '../../../src-main/services/programs/conversion.ts';
import { testPrograms } from '../../programs-registry.ts';

let cwd: string;

function run([program = '', ...args]: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  return { exitCode: 0, stdout, stderr };
}
const sh = (script: string) => run(['bash', '-ec', `ff() { ffmpeg -nostdin -v error "$@"; }; ${script}`]);

async function remarksOf(source: string, result: string, codec = 'h264'): Promise<string> {
  const remarks: string[] = [];
  const options = result.endsWith('mp4')
    ? `-metadata skein_fit= -vsync passthrough -c:v ${codec} -c:s mov_text`
    : '-vn';
  const argv = (
    result.endsWith('webp')
      ? `convert ${source} ${result}`
      : result.endsWith('pdf')
        ? `ocrmypdf -l eng --skip-text ${source} ${result}`
        : `ffmpeg -y -i ${source} ${options} ${result}`
  ).split(' ');
  await testPrograms.get(argv[0] ?? '')?.verify?.({
    source,
    result,
    isPiece: false,
    damaged: reject,
    locate: (path) => Promise.resolve(join(cwd, path)),
    addFile: (extension, bytes) => writeFile(join(cwd, `added.${extension}`), bytes).then(() => `added.${extension}`),
    probe: (command) => Promise.resolve(run(command)),
    hasFeature: () => Promise.resolve(true),
    versionOf: () => Promise.resolve('5.1'),
    run: async (adapt) => run((await adapt?.(argv)) ?? argv).stderr,
    remark: (text) => remarks.push(english(text)),
  });
  return remarks.join('\n');
}

async function edit(name: string, change: (bytes: Buffer) => Buffer): Promise<string> {
  await writeFile(join(cwd, `edited-${name}`), change(await readFile(join(cwd, name))));
  return `edited-${name}`;
}
const damageOf = async (...args: Parameters<typeof edit>) =>
  english((await findContainerDamage(join(cwd, await edit(...args)))) ?? 'none');
const insertBefore = (mark: string, text: string) => (bytes: Buffer) =>
  Buffer.from(bytes.toString('latin1').replace(mark, text + mark), 'latin1');

describe.skipIf(process.platform !== 'linux' || !isUsable('ffmpeg') || !isUsable('convert'))(
  'a check',
  { timeout: 120_000 },
  () => {
    beforeAll(async () => {
      cwd = await mkdtemp(join(tmpdir(), 'skein-checks-'));
      sh(`ff -f lavfi -i testsrc2=s=64x48:d=4 -f lavfi -i anullsrc=r=48000:d=4 a.mts -c:a pcm_bluray a.m2ts a.mpg -c:a pcm_dvd a.vob \
      -c:a pcm_s16le a.avi a.mkv a.m2v -g 9 -movflags frag_keyframe+empty_moov a.mp4 -t 0.1 -f apng a.png -frames 1 a.jpg`);
      return () => rm(cwd, { recursive: true });
    }, 60_000);

    it('converts the moving track of a motion photo', async () => {
      sh(`ff -i a.mkv -f lavfi -i testsrc2=s=256x192:r=2:d=1 -map 0:v -map 1 -disposition default motion.mp4`);
      expect(await remarksOf('motion.mp4', 'out.mp4')).toMatch(/^[^\n]*further video track[^\n]*$/);
      expect(sh('ffprobe -v error -show_entries stream=nb_frames -of csv=p=0 out.mp4').stdout).toBe('100\n');
    });

    it.each([
      [
        'missing references',
        `-c:v libx265 -an h.mov; ff -i h.mov -c copy -bsf:v 'noise=drop=eq(n\\,1)'`,
        /grey or smeared/,
      ],
      ['holes in the sound', `-c:v copy -c:a aac -bsf:a 'noise=drop=between(n\\,40\\,130)'`, /2\.1 seconds of sound/],
      [
        'a last frame that is held',
        `-an -bf 0 w.mov; ff -i w.mov -c copy -bsf:v 'setts=duration=if(eq(N\\,99)\\,150*DURATION\\,DURATION)'`,
        /for 4 seconds, .* for 10/,
      ],
      ['nothing about a trimmed file', `whole.mov; ff -y -ss 1.5 -i whole.mov -c copy`, /^$/],
    ])('names %s', async (_, options, notice) => {
      sh(`rm -f odd.mov; ff -i a.mkv ${options} odd.mov`);
      expect(await remarksOf('odd.mov', 'out.mp4')).toMatch(notice);
    });

    it.each([
      ['a.mkv', 'out.mp4', 'hvcC vexu\0\0', '3D'],
      ['a.mkv', 'out.mp4', 'SlowMotion_Data', 'slow-motion'],
      ['a.jpg', 'out.webp', 'hdrgm:Version', 'HDR'],
    ])('names what a phone has added to %s and %s lacks: %j', async (source, result, mark, loss) => {
      const marked = await edit(source, (bytes) => Buffer.concat([bytes, Buffer.from(mark)]));
      expect(await remarksOf(marked, result)).toContain(loss);
    });

    it('keeps XMP in a WebP file, where readers find it', async () => {
      sh(
        `echo '<x:xmpmeta><rdf:RDF><a xmp:Rating="5"/></rdf:RDF></x:xmpmeta>' > a.xmp; convert a.jpg -profile a.xmp stars.jpg`,
      );
      expect(await remarksOf('stars.jpg', 'out.webp')).toBe('');
      const webp = await readFile(join(cwd, 'out.webp'));
      expect([webp.includes('XMP '), webp[20]! & 4]).toEqual([true, 4]);
    });

    it.skipIf(!isUsable('ocrmypdf'))('recognises a page that has a stamp', async () => {
      sh(`convert -density 200 -pointsize 14 'label:Electricity bill' -gravity north -extent 900x400 -alpha off -depth 8 page.png
      /usr/bin/python3 -m img2pdf page.png -o page.pdf
      gs -q -sDEVICE=pdfwrite -o stamp.pdf -c '/Helvetica 30 selectfont 9 9 moveto (Received) show showpage'
      qpdf page.pdf --overlay stamp.pdf -- stamped.pdf`);
      expect(await remarksOf('stamped.pdf', 'out.pdf')).toBe('');
      expect(sh('pdftotext out.pdf -').stdout).toContain('Electricity bill');
    });

    it.each(['a.mts', 'a.m2ts', 'a.mpg', 'a.vob', 'a.avi', 'a.mp4'])(
      'tells lost parts of %s from silence and padding',
      async (name) => {
        expect(await damageOf(name, (bytes) => Buffer.concat([bytes, Buffer.alloc(600)]))).toBe('none');
        for (const end of [0.7, 1])
          expect(
            await damageOf(name, (bytes) => bytes.fill(0, bytes.length >> 1, Math.floor(end * bytes.length))),
          ).toContain('zeros');
      },
    );

    it.each(['a.mkv', 'a.mp4', 'a.avi'])('finds a recording that is appended to %s', async (name) => {
      expect(await damageOf(name, (bytes) => Buffer.concat([bytes, bytes]))).toContain('second recording');
    });

    it('finds a live recording that ends inside an element', async () => {
      sh('ff -i a.mkv -c copy -f matroska - > live.mkv');
      // Like a browser's, this cluster has no size. It holds a time and one block.
      const cluster = Buffer.from('1f43b675ffe78100a3858100008000', 'hex');
      const endingWith = (end: Buffer) => damageOf('live.mkv', (bytes) => Buffer.concat([bytes, end]));
      for (const end of [Buffer.alloc(0), Buffer.alloc(600), cluster]) expect(await endingWith(end)).toBe('none');
      for (const cut of [2, 4, 9, 14]) expect(await endingWith(cluster.subarray(0, cut))).toContain('cut off');
      expect(await damageOf('live.mkv', (bytes) => bytes.subarray(0, -9))).toContain('cut off');
      expect(await damageOf('live.mkv', (bytes) => Buffer.concat([bytes, bytes]))).toContain('second recording');
    });

    it('names the audio tracks that are not extracted', async () => {
      sh('ff -i a.mkv -map 0:a -map 0:a -c copy -metadata:s:1 language=ger two.mkv');
      expect(await remarksOf('two.mkv', 'out.flac')).toMatch(/result: audio track \(\w+, ger\)\./);
    });

    it('names what is lost of subtitles and of a 3D picture', async () => {
      sh(String.raw`printf '1\n00:00:0%d,000 --> 00:00:04,000\n%b\n\n' 0 a 1 '\344' 2 '\366' 3 '\374' > a.srt
      ff -i a.mkv -i a.srt -c copy -metadata:s:v stereo_mode=left_right odd.mkv`);
      expect(await remarksOf('odd.mkv', 'out.mp4')).toMatch(/3D.*overlap.*UTF-8/s);
    });

    it('names captions and a date inside the picture’s stream', async () => {
      const userData = '\0\0\x01\xb2GA94\x03\x41\xff\xfc\x94\x20\xff\0\0\x01\xb2\x9a\x66MDPM';
      sh(`ff -fflags +genpts -i ${await edit('a.m2v', insertBefore('\0\0\x01\x01', userData))} -c copy -t 1 tv.mpg`);
      expect(await remarksOf('tv.mpg', 'out.mp4', 'hevc')).toContain('recording date, closed captions');
    });

    it('names what a copy of a photo lacks', async () => {
      sh('cat a.jpg a.mp4 > motion.jpg');
      const iptc = '\xff\xed\0\x22Photoshop 3.0\x008BIM\x04\x04\0\0\0\0\0\x06\x1c\x02\x78\0\x01a';
      expect(await remarksOf(await edit('a.jpg', insertBefore('\xff\xdb', iptc)), 'out.webp')).toContain('IPTC');
      expect(await remarksOf('motion.jpg', 'out.webp')).toContain('motion photo');
      expect(await remarksOf('a.png', 'out.webp')).toContain('frames');
      expect(await remarksOf('a.jpg', 'out.webp')).toBe('');
    });
  },
);
