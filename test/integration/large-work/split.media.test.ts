import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { household } from './household.ts';

const { folder, workerOf, tasksOf } = household(['ada', 'bob', 'cy'], { slots: 1 });
const ffmpeg = 'ffmpeg -nostdin -v error';
const frames = (file: string) =>
  `ffprobe -v error -select_streams v -count_frames -show_entries stream=nb_read_frames,width,height -of csv=p=0 ${file}`;
/** A white flash and a beep, every ten seconds. */
const film = (seconds: number, file: string, more = '') =>
  `${ffmpeg} -f lavfi -i "color=black:160x90:r=30000/1001,drawbox=c=white:t=fill:enable='between(mod(t,10),5,5.5)'" -f lavfi -i "aevalsrc='sin(3000*t)*between(mod(t,10),5,5.5)':s=16000" ${more} -t ${seconds} -g 45 ${file}`;
const marks = (file: string) =>
  `ffmpeg -nostdin -nostats -i ${file} -vf blackdetect=d=1 -af silencedetect=n=-20dB:d=1 -f null - 2>&1`;
const times = (log: string, name: string) =>
  [...log.matchAll(new RegExp(`${name}: ?([\\d.]+)`, 'g'))].map(([, time]) => Number(time)).slice(0, 12);

describe.skipIf(!isUsable('ffmpeg'))('a film', { timeout: 180_000 }, () => {
  it('has the frames, sound and subtitles of a local encode, although a machine is killed', async () => {
    const { sh } = await folder({ 's.srt': '1\n00:00:58,000 --> 00:01:03,000\nAcross a cut\n' });
    const encode = '-c:v libx264 -preset veryfast -c:a aac -c:s mov_text';
    await sh(`${film(120, 'in.mkv', '-i s.srt')}; ${ffmpeg} -i in.mkv ${encode} local.mp4`);
    const done = sh(
      `skein split in.mkv --by 15s --to 'my film.mp4' -- sh -c 'sleep 1; ${ffmpeg} -i {} ${encode} {out}'; mv 'my film.mp4' out.mp4`,
    );
    await Promise.all([done, workerOf('last', 'ada').then((worker) => worker.kill())]);
    expect((await tasksOf('last')).some(({ attempts }) => attempts.length > 1)).toBe(true);
    expect(await sh(frames('out.mp4'))).toBe(await sh(frames('local.mp4')));
    const local = await sh(marks('local.mp4'));
    const joined = await sh(marks('out.mp4'));
    const offsets = (log: string) =>
      times(log, 'black_end').map((time, at) => time - (times(log, 'silence_end')[at] ?? NaN));
    expect(offsets(joined)).toHaveLength(12);
    offsets(joined).forEach((offset, at) =>
      expect(Math.abs(offset - (offsets(local)[at] ?? NaN))).toBeLessThan(1 / 30),
    );
    expect(await sh(`${ffmpeg} -i out.mp4 -f srt -`)).toMatch(/^1\s+00:00:58,0.. --> 00:01:03,0..\s+Across a cut$/);
  });

  it('from a phone is split by the video recipe, and stays upright', async () => {
    const { sh } = await folder();
    await sh(
      `${film(70, 'flat.mp4')}; ${ffmpeg} -display_rotation 90 -i flat.mp4 -c copy phone.mov || ${ffmpeg} -i flat.mp4 -c copy -metadata:s:v rotate=90 phone.mov; rm flat.mp4; skein submit --saved videos --wait`,
    );
    expect((await tasksOf('last')).length).toBeGreaterThan(1);
    expect(await sh(frames('phone-1080p.mp4'))).toBe('90,160,2098');
  });

  it('gets the sound and tags that a script gives it, and is not delivered if the script changes its length', async () => {
    const { sh } = await folder({ encode: `#!/bin/sh\n${ffmpeg} -i "$1" $OPTIONS "$2"` });
    const split = (options: string, to: string) =>
      `skein split in.mp4 --by 4s --to ${to} --env OPTIONS='${options}' -- ./encode {} {out} 2>&1`;
    await sh(`${film(12, 'in.mp4', '-metadata location=+48.8+002.2/')}; ${split('-an -map_metadata -1', 'out.mp4')}`);
    expect(await tasksOf('last')).toHaveLength(3);
    expect(await sh('ffprobe -v error -of csv=p=0 -show_entries stream=codec_type:format_tags=location out.mp4')).toBe(
      'video',
    );
    expect(await sh(`${split('-t 1', 'short.mp4')} || test ! -e short.mp4`)).toMatch(/length of 1\.\d+ s instead of 4/);
  });

  // The input is made with an independent implementation.
  it.skipIf(!String(spawnSync('ffmpeg', ['-filters']).stdout).includes(' zscale ')).each([
    ['arib-std-b67', 'mov'],
    ['smpte2084', 'mkv'],
  ])('in HDR (%s), upright and with a varying frame rate, is converted by the recipe', async (transfer, extension) => {
    const { sh } = await folder({ 'notes.txt': '' });
    const toHdr = `format=gbrp,zscale=tin=bt709:pin=bt709:t=${transfer}:p=bt2020:m=bt2020nc:r=tv:npl=203,format=yuv420p10`;
    const said =
      await sh(`${ffmpeg} -f lavfi -i color=0xa05030:540x960:r=5:d=13,format=rgb24 -vf "${toHdr},settb=1/600,setpts='PTS+mod(N,3)*9'" -fps_mode passthrough -enc_time_base 1/600 -preset ultrafast -g 5 up.${extension}
      skein submit --saved videos height=480 --wait 2>&1`);
    expect(said).toMatch(/Skipped.*notes\.txt/);
    expect((await tasksOf('last')).length).toBeGreaterThan(1);
    expect(await sh(frames('up-480p.mp4'))).toBe('480,852,65');
    const pixel = await sh(
      `${ffmpeg} -ss 9 -i up-480p.mp4 -frames 1 -vf scale=in_color_matrix=bt709,format=rgb24,crop=1:1 -f rawvideo - | od -An -tu1`,
    );
    [0xa0, 0x50, 0x30].forEach((value, at) =>
      expect(Math.abs(Number(pixel.split(/ +/)[at]) - value), pixel).toBeLessThan(12),
    );
    expect(await sh('ffprobe -v error -of csv=p=0 -show_entries stream=color_transfer up-480p.mp4')).toBe('bt709');
  });

  it('or a recording loses no sample', async () => {
    const { sh } = await folder();
    await sh(
      `${ffmpeg} -f lavfi -i anoisesrc=d=20 in.wav; skein split in.wav --by 6s --to out.flac -- ${ffmpeg} -i {} {out}`,
    );
    expect(await sh(`${ffmpeg} -i out.flac -f md5 -`)).toBe(await sh(`${ffmpeg} -i in.wav -f md5 -`));
  });
});

