/** Runs the recipes on damaged and on merely odd files, on workers whose owners allow nothing but the recipes. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { iccProfile } from '../../../src-main/services/programs/imagemagick/icc-profile.ts';
import { household } from '../large-work/household.ts';

const functions = `ff() { ffmpeg -nostdin -v error "$@"; }
  film() { ff -f lavfi -i testsrc=s=64x48:d=$1 -f lavfi -i sine=r=8000:d=$2 -g 25 -pix_fmt yuv420p -movflags +faststart $3; }
  cut_off() { head -c $(($(wc -c < $1) * 3 / 4)) $1 > $2; }
  zero_end() { cut_off $1 $2; truncate -r $1 $2; }`;

/** A square of (200, 80, 40), before and after the 568 bytes of its `colr` box. */
const heic = [
  'AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAA4BtZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAAA5waXRtAAAAAAABAAAAImlsb2MAAAAAREAAAQABAAAAAAOkAAEAAAAAAAAAHgAAACNpaW5mAAAAAAABAAAAFWluZmUCAAAAAAEAAGh2YzEAAAADAGlwcnAAAALhaXBjbwAAAHVodmNDAQNwAAAAAAAAAAAAHvAA/P34+AAADwMgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQCEAAQAoQgEBA3AAAAMAkAAAAwAAAwAeoCCBBZbqSSmubAgAAAMACAAAAwAIQCIAAQAHRAHBcrAiQAAAABRpc3BlAAAAAAAAAEAAAABAAAACQGNvbHI=',
  'AAAAEHBpeGkAAAAAAwgICAAAABdpcG1hAAAAAAAAAAEAAQSBAoOEAAAAJm1kYXQAAAAaKAGvBrhjsNz/fSP//+9e/of3mxp/4iNoP8A=',
];

const hasPrograms = (['ffmpeg', 'convert', 'tesseract', 'ocrmypdf'] as const).every(isUsable);

