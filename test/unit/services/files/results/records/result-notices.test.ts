import { expect, it } from 'vitest';
import { english } from '../../../../../../shared/language/message.ts';
import { msg } from '../../../../../../shared/language/msg.ts';
import { countByExtension } from '../../../../../../shared/domain/count-by-extension.ts';
import { ResultNotices } from '../../../../../../src-main/services/files/results/records/result-notices.ts';

it('groups notices by kind, counts each file once, and puts the worst first', () => {
  const notices = new ResultNotices();
  const add = (file: string, text: unknown) => notices.add(`${file}: ${String(text)}`);
  for (let clip = 0; clip < 60; clip++) {
    add(`${clip % 30}.mov`, msg('verify.sensorData'));
    add(`${clip}.mkv`, msg('split.notInMp4', { parts: msg('split.lostSound', { track: `dts, ${clip}` }) }));
  }
  add('a: b.mov', msg('split.notInMp4', { parts: msg('verify.transparency') }));
  add('last.mov', msg('verify.fewerFrames', { frames: 1, expected: 9 }));
  expect(english(notices.shown)).toEqual([
    expect.stringMatching(/^last.mov: The result has 1 of/),
    expect.stringMatching(/^60 files \(0.mkv, 1.mkv, .*, 19.mkv, …\) have a notice like this: 0.mkv: .*dts, 0/),
    expect.stringMatching(/^a: b.mov: .*transparency/),
    expect.stringMatching(/^30 files \(0.mov, 1.mov, 2.mov, …\): The phone’s sensor data/),
  ]);
});

it('counts skipped files by extension', () => {
  expect(countByExtension(['a/notes', 'x.CR3', 'b.xmp', 'y.cr3', 'c.d/README'])).toBe(
    '2 × .cr3 (x.CR3, y.cr3), a/notes, b.xmp, c.d/README',
  );
});
