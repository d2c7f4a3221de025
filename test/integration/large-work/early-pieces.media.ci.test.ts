import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { household } from './household.ts';

// The scan of a whole film waits while there is a file called `slow` beside it.
const tools = mkdtempSync(join(tmpdir(), 'skein-tools-'));
const path = process.env['PATH'];
const ffprobe = `#!/bin/sh
for film; do :; done
case "$*" in *read_intervals*) ;; *packet=*) while test -e "\${film%/*}/slow"; do sleep .1; done;; esac
PATH='${path}' exec ffprobe "$@"`;
writeFileSync(join(tools, 'ffprobe'), ffprobe, { mode: 0o755 });
process.env['PATH'] = `${tools}:${path}`;
afterAll(() => {
  process.env['PATH'] = path;
  rmSync(tools, { recursive: true });
});

const { folder, machine, tasksOf } = household(['ada', 'bob'], { slots: 1 });
const ffmpeg = 'ffmpeg -nostdin -v error -y';
/** Padded, because a small file is cut first. */
const film = (picture: string, options = '-t 6 -g 25') =>
  `${ffmpeg} -f lavfi -i ${picture}=s=64x48 -f lavfi -i sine ${options} in.mp4; { printf '\\0\\220\\0\\10free'; head -c 9M /dev/zero; } >> in.mp4`;
const submit = (flags = '', script = 'cp {file} out.mp4') =>
  `skein submit --each-file in.mp4 --split 2s --output out.mp4 ${flags} -- sh -c "${script}; echo >>/.$PWD/ran"`;
const until = (condition: string) => `until ${condition}; do sleep .1; done`;
const twoRan = until('test $(wc -l <ran) -ge 2');
const content = (file: string) => `${ffmpeg} -i ${file} -map 0 -c:a copy -f streamhash -`;

