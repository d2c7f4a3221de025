import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
/** Two encodings of one frame are closer than this; different frames of the generated videos are not. */
const psnrMin = 35;

/** Throws unless each result equals the local one. A video that was encoded in pieces must show the same frames. */
export async function verifyResults(
  names: readonly string[],
  folder: string,
  referenceFolder: string,
  comparesTimes = false,
): Promise<void> {
  for (const name of names) {
    const actual = join(folder, name);
    const expected = join(referenceFolder, name);
    if ((await readFile(actual)).equals(await readFile(expected))) continue;
    if (!name.endsWith('.mp4')) throw new Error(`${name} differs from the local result`);
    const has = await describeTracks(actual);
    const wants = await describeTracks(expected);
    if (has !== wants) throw new Error(`${name} has ${has}; the local result has ${wants}`);
    if (comparesTimes) await verifyFrameTimes(name, actual, expected);
    const filter = '[0:v]settb=1,setpts=N[a];[1:v]settb=1,setpts=N[b];[a][b]psnr';
    const { stderr } = await run('ffmpeg', ['-i', actual, '-i', expected, '-an', '-lavfi', filter, '-f', 'null', '-']);
    const worst = /PSNR .* min:(\S+)/.exec(stderr)?.[1];
    if (worst !== 'inf' && !(Number(worst) >= psnrMin))
      throw new Error(`a frame of ${name} differs from the local result (PSNR ${worst} dB)`);
  }
}

async function verifyFrameTimes(name: string, actual: string, expected: string): Promise<void> {
  const has = await frameTimes(actual);
  const wants = await frameTimes(expected);
  if (has.length !== wants.length)
    throw new Error(`${name} shows ${has.length} frames; the local result shows ${wants.length}`);
  const at = has.findIndex((time, index) => time !== wants[index]);
  if (at >= 0) throw new Error(`frame ${at} of ${name} is at ${has[at]} s; in the local result, at ${wants[at]} s`);
}

/** The times of the frames that a player shows. */
async function frameTimes(file: string): Promise<string[]> {
  const entries = ['-select_streams', 'V', '-show_entries', 'frame=pts_time'];
  const { stdout } = await run('ffprobe', ['-v', 'error', '-of', 'json=c=1', ...entries, file], { maxBuffer: 2 ** 26 });
  return (JSON.parse(stdout) as { frames: { pts_time: string }[] }).frames.map((frame) => frame.pts_time);
}

async function describeTracks(file: string): Promise<string> {
  const entries = 'stream=codec_name,width,height,nb_frames,duration';
  const { stdout } = await run('ffprobe', ['-v', 'error', '-of', 'json', '-show_entries', entries, file]);
  const { streams } = JSON.parse(stdout) as { streams: Record<string, string>[] };
  return streams
    .map(({ codec_name: codec, width, height, nb_frames: frames, duration }) => {
      const picture = width === undefined ? '' : ` in ${frames} frames of ${width}x${height}`;
      return `${Number(duration).toFixed(1)} s of ${codec}${picture}`;
    })
    .join(' and ');
}
