/** Films with open groups of pictures or hidden frames are cut, encoded without loss and joined, and compared with the local result. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { isUsable } from '../../../../../scripts/tools/example-tools.ts';
import { english } from '../../../../../shared/language/message.ts';
import { runTool } from '../../../../../src-main/adapters/process/local-tool.ts';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import type { CutRequest, FormatContext } from '../../../../../src-main/services/files/pieces/file-format.ts';
import { endEditList } from '../../../../../src-main/services/programs/ffmpeg/split/edit-list.ts';
import { mediaFormat } from '../../../../../src-main/services/programs/ffmpeg/split/media-format.ts';
import { temporaryStore } from '../../temporary-store.ts';

const ffmpeg = 'ffmpeg -nostdin -v error -y';
const sources = '-f lavfi -i testsrc2=s=96x64:r=30000/1001:d=12 -f lavfi -i sine=d=12:r=16000';
const groups = 'keyint=16:min-keyint=16:scenecut=0:bframes=3:b-adapt=0';
const hevc = `-c:v libx265 -preset ultrafast -x265-params log-level=none:${groups}:open-gop=1`;
const h264 = (open: number): string => `-c:v libx264 -x264-params ${groups}:open-gop=${open}`;
const unsteady = '-vf "select=mod(n\\,7)" -fps_mode passthrough -enc_time_base:v 1/600 -video_track_timescale 600';
const lossless = '-c:v libx264 -preset ultrafast -qp 0 -c:a alac';
const withTimes = `-fps_mode passthrough -enc_time_base:v 1/90000 ${lossless}`;

async function studio() {
  const { root } = await temporaryStore();
  const { signal } = new AbortController();
  const remarks: (string | undefined)[] = [];
  const sh = (script: string) => promisify(execFile)('sh', ['-ec', script], { cwd: root });
  const context: FormatContext = {
    folder: root,
    signal,
    remark: (text) => void remarks.push(english(text)),
    run: async (argv, listeners) => unwrapResult(await runTool(argv, { cwd: root, signal, ...listeners })),
  };
  const cut = (name: string, options: string, more: Partial<CutRequest> = {}) => {
    const request = { size: { unit: 'seconds', amount: 4 }, hasHeader: false, isInPlace: false } as const;
    const command = `ffmpeg -i ${name} ${options} out.mp4`.split(' ');
    return mediaFormat.cut(join(root, name), { ...request, results: ['out.mp4'], command, ...more }, context);
  };
  /** The time and the hash of each frame, and the hash of the sound. */
  const contents = async (name: string, tick: string): Promise<string[]> => {
    const { stdout } =
      await sh(`${ffmpeg} -i ${name} -map 0:v -fps_mode passthrough -enc_time_base ${tick} -f framemd5 - |
      awk '!/^#/ { print $3, $6 }'; ${ffmpeg} -i ${name} -map 0:a -f md5 -`);
    return stdout.split('\n');
  };
  async function expectLocalResult(name: string, options: string, isInPlace = false): Promise<void> {
    const { pieces, ...details } = await cut(name, options, { isInPlace });
    expect([pieces.length, english(details.whyWhole), remarks]).toEqual([3, undefined, []]);
    for (const [at, piece] of pieces.entries()) {
      const path = typeof piece === 'string' ? piece : await mediaFormat.extract?.(join(root, name), piece, context);
      const { stderr } = await sh(`${ffmpeg} -i ${path} ${options} result${at}.mp4`);
      // The recipe would take these for damage.
      expect(stderr).not.toMatch(/missing|Could not find ref|error/i);
    }
    const split = { first: 0, count: 3, source: { absolute: name, bytes: 0, modifiedMs: 0 }, ...details };
    const results = ['result0.mp4', 'result1.mp4', 'result2.mp4'];
    await mediaFormat.join(results, 'joined.mp4', split, context);
    await sh(`${ffmpeg} -i ${name} ${options} local.mp4`);
    // Matroska rounds times to milliseconds, so only the frames' numbers are exact.
    const tick = name.endsWith('.mkv') ? '1001/30000' : '1/90000';
    expect(await contents('joined.mp4', tick)).toEqual(await contents('local.mp4', tick));
    // Each piece must show its own frames only, whatever the worker's FFmpeg makes of the edit list.
    for (const at of [0, 1]) {
      await sh(`${ffmpeg} -i result${at}.mp4 -vf tpad=start=2 ${withTimes} surplus${at}.mp4`);
      const joining = mediaFormat.join(results.with(at, `surplus${at}.mp4`), 'bad.mp4', split, context);
      await expect(joining).rejects.toThrow(/result of a piece has \d+ frames/);
    }
  }
  return { root, context, contents, sh, cut, remarks, expectLocalResult };
}

