/** Generates the inputs, which are the same in every run. Their sizes are unequal and unrelated to their names' order. */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { timeShell } from '../files/time-shell.ts';
import { stepLimitMs } from './options.ts';

/** Spreads numbers evenly over [0, 1) in an irregular order: the fractional parts of multiples of the golden ratio. */
const spread = (index: number): number => ((index + 1) * 0.618_033_988_75) % 1;

/** Many small values and few large ones, as with the sizes of real files. */
const logUniform = (index: number, min: number, max: number): number => min * (max / min) ** spread(index);

/** Runs FFmpeg once per list of arguments, on a fractal picture, which has detail at every scale like a photo. */
async function render(folder: string, runs: readonly string[]): Promise<void> {
  const lines = [
    'convert -seed 1 -size 2400x1600 plasma:fractal -blur 0x1 -depth 8 scene.ppm',
    ...runs.map((args) => `ffmpeg -nostdin -v error -framerate 30 -i scene.ppm ${args}`),
    'rm scene.ppm',
  ];
  await timeShell(`cd "$1" && ${lines.join(' && ')}`, [folder], stepLimitMs);
}

/** JPEG photos of 3 to 20 megapixels, with sensor noise. */
export function writePhotos(folder: string): Promise<void> {
  const photos = Array.from({ length: 36 }, (_, index) => {
    const height = 6 * Math.round(Math.sqrt(logUniform(index, 3e6, 20e6) * 0.75) / 6);
    const filters = `crop=1600:1200:${20 * index}:${10 * index},scale=-2:${height},format=yuvj420p,noise=c0s=9:c0_seed=${index}`;
    return `-vf ${filters} -q:v 2 IMG_${1000 + index}.jpg`;
  });
  return render(folder, photos);
}

/** A camera pan with sound, in H.264 at 10 Mbit/s with a key frame every second. */
function video(name: string, size: string, seconds: number, seed: number): string {
  const pan = `crop=${size}:560+500*sin(t/7+${seed}):440+400*cos(t/9+${seed})`;
  const picture = `-vf 'format=yuv420p,loop=-1:1,${pan},noise=c0s=5:c0f=t' -c:v libx264 -preset ultrafast -b:v 10M -g 30`;
  return `-f lavfi -i sine=${300 + 10 * seed} -t ${seconds.toFixed(1)} ${picture} -c:a aac ${name}`;
}

export const writeFilm = (folder: string): Promise<void> => render(folder, [video('film.mov', '640:360', 60, 0)]);

export function writeClips(folder: string): Promise<void> {
  const clip = (index: number): string =>
    video(`MVI_${1000 + index}.mov`, '1280:720', logUniform(index, 0.6, 3), index);
  return render(folder, [...Array(18).keys()].map(clip));
}

/** Web server logs of 4 to 64 MB. */
export async function writeLogs(folder: string): Promise<void> {
  const paths = ['/api/orders', '/api/users', '/search', '/static/images', '/products', '/cart/items', '/blog'];
  // The Lehmer generator of Park and Miller.
  let state = 1;
  const below = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit;
  let ms = Date.UTC(2024, 0);
  const line = (): string =>
    `10.${below(4)}.${below(256)}.${below(256)} ${(ms += below(200))} "GET ${paths[below(paths.length)]}/${below(50_000)} HTTP/1.1" ` +
    `${below(20) === 0 ? 404 : 200} ${below(90_000)} ${below(900)}ms session=${below(2 ** 30).toString(16)}\n`;
  for (let index = 0; index < 32; index++) {
    for (let left = logUniform(index, 4e6, 64e6); left > 0;) {
      const lines = Array.from({ length: 5_000 }, line).join('');
      await appendFile(join(folder, `access-${10 + index}.log`), lines);
      left -= lines.length;
    }
  }
}

/**
 * A film as a phone writes it: HEVC with ten bits and open groups of pictures, rotated, with a variable frame rate, and trimmed by
 * an edit list. Only four groups are encoded, and then repeated. Both the pan and the picture order count repeat after these 128
 * frames, so the first group's leading frames find their references in the last one, and no group is closed.
 */
export async function writePhoneFilm(folder: string, repeats = 10): Promise<void> {
  const pan = 'crop=640:360:800+100*sin(2*PI*n/128):600+100*cos(2*PI*n/128)';
  const groups = 'keyint=32:min-keyint=32:scenecut=0:bframes=3:b-adapt=0:open-gop=1:log2-max-poc-lsb=7';
  const encoder = `-pix_fmt yuv420p10le -c:v libx265 -preset ultrafast -b:v 10M -x265-params log-level=none:${groups}`;
  const parts = '-f segment -segment_frames 29,157 part%d.nut';
  await render(folder, [`-frames:v 165 -vf 'format=yuv420p,loop=-1:1,${pan},noise=c0s=5:c0f=t' ${encoder} ${parts}`]);
  const ffmpeg = 'ffmpeg -nostdin -y -v error';
  const sound = `-f lavfi -i sine=300:d=${(repeats * 128) / 30}`;
  // The rate swings between 25 and 37 frames a second.
  const vary = (time: string): string => `${time}+0.2*sin(${time}*TB)/TB`;
  // iPhones use this time scale. `setts` miscalculates unless its input and output have the same one.
  const timescale = '-video_track_timescale 600';
  const copy = `-c copy ${timescale}`;
  const trim = `-ss 1.5 -i varied.mov ${copy}`;
  const lines = [
    `${ffmpeg} -stream_loop ${repeats - 1} -i part1.nut ${sound} -c:v copy ${timescale} -tag:v hvc1 -c:a aac steady.mov`,
    `${ffmpeg} -i steady.mov ${copy} -bsf:v 'setts=pts=${vary('PTS')}:dts=${vary('DTS')}' varied.mov`,
    // FFmpeg 6 replaced the tag with an option.
    `{ ${ffmpeg} -display_rotation 90 ${trim} film.mov 2>/dev/null || ${ffmpeg} ${trim} -metadata:s:v rotate=90 film.mov; }`,
    'rm part?.nut steady.mov varied.mov',
  ];
  await timeShell(`cd "$1" && ${lines.join(' && ')}`, [folder], stepLimitMs);
}

/** The film seven times over. */
export async function writeLongFilm(folder: string): Promise<void> {
  await render(folder, [video('short.mov', '640:360', 60, 0)]);
  const repeat =
    'ffmpeg -nostdin -v error -stream_loop 6 -an -i short.mov -f lavfi -i sine=300:d=420 -c:v copy -c:a aac film.mov';
  await timeShell(`cd "$1" && ${repeat} && rm short.mov`, [folder], stepLimitMs);
}