describe.skipIf(process.platform !== 'linux' || !hasPrograms)('a recipe', { timeout: 180_000 }, () => {
  const { folder, machine, tasksOf } = household(['ada', 'bob', 'cy']);
  beforeAll(async () => {
    const recipes = ['videos', 'audio', 'pictures', 'text-of-scans', 'searchable-scans', 'compress'];
    const { sh } = await folder();
    const only = recipes.map((recipe) => `saved:${recipe}`).join();
    for (const name of ['bob', 'cy']) await sh(`skein --home ${machine(name).home} accept commands --only ${only}`);
  }, 60_000);

  async function library(script: string) {
    const { sh, cwd } = await folder();
    await sh(`${functions}\n${script}`);
    const files = async () => (await sh("find . -type f -printf '%P\\n'")).split('\n').sort();
    const submit = async (recipe: string, where = '--not-on ada') => {
      const before = await files();
      const said = await sh(`skein submit --saved ${recipe} ${where} --wait 2>&1 || echo JOB FAILED`);
      return { said, results: (await files()).filter((file) => !before.includes(file)) };
    };
    return { sh, cwd, submit };
  }
  const reasons = async () =>
    (await tasksOf('last')).flatMap(({ state, reason }) => (state === 'failed' ? reason : []));
  const damaged = expect.stringMatching(/cut off|damaged/);

  it.each(['1h', '2s'])('fails damaged videos and converts odd ones, in pieces of %s', async (size) => {
    const { submit } = await library(`film 6 2 master-2160p.mp4; film 6 6 a.mkv
      cut_off master-2160p.mp4 half.mp4; cut_off a.mkv part.mkv; zero_end a.mkv zeros.mkv
      ff -i a.mkv -vf "select='lt(t,1)+not(mod(n,40))'" -fps_mode vfr -f matroska - > live.mkv
      mkdir @eaDir; mv a.mkv @eaDir`);
    const { said, results } = await submit(`videos --split ${size}`);
    expect(results, said).toEqual(['live-1080p.mp4', 'master-2160p-1080p.mp4']);
    expect(await reasons()).toEqual([damaged, damaged, damaged]);
  });

  it('notices what pieces would hide, and converts a damaged video if asked to', async () => {
    // The zeros start with a cluster, so that every packet that is left can be decoded.
    const { submit } = await library(String.raw`film 6 6 '-cluster_time_limit 1000 a.mkv'
      head -c $(LC_ALL=C grep -abo $'\x1fC\xb6u' a.mkv | cut -d: -f1 | sed -n 5p) a.mkv > half.mkv; truncate -r a.mkv half.mkv; rm a.mkv
      ff -f lavfi -i testsrc2=s=96x64:d=40 -f lavfi -i sine=d=40 -itsoffset 15 -f lavfi -i sine=d=1 -map 0 -map 1 -map 2 -f vob late.mpg`);
    const checked = await submit('videos --split 2s');
    expect(checked.results).toEqual(['late-1080p.mp4']);
    expect(checked.said).toContain('an audio track that starts late');
    expect(await reasons()).toEqual([expect.stringContaining('--allow-damaged')]);
    const allowed = await submit('videos --split 2s --new-only --allow-damaged');
    expect(allowed.results).toEqual(['half-1080p.mp4']);
    expect(allowed.said).toContain('half.mkv: Keep the original: the file is damaged');
  });

  it('fails a result that is shorter than its source', async () => {
    const { sh } = await library('film 3 3 a.mov');
    await sh("skein submit --each-file a.mov --verify --output b.mp4 --wait -- ffmpeg -i '{file}' -t 1 b.mp4 || true");
    expect([await sh('ls'), await reasons()]).toEqual(['a.mov', [expect.stringMatching(/only 1 of the original’s 3/)]]);
  });

  it('keeps its remark on a task apart from the program’s output', async () => {
    const { sh, submit } = await library('film 2 1 take.mov; ff -i take.mov -an mute.mp4; rm take.mov');
    await submit('audio', '--on bob');
    expect(await sh('skein logs last --stderr 2> /dev/null')).not.toContain('no sound');
    expect(await sh('skein logs last --stderr 2>&1')).toContain('skein: mute.mp4: This file has no sound');
  });

  it('names a clip without sound, and gives each recording its own transcript', async () => {
    const { sh, cwd, submit } =
      await library(`film 2 1 take.mov; ff -i take.mov take.wav other.flac -an mute.mp4; mkdir bin
      echo '#!/bin/sh
      echo $1 > "\${1%.*}.txt"' > bin/whisper; chmod +x bin/whisper`);
    const texts = await submit('transcribe', `--on ada --env PATH="/.${cwd}/bin:$PATH"`);
    const sounds = await submit('audio');
    expect([texts.results, sounds.results]).toEqual([['other.txt', 'take-mov.txt', 'take-wav.txt'], ['take.mp3']]);
    expect(await sh('cat take-wav.txt')).toBe('./take.wav');
    for (const { said } of [texts, sounds]) {
      expect(said).toContain('mute.mp4: This file has no sound');
      expect(said).not.toContain('JOB FAILED');
    }
    expect((await submit('audio --new-only')).said).toContain('Nothing is new');
  });

  it('fails a cut-off photo, and skips only recycle bins, thumbnails and real results', async () => {
    const { sh, submit } = await library(`convert rose: a.jpg; convert rose: logo-small.png; cut_off a.jpg grey.jpg
      cp a.jpg a-small.jpeg; for bin in trip/@eaDir '#recycle' '$RECYCLE.BIN'; do mkdir -p $bin; cp a.jpg $bin; done`);
    expect((await submit('pictures format=jpg --exclude other', '--on ada')).results).toEqual([
      'a-small-small.jpg',
      'a-small.jpg',
      'logo-small-small.jpg',
    ]);
    expect(await reasons()).toEqual([damaged]);
    await sh('rm a.jpg a-small.jpeg grey.jpg; convert rose: b.png; convert rose: b-small.jpg');
    expect((await submit('pictures format=jpg --dry-run')).said).not.toContain('b-small-small');
    await sh('rm b.png b-small.jpg');
    expect((await submit('pictures')).results).toEqual(['logo-small-small.webp']);
  });

  it.each(['webp', 'jpg', 'png'])('keeps the colours of photos as %s', async (format) => {
    const { sh, cwd, submit } = await library(`convert -size 8x8 'xc:rgb(200,80,40)' -colorspace cmyk plain.jpg
      convert plain.jpg -profile "$(find -L /usr/share/{color,ghostscript} -name default_cmyk.icc -print -quit)" print.jpg`);
    const boxes = {
      icc: [Buffer.from('prof'), iccProfile(12)],
      nclx: [Buffer.from('nclx\0\x0c\0\x0d\0\x06\x80', 'latin1')],
    };
    for (const [name, box] of Object.entries(boxes))
      await writeFile(
        join(cwd, `${name}.heic`),
        heic.map((part) => Buffer.from(part, 'base64')).toSpliced(1, 0, Buffer.concat(box, 568)),
      );
    await writeFile(join(cwd, 'srgb.icc'), iccProfile(1));
    const shown = async (file: string) => {
      await sh(`convert ${file} -profile srgb.icc -scale 1x1 -depth 8 pixel.rgb`);
      return [...(await readFile(join(cwd, 'pixel.rgb')))];
    };
    const expected = { icc: [216, 69, 17], nclx: [216, 69, 17], plain: [200, 80, 40], print: await shown('print.jpg') };
    // An owner who allows a recipe allows only its default format.
    await submit(`pictures format=${format}`, format === 'webp' ? '--on bob' : '--on ada');
    for (const [name, colour] of Object.entries(expected))
      expect(await shown(`${name}-small.${format}`), name).toEqual(colour.map((value) => expect.closeTo(value, -1.1)));
  });

  it('makes a deep, transparent scan searchable, and names the comments that a PDF loses', async () => {
    const { submit } = await library(`convert rose: -alpha on -depth 16 -density 100 a.tif
      echo '%PDF-1.4
      1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
      2 0 obj <</Type/Pages/Count 1/Kids[3 0 R]>> endobj
      3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 50 50]/Annots[<</Subtype/Text/Contents(a)/Rect[1 1 9 9]>>]>> endobj
      trailer <</Root 1 0 R/Size 4>>' > draft; qpdf --no-warn --warning-exit-0 draft b.pdf`);
    const { said, results } = await submit('searchable-scans');
    expect(results).toEqual(['a-searchable.pdf', 'b-searchable.pdf']);
    expect(said).toContain('b.pdf: Left out of the result: comments');
  });

  it('tells zeroed parts of a JPEG in a PDF from blank paper and padding', async () => {
    const { submit } = await library(`convert rose: -gravity center -extent 400x400 -colorspace gray a.jpg
      { head -c -2 a.jpg; head -c 2000 /dev/zero; tail -c 2 a.jpg; } > padded.jpg
      dd if=/dev/zero of=a.jpg bs=1 seek=700 count=500 conv=notrunc status=none
      for name in a padded; do
        { echo "%PDF-1.4
          1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
          2 0 obj <</Type/Pages/Count 1/Kids[3 0 R]>> endobj
          3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 99 99]/Resources<</XObject<</I 5 0 R>>>>/Contents 4 0 R>> endobj
          4 0 obj <</Length 22>> stream"; echo "99 0 0 99 0 0 cm /I Do endstream endobj
          5 0 obj <</Subtype/Image/Width 400/Height 400/ColorSpace/DeviceGray/BitsPerComponent 8
          /Filter/DCTDecode/Length $(wc -c < $name.jpg)>> stream"; cat $name.jpg; echo " endstream endobj
          trailer <</Root 1 0 R/Size 6>>"; } > draft; qpdf --no-warn --warning-exit-0 draft $name.pdf
      done`);
    // Only a public job's reason quotes the program.
    expect((await submit('searchable-scans', '--not-on ada --public')).results).toEqual(['padded-searchable.pdf']);
    expect(await reasons()).toEqual([expect.stringContaining('extraneous bytes')]);
  });

  it('takes a backslash in a name literally', async () => {
    const { sh, submit } = await library(String.raw`mkdir 'd\t'; echo text > 'd\t/b\n'`);
    // Owners who allow only recipes refuse such names.
    expect((await submit('compress', '--on ada')).results).toEqual([String.raw`d\t/b\n.tar.gz`]);
    expect(await sh(String.raw`tar -xf d*/*.gz; cat 'b\n'`)).toBe('text');
  });

  it('fails a scan that lacks a page, but compresses it', async () => {
    const { submit } = await library('convert rose: rose: -depth 8 a.tif; cut_off a.tif b.tif; rm a.tif');
    for (const recipe of ['searchable-scans', 'text-of-scans'])
      expect([(await submit(recipe)).results, await reasons()]).toEqual([[], [damaged]]);
    expect((await submit('compress')).results).toEqual(['b.tif.tar.gz']);
  });
});