describe.skipIf(!isUsable('ffmpeg'))('pieces that overlap', { timeout: 120_000 }, () => {
  it.each([false, true])('give the local result for a phone’s trimmed film (in place: %s)', async (isInPlace) => {
    const { root, sh, expectLocalResult } = await studio();
    await sh(`${ffmpeg} ${sources} ${unsteady} ${hevc} -pix_fmt yuv420p10le -tag:v hvc1 whole.mov
      ${ffmpeg} -ss 0.8 -i whole.mov -c copy -metadata:s:v rotate=90 in.mov`);
    await endEditList(join(root, 'in.mov'), 10.3);
    await expectLocalResult('in.mov', withTimes, isInPlace);
  });

  it.each([
    ['HEVC in Matroska', 'in.mkv', hevc, lossless],
    ['HEVC in a transport stream', 'in.m2ts', `${hevc} -c:a ac3`, withTimes],
    ['H.264', 'in.mp4', h264(1), lossless],
  ])('give the local result for open groups of %s', async (_, name, encoder, options) => {
    const { sh, expectLocalResult } = await studio();
    await sh(`${ffmpeg} ${sources} ${encoder} ${name}`);
    await expectLocalResult(name, options);
  });

  it('give the local result for a trimmed film with closed groups', async () => {
    const { sh, expectLocalResult } = await studio();
    await sh(`${ffmpeg} ${sources} ${h264(0)} whole.mp4; ${ffmpeg} -ss 0.8 -i whole.mp4 -c copy in.mp4`);
    await expectLocalResult('in.mp4', lossless);
  });

  it('are not made of an unsteady film unless the encoder keeps its times', async () => {
    const { sh, cut } = await studio();
    await sh(`${ffmpeg} ${sources} ${unsteady} ${h264(1)} in.mov`);
    expect(english((await cut('in.mov', `-fps_mode passthrough ${lossless}`)).whyWhole)).toContain('-enc_time_base');
  });

  it('keep their times in the join, although their results have different time bases', async () => {
    const { context, contents, sh, cut } = await studio();
    await sh(`${ffmpeg} ${sources} ${h264(1)} in.mp4; ${ffmpeg} -i in.mp4 ${lossless} local.mp4`);
    const { pieces, ...details } = await cut('in.mp4', lossless);
    const results = pieces.map((_, at) => `result${at}.mp4`);
    for (const [at, piece] of (pieces as string[]).entries())
      await sh(`${ffmpeg} -i ${piece} ${lossless} -video_track_timescale ${at === 1 ? 15360 : 30000} ${results[at]}`);
    const split = { first: 0, count: 3, source: { absolute: '', bytes: 0, modifiedMs: 0 }, ...details };
    await mediaFormat.join(results, 'joined.mp4', split, context);
    expect(await contents('joined.mp4', '1001/30000')).toEqual(await contents('local.mp4', '1001/30000'));
  });

  it('are not made for a command that copies the picture, and a long film that is not cut says why', async () => {
    const { sh, cut, remarks } = await studio();
    await sh(`${ffmpeg} ${sources} ${h264(1)} open.mp4; ${ffmpeg} ${sources} -g 9999 -sc_threshold 0 one-group.mp4`);
    const size = { unit: 'parts', amount: 4 } as const;
    for (const copy of ['-c copy', '-c:V copy'])
      expect(english((await cut('open.mp4', copy, { size })).whyWhole)).toContain('open groups of pictures');
    expect((await cut('one-group.mp4', lossless, { size })).pieces).toEqual([]);
    expect(remarks).toEqual([expect.stringContaining('one-group.mp4 is processed whole')]);
  });
});
