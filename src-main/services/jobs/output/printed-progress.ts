/** What a program has printed so far, and the words of its command. */
export interface Printed {
  readonly command: string;
  /** The first part of its output. */
  readonly begin: string;
  /** The last part. */
  readonly end: string;
}

/** The share that a program has done by what it prints anyway, in percent. Null where that says nothing. */
export function percentIn(printed: Printed): number | null {
  for (const read of [ffmpeg, blender, rsync, pytest]) {
    const percent = read(printed);
    if (percent !== null && percent >= 0 && percent <= 100) return Math.round(percent * 10) / 10;
  }
  return null;
}

const last = (text: string, pattern: RegExp): readonly string[] | null => [...text.matchAll(pattern)].at(-1) ?? null;

/** `time=00:00:17.50 bitrate=…`, of the `Duration: 00:01:23.45, …` that its longest input has. */
function ffmpeg({ begin, end }: Printed): number | null {
  const at = last(end, /\btime=(\d+):(\d\d):(\d\d\.\d+) bitrate=/g);
  if (at === null) return null;
  const lengths = [...begin.matchAll(/^ *Duration: (\d+):(\d\d):(\d\d\.\d+),/gm)].map(secondsOf);
  return lengths.length === 0 ? null : (100 * secondsOf(at)) / Math.max(...lengths);
}

const secondsOf = ([, hours, minutes, seconds]: readonly string[]): number =>
  3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);

/** `Fra:12 Mem:… | Sample 32/128`: a part of one frame, and the frame one of those that the command names. */
function blender({ command, end }: Printed): number | null {
  const [line, frame] = last(end, /^.*\bFra: ?(\d+)\b.*$/gm) ?? [];
  if (line === undefined) return null;
  const [, done = 0, all = 1] = /\b(?:Sample|Rendered) (\d+)\/(\d+)\b/.exec(line) ?? [];
  const part = /\| Finished$/.test(line) ? 1 : Number(done) / Number(all);
  const [first, final] = framesIn(command) ?? [];
  if (first === undefined || final === undefined) return null;
  return (100 * (Number(frame) - first + part)) / (final - first + 1);
}

function framesIn(command: string): readonly [number, number] | null {
  const [, one, until = one] = / (?:-f|--render-frame) (\d+)(?:\.\.(\d+))?(?= |$)/.exec(command) ?? [];
  if (one !== undefined) return [Number(one), Number(until)];
  const start = / (?:-s|--frame-start) (\d+)/.exec(command)?.[1];
  const end = / (?:-e|--frame-end) (\d+)/.exec(command)?.[1];
  return start === undefined || end === undefined ? null : [Number(start), Number(end)];
}

/**
 * `  1,800,000  15%  7.95MB/s  0:00:07 (xfr#6, to-chk=34/41)`. With `--info=progress2` the percentage is that of everything; with
 * `--progress` it is that of one file, and those that are left to check say how far it is.
 */
function rsync({ command, end }: Printed): number | null {
  const isOfAll = command.includes('progress2');
  const lines =
    /^ +[\d.,]+[KMGTP]? +(\d+)% +[\d.,]+[kKMGT]?B\/s +\d+:\d\d:\d\d(?: \(xfr#\d+, to-chk=(\d+)\/(\d+)\))? *$/gm;
  const found = [...end.matchAll(lines)].findLast(([, , left]) => isOfAll || left !== undefined);
  if (found === undefined) return null;
  const [, percent, left, all] = found;
  return isOfAll ? Number(percent) : 100 - (100 * Number(left)) / Number(all);
}

/** `test_a.py ......  [ 42%]`; builds with CMake begin their lines so. */
const pytest = ({ end }: Printed): number | null => {
  const found = last(end, /^\[ *(\d+)%\] | \[ *(\d+)%\]$/gm);
  return found === null ? null : Number(found[1] ?? found[2]);
};