it.skipIf(!isUsable('qpdf') || !isUsable('convert'))('keeps the pages of a PDF in order', async () => {
  const { sh } = await folder();
  await sh(`for n in $(seq 23); do echo "/Courier findfont 20 scalefont setfont 50 50 moveto ($n) show showpage"; done | ps2pdf - in.pdf
    skein split in.pdf --by 2pages --to new/in.pdf -- qpdf {} {out}`);
  expect(await sh("pdftotext new/in.pdf - | tr -d '\\f' | xargs")).toBe(await sh('seq 23 | xargs'));
});

it('names a recipe’s result that is larger than its original', async () => {
  const { sh } = await folder({ tiny: 'x', large: 'x'.repeat(9_000) });
  expect(await sh('skein submit --saved compress --wait 2>&1 | grep larger')).toMatch(
    /^tiny.tar.gz .* original \(1 B\)\.$/,
  );
});

describe.skipIf(!isUsable('ffmpeg'))('the join of a recording', { timeout: 120_000 }, () => {
  it('fails only its own file, for followers, hooks and retries alike', async () => {
    const { sh, cwd } = await folder({
      encode: `#!/bin/sh\nif [ $2 = bad.flac -a ! -e $3/ok ]; then echo junk >$2; else ${ffmpeg} -i $1 $2; fi`,
    });
    const job = await sh(`${ffmpeg} -f lavfi -i sine=d=6 bad.wav; cp bad.wav good.wav
      gate=$(skein submit --only-named --no-output -- sh -c 'until test -e /.${cwd}/go; do sleep .1; done')
      skein submit --only-named --after $gate --each-file '*.wav' --split 2s --output '{stem}.flac' --on-end 'echo $SKEIN_JOB_STATE >hook' -- ./encode {file} {stem}.flac /.${cwd}`);
    const said =
      await sh(`next=$(skein submit --after ${job} -- true); rescue=$(skein submit --after ${job}:failed -- true)
      touch go; skein wait ${job} 2>&1 || echo $?; skein wait $next >&2 || echo $?; skein wait $rescue >&2
      until test -s hook; do sleep .1; done; cat hook; ls *.flac`);
    expect(said).toMatch(/bad.wav could not be joined.*\n10\n11\nfailed\ngood.flac$/s);
    expect(await sh(`skein show ${job}`)).toMatch(/failed .* bad.wav +The results for/);
    await sh(`touch ok; skein retry ${job}; skein wait ${job}; cmp bad.flac good.flac`);
  });

  it('that fails starts the workflow step for a failure, and not the other', async () => {
    const { sh } = await folder({
      'w.yaml': `steps:
  enc: {each-file: in.wav, split: 2s, output: o.flac, command: [sh, -c, 'echo junk >o.flac; : {file}']}
  next: {after: enc, output: next.txt, command: touch next.txt}
  rescue: {after: 'enc:failed', output: rescue.txt, command: touch rescue.txt}`,
    });
    const script = `${ffmpeg} -f lavfi -i sine=d=6 in.wav; skein submit --file w.yaml --wait >&2 || ls *.txt`;
    expect(await sh(script)).toBe('rescue.txt');
  });

  it.each([
    ['flac', 'lt(t,1)+gt(t,5)'],
    ['wav', 'gt(t,4.5)'],
    ['flac', '0'],
    ['m4a', 'gt(t,4.5)'],
  ])('skips pieces of which nothing is left (%s, sound at %s)', async (type, sound) => {
    const { sh } = await folder({
      trim: `#!/bin/sh\n${ffmpeg} -i $1 -af silenceremove=1:0:-50dB:stop_periods=-1:stop_threshold=-50dB $2`,
    });
    await sh(`${ffmpeg} -f lavfi -i "aevalsrc='sin(3000*t)*(${sound})':d=6" in.wav; ./trim in.wav local.${type}
      skein split in.wav --by 2s --to out.${type} -- ./trim {} {out}; test -e out.${type}`);
    const seconds = async (name: string) => Number(await sh(`${ffmpeg} -i ${name}.${type} -f u8 - | wc -c`)) / 44_100;
    expect(await seconds('out')).toBeCloseTo(await seconds('local'), 0);
  });
});

