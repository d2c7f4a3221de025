import { lastMatch } from '../../common/last-match.ts';
import type { OutputSample } from '../program.ts';

/**
 * Parses `Fra:12 Mem:… | Sample 32/128`: the progress within one frame, and that frame's position in the command's
 * frame range.
 */
export function blenderProgress({ command, end }: OutputSample): number | null {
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
