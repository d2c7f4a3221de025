/** A process's command line and a sample of what it has printed so far. */
export interface OutputSample {
  readonly command: string;
  /** The first part of the output. */
  readonly begin: string;
  /** The last part of the output. */
  readonly end: string;
}

/** Derives a percentage from the ordinary output of known tools. Returns null if none is recognised. */
export function parseToolProgress(sample: OutputSample): number | null {
  for (const read of [ffmpeg, blender, rsync, pytest]) {
    const percent = read(sample);
    if (percent !== null && percent >= 0 && percent <= 100) return Math.round(percent * 10) / 10;
  }
  return null;
}

const lastMatch = (text: string, pattern: RegExp): readonly string[] | null =>
  [...text.matchAll(pattern)].at(-1) ?? null;

/** Compares `time=00:00:17.50 bitrate=…` with the `Duration: 00:01:23.45, …` of the longest input. */
function ffmpeg({ begin, end }: OutputSample): number | null {
  const at = lastMatch(end, /\btime=(\d+):(\d\d):(\d\d\.\d+) bitrate=/g);
  if (at === null) return null;
  const lengths = [...begin.matchAll(/^ *Duration: (\d+):(\d\d):(\d\d\.\d+),/gm)].map(secondsOf);
  return lengths.length === 0 ? null : (100 * secondsOf(at)) / Math.max(...lengths);
}

const secondsOf = ([, hours, minutes, seconds]: readonly string[]): number =>
  3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);

/**
 * Parses `Fra:12 Mem:… | Sample 32/128`: the progress within one frame, and that frame's position in the command's
 * frame range.
 */
function blender({ command, end }: OutputSample): number | null {
  const [line, frame] = lastMatch(end, /^.*\bFra: ?(\d+)\b.*$/gm) ?? [];
  if (line === undefined) return null;
  const [, done = 0, all = 1] = /\b(?:Sample|Rendered) (\d+)\/(\d+)\b/.exec(line) ?? [];
  const part = /\| Finished$/.test(line) ? 1 : Number(done) / Number(all);
  const [first, final] = parseFrameRange(command) ?? [];
  if (first === undefined || final === undefined) return null;
  return (100 * (Number(frame) - first + part)) / (final - first + 1);
}

function parseFrameRange(command: string): readonly [number, number] | null {
  const [, one, until = one] = / (?:-f|--render-frame) (\d+)(?:\.\.(\d+))?(?= |$)/.exec(command) ?? [];
  if (one !== undefined) return [Number(one), Number(until)];
  const start = / (?:-s|--frame-start) (\d+)/.exec(command)?.[1];
  const end = / (?:-e|--frame-end) (\d+)/.exec(command)?.[1];
  return start === undefined || end === undefined ? null : [Number(start), Number(end)];
}

/**
 * Parses `1,800,000  15%  7.95MB/s  0:00:07 (xfr#6, to-chk=34/41)`. With `--info=progress2` the percentage covers the
 * whole transfer. With `--progress` it covers one file, so the count of files left to check is used instead.
 */
function rsync({ command, end }: OutputSample): number | null {
  const isOfAll = command.includes('progress2');
  const lines =
    /^ +[\d.,]+[KMGTP]? +(\d+)% +[\d.,]+[kKMGT]?B\/s +\d+:\d\d:\d\d(?: \(xfr#\d+, to-chk=(\d+)\/(\d+)\))? *$/gm;
  const found = [...end.matchAll(lines)].findLast(([, , left]) => isOfAll || left !== undefined);
  if (found === undefined) return null;
  const [, percent, left, all] = found;
  return isOfAll ? Number(percent) : 100 - (100 * Number(left)) / Number(all);
}

/** Parses `test_a.py ......  [ 42%]`, and CMake builds, which print the same percentage at the start of a line. */
const pytest = ({ end }: OutputSample): number | null => {
  const found = lastMatch(end, /^\[ *(\d+)%\] | \[ *(\d+)%\]$/gm);
  return found === null ? null : Number(found[1] ?? found[2]);
};