describe('text', () => {
  const table = `\ufeffid,note\r\n${Array.from({ length: 25 }, (_, id) => `${id},"a\nb"\r\n`).join('')}`;

  it('is cut between the records of a table, and has its header once', async () => {
    const { sh } = await folder({ 'in.csv': table });
    await sh(`tr a-z A-Z < in.csv > local.csv
      skein split in.csv --by 10lines --to out.csv -- tr a-z A-Z; cmp local.csv out.csv
      skein split --pipe --header --by 10lines -- tr a-z A-Z < in.csv | cmp local.csv
      skein split in.csv --by 10lines --to counts.txt -- wc -l`);
    expect(await sh('xargs < counts.txt; ls')).toBe('51\ncounts.txt\nin.csv\nlocal.csv\nout.csv');
  });

  it('leaves no partial result when a piece fails, and is joined after a retry', async () => {
    const { sh, cwd } = await folder({ 'in.txt': '1\n2\n3\n' });
    const script = `skein split in.txt --by 1lines --to out.txt -- sh -c 'read n; test $n != 2 -o -e /.${cwd}/ok && echo $n' >&2 || echo $?
      ls; touch ok; skein retry last; skein wait last; cat out.txt`;
    expect(await sh(script)).toBe('10\nin.txt\n1\n2\n3');
  });

  it('is given up at the first result that cannot be joined', async () => {
    const { sh } = await folder({ 'in.txt': '0\n99\n' });
    const split =
      "skein split in.txt --by 1lines --to out.model -- sh -c 'read n; sleep $n; dd if=/dev/zero bs=9 count=1'";
    expect(await sh(`${split} 2>&1 || echo $?; ls`)).toMatch(/cannot be joined.*\n11\nin.txt$/s);
  });

  it('fails like grep if no piece has a match, also when another file has the name of the result', async () => {
    const { sh } = await folder({ 'in.txt': 'a\nb\n', 'out.txt': 'mine' });
    expect(await sh('skein split in.txt --by 1lines --to out.txt -- grep c >&2 || echo $?; cat out.txt')).toBe(
      '10\nmine',
    );
  });

  it('has a renamed header once, even if the table is deleted as soon as it is submitted', async () => {
    const { sh } = await folder({ 'in.csv': 'id\na\nb\nc\n' });
    const script = `skein submit --each-file in.csv --split 1lines --stdout out.csv -- sh -c "until test -e /.$PWD/go; do sleep 0.1; done; sed s/id/key/" >&2
      rm in.csv; touch go; skein wait last >&2; cat out.csv`;
    expect(await sh(script)).toBe('key\na\nb\nc');
  });

  it('passes through a pipe in order, which stops at a failed block or with its reader', async () => {
    const { sh } = await folder();
    expect(await sh('seq 1000000 | skein split --pipe --by 500K -- sed s/1/x/ | cksum')).toBe(
      await sh('seq 1000000 | sed s/1/x/ | cksum'),
    );
    expect(await sh('seq 3 | skein split --pipe --by 1lines -- grep -v 2')).toBe('1\n3');
    expect(await sh("seq 3 | skein split --pipe --by 1lines -- awk '/2/ { exit 1 } 1' || echo $?")).toBe('1\n10');
    const endless = "seq inf | skein split --pipe --by 1lines -- awk '/2/ { exit 1 } 1' 2>&1 || echo $?";
    expect(await sh(endless)).toMatch(/^1\nskein: block-2 failed, so the output ends before it .*\n10$/m);
    expect(await sh('yes | TMPDIR=$PWD skein split --pipe --by 1M -- cat | head -1 || ls -d skein-pipe* || true')).toBe(
      'y',
    );
  });
});