describe.skipIf(!isUsable('ffmpeg'))('the pieces of a film', () => {
  it('start before its cut has ended, keep the sound, and survive a restart after it', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const expected = await sh(`${film('testsrc')}; ${content('in.mp4')}`);
    const submitted = sh(submit('', 'cp {file} out.mp4; test ! -e /.$PWD/fail || exit 1'));
    await sh(`${twoRan}; touch fail; rm slow`);
    const job = await submitted;
    await sh(`rm in.mp4; ! skein wait ${job}`);
    expect((await tasksOf(job)).map(({ state }) => state)).toEqual(['succeeded', 'succeeded', 'failed']);
    await machine().kill();
    await machine().start();
    expect(await sh(`rm fail; skein retry ${job} >&2; skein wait ${job} >&2; ${content('out.mp4')}`)).toBe(expected);
  });

  it('give way to the whole new version if it changes during the cut', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const said = sh(`${film('testsrc')}; ${submit("--wait --on-end 'echo $SKEIN_JOB_STATE >>ended'")} 2>&1`);
    await sh(`${twoRan}; ${film('testsrc2')}; rm slow`);
    expect(await said).toContain('is processed whole');
    expect(await sh(content('out.mp4'))).toBe(await sh(content('in.mp4')));
    expect(await sh(`${until('test -s ended')}; cat ended`)).toBe('succeeded');
  });

  it('do not fail the job once they have been discarded', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const script = 'if test -e /.$PWD/slow; then echo >>/.$PWD/ran; exit 1; fi; cp {file} out.mp4';
    const done = sh(`${film('testsrc')}; ${submit('--wait', script)}`);
    await sh(`${twoRan}; touch in.mp4; rm slow`);
    await done;
    expect(await sh('cmp in.mp4 out.mp4; wc -l < ran')).toBe('3');
  });

  it('start early on a schedule too, and only afterwards with --once', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const done = sh(`${film('testsrc')}; skein plan now $(${submit("--every '30 days'")}) --wait`);
    await sh(`${twoRan}; rm slow`);
    await done;
    expect(await sh(content('out.mp4'))).toBe(await sh(content('in.mp4')));
    expect(await sh(`touch slow; timeout 3 ${submit('--once')} || rm slow; wc -l < ran`)).toBe('3');
  });

  it('are cut again for a schedule whose node was stopped meanwhile', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const asked = sh(`${film('testsrc')}; skein plan now $(${submit("--every '30 days'")}) || true`);
    await sh(twoRan);
    await machine().stop();
    await sh('rm slow');
    await machine().start();
    await asked;
    expect(await sh(`${until('test -e out.mp4')}; ${content('out.mp4')}`)).toBe(await sh(content('in.mp4')));
  });

  it('print in their order with --keep-order', async () => {
    const { sh } = await folder();
    const hashes = (file: string) => `${ffmpeg} -i ${file} -an -f framemd5 - | grep -v ^# | cut -d, -f6`;
    await sh(film('testsrc'));
    expect(await sh(submit('--keep-order', `${hashes('{file}')}; cp {file} out.mp4`))).toBe(await sh(hashes('in.mp4')));
  });

  it('may end with a single frame', async () => {
    const { sh } = await folder();
    const encode = `${ffmpeg} -i {file} -crf 0 -c:a copy out.mp4`;
    await sh(`${film('testsrc', '-t 6.04 -force_key_frames 0,1,2,3,6')}; ${submit('--wait', encode)}`);
    expect(await sh(content('out.mp4'))).toBe(await sh(content('in.mp4')));
  });

  it('are never joined if the submitter dies during the scan', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const submitted = sh(`${film('testsrc')}; ! ${submit()}`);
    await sh(twoRan);
    await machine().kill();
    await submitted;
    await machine().start();
    expect(await sh('rm slow; skein wait last >&2 || echo $?')).toBe('10');
    expect(await sh('skein retry last; skein wait last || skein show last; test ! -e out.mp4')).toContain(
      'The submission ended',
    );
  });

  it('are not retried once their cut has been interrupted', async () => {
    const { sh } = await folder({ slow: '', ran: '' });
    const submitted = sh(`${film('testsrc')}; ! ${submit('', 'echo >>/.$PWD/ran; exit 1')}`);
    await sh(twoRan);
    await machine().kill();
    await submitted;
    await machine().start();
    await sh('rm slow; skein wait last || : >ran');
    expect(await sh('skein retry last >&2; skein wait last >&2 || wc -l <ran')).toBe('0');
  });

  it('are verified while others run', async () => {
    const { sh } = await folder();
    const script = `if mkdir /.$PWD/once; then cp /.$PWD/short.mp4 out.mp4; else ${until('test -e /.$PWD/go')}; cp {file} out.mp4; fi`;
    await sh(`${film('testsrc')}; ${ffmpeg} -i in.mp4 -t 1 short.mp4; ${submit('--once', script)}`);
    await expect.poll(async () => (await tasksOf('last')).map(({ state }) => state)).toContain('failed');
    await sh('touch go; skein wait last || skein retry last; skein wait last');
    expect(await sh(content('out.mp4'))).toBe(await sh(content('in.mp4')));
  });

  it('fail alone if only the join finds that the last one is wrong', async () => {
    const { sh } = await folder();
    const wrongLater = `${until('test -e /.$PWD/go')}; cp /.$PWD/short.mp4 out.mp4`;
    const script = `if mkdir /.$PWD/a || mkdir /.$PWD/b; then cp {file} out.mp4; else ${wrongLater}; fi`;
    await sh(`${film('testsrc')}; ${ffmpeg} -i in.mp4 -t 1 short.mp4; ${submit('--once', script)}`);
    await sh(`${twoRan}; sleep 1; touch go; ! skein wait last`);
    expect((await tasksOf('last')).map(({ state }) => state).sort()).toEqual(['failed', 'succeeded', 'succeeded']);
  });
});

it.each(['', '--no-copy'])('the pieces of a large text have every line once %s', async (flags) => {
  const { sh } = await folder();
  await sh(`seq -f %0999g 13500 >in.txt
    skein submit --wait --each-file in.txt --split 2M --stdout out.txt ${flags} -- cut -c 990-`);
  expect(await sh('cksum <out.txt')).toBe(await sh('cut -c 990- in.txt | cksum'));
});

it('runs no command for a task that the cut leaves without a piece', async () => {
  const { sh } = await folder();
  await sh(`for line in 1 2 3; do head -c 3M /dev/zero | tr '\\0' $line; echo; done >in.txt
    skein submit --wait --each-file in.txt --split 2M --stdout out.txt -- sh -c 'tr -cd "\\n" | sed s/^/1/'`);
  expect([(await tasksOf('last')).length, await sh('xargs <out.txt')]).toEqual([5, '1 1 1']);
});

it('says at once what cannot be split', async () => {
  const { sh } = await folder({
    'in.ts': 'G',
    'job.yaml': `steps:
  cut: { each-file: in.ts, split: 2M, stdout: out.txt, command: cat }
  count: { each-result: cut, command: 'wc {}' }`,
  });
  expect(await sh('! skein split in.ts --by 4s --to out.txt -- cat 2>&1')).toContain('extension .mts');
  expect(await sh('! skein submit -f job.yaml 2>&1')).toContain('Use gather instead');
});
