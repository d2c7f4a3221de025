/** Runs recipes on a library that gains and loses files between jobs. */
import { describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { household } from '../large-work/household.ts';

describe.skipIf(process.platform !== 'linux' || !isUsable('ffmpeg'))('a growing library', { timeout: 120_000 }, () => {
  const { folder } = household(['ada']);

  it('keeps the names of a watch’s results, and shows what it left out', async () => {
    const { sh } = await folder();
    await sh('ffmpeg -nostdin -f lavfi -i testsrc=s=64x48:d=1 -f lavfi -i sine=d=1 clip.mov .later.mkv -an mute.mp4');
    await sh("skein submit --saved audio --name sounds --watch '*.{mov,mkv,mp4}'");
    const results = () => sh('echo *.mp3');
    const show = () => sh('skein plan show sounds 2>&1');
    await expect.poll(results, { timeout: 60_000 }).toBe('clip.mp3');
    await sh('mv clip.mov .first.mov; mv .later.mkv clip.mkv');
    await expect.poll(results, { timeout: 60_000 }).toContain('clip-mkv.mp3');
    expect(await show()).toMatch(/unreadable: \.first\.mov.*mute\.mp4: This file has no sound/s);
    await sh('skein plan remove sounds; skein wait last; mv .first.mov clip.mov');
    expect(await sh('skein submit --saved audio --new-only 2>&1')).toContain('Nothing is new');
  });

  it('avoids the name of a result that is still to come, and names hidden files', async () => {
    const { sh } = await folder();
    await sh('touch a.x a.y .b');
    const job = "--output '{unique}.out' -- sh -c 'sleep 600' {file} {unique}.out";
    const waiting = await sh(`skein submit --each-file a.x ${job}`);
    expect(await sh(`skein submit --dry-run --each-file a.y ${job}`)).toContain('a-y.out');
    await sh(`skein cancel ${waiting}`);
    expect(await sh('skein submit --saved compress --dry-run 2>&1')).toContain('unreadable: .b');
  });
});