describe('as in GNU Parallel', () => {
  it('takes file names from find -print0, in batches', async () => {
    const { sh } = await folder({ 'a b.txt': '1', 'c[1].txt': '2', "d'e.txt": '3' });
    expect(
      await sh(
        `find . -name '*.txt' -print0 | sort -z | skein submit --each-file - -0 --batch 2 -k -- sh -c 'cat {}; echo'`,
      ),
    ).toBe('12\n3');
  });

  it('runs every combination, prints in order and writes a table', async () => {
    const { sh } = await folder();
    expect(
      await sh(
        `skein submit --each x=-1,=2 --each n=1-2 -k --joblog log.csv -- sh -c 'sleep 0.$((3 - {n})); echo {x} {n}; exit $(({n} - 1))' || echo $?`,
      ),
    ).toBe('-1 1\n-1 2\n=2 1\n=2 2\n10');
    const rows = (await sh('skein show last --csv | cmp log.csv; cat log.csv')).split('\n');
    expect(rows[0]).toBe('task,element,x,n,state,exit code,seconds,machine,attempts');
    expect(rows[1]).toMatch(/,-1,1,succeeded,0,[\d.]+,(ada|bob|cy),1$/);
    expect(rows[4]).toMatch(/,'=2,2,failed,1,/);
  });
});

describe('a step with each-result', () => {
  it('starts before the previous step ends, and leaves only the final result in the folder', async () => {
    const { sh, cwd } = await folder();
    await sh(`cat > job.yaml <<'END'
steps:
  make: { array: 1-11, output: 'n{index}.txt', command: [sh, -c, 'until test {index} != 11 -o -e /.${cwd}/.begun; do sleep 0.1; done; echo {index} > n{index}.txt'] }
  double: { each-result: make, stdout: '{stem}.out', command: [sh, -c, 'touch /.${cwd}/.begun; expr $(cat {}) "*" 2'] }
  join: { gather: double, stdout: all.txt, command: 'cat {results}' }
END
skein submit -f job.yaml --dry-run; skein submit -f job.yaml --wait`);
    expect(await sh('ls; xargs < all.txt')).toBe('all.txt\njob.yaml\n2 4 6 8 10 12 14 16 18 20 22');
  });

  it('is refused if it would misread its inputs', async () => {
    const { sh } = await folder({
      'job.yaml': "steps:\n  a: { command: touch x }\n  b: { each-result: a, each-file: '*', command: 'cat {}' }",
    });
    await expect(sh('skein submit -f job.yaml')).rejects.toThrow(/skein: .*each-result/);
  });
});
