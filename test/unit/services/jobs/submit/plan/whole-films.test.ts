import { describe, expect, it } from 'vitest';
import { english } from '../../../../../../shared/language/message.ts';
import { withPieces } from '../../../../../../src-main/services/jobs/submit/plan/split-files.ts';
import { isVideo } from '../../../../../../src-main/services/programs/ffmpeg/media-probe.ts';

const film = { path: 'film.mov', bytes: 2 ** 30 };
const clip = { path: 'clip.mov', bytes: 1_000 };

async function remarksFor(items: object[], machines: number, output = 'small.mp4') {
  const plan = { items, taskCount: items.length, spec: { argv: ['ffmpeg'], outputs: [output] } };
  const options = { split: 'auto', machines: Array.from({ length: machines }, () => ({ slots: 1 })) };
  const result = await withPieces({ pieces: { isWorthSplitting: isVideo } } as never, plan as never, options as never);
  expect(result.plan).toBe(plan);
  return result.remarks.map((remark) => english(remark));
}

describe('a long film that runs whole', () => {
  it.each([
    ['No other machine can run this job now.', [{ file: film }], 1],
    ['There are enough files to keep all machines busy.', [{ file: clip }, { file: film }], 2],
    ['Each task has a batch of files.', [{ file: clip, namedFiles: [film], more: [{}] }], 2],
  ])('says why: %s', async (reason, items, machines) => {
    expect(await remarksFor(items, machines)).toEqual([`film.mov is processed whole, on one machine: ${reason}`]);
  });

  it('is the only file that is worth a remark', async () => {
    expect(await remarksFor([{ file: clip }], 1)).toEqual([]);
  });
});
