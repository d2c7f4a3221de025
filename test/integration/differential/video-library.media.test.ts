/** The video recipe's results are compared with their sources, whole and in pieces. */
import { describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { household } from '../large-work/household.ts';

const { folder, tasksOf } = household(['ada', 'bob'], { slots: 1 });

const ffmpeg = 'ffmpeg -nostdin -v error';
const clip = '-f lavfi -i testsrc2=s=96x64:r=5:d=7 -f lavfi -i sine=d=7:r=8000';
const date = '-metadata creation_time=2020-05-06T07:08:09Z';
const probe = (entries: string, file: string): string =>
  `ffprobe -v error -of csv=p=0 -show_entries ${entries} ${file}`;
const convert = (flags: string): string => `skein submit --saved videos ${flags} --wait 2>&1`;

const files = {
  's.srt': '1\n00:00:01,000 --> 00:00:06,000\nAcross a cut\n',
  'font.ttf': 'font',
  chapters:
    ';FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=4\ntitle=One\n[CHAPTER]\nTIMEBASE=1/1\nSTART=4\nEND=6\ntitle=Two\n',
};
const bitmapSubtitles = String.raw`printf 'PG\0\1\0\0\0\0\0\0\26\0\13\0\140\0\100\20\0\0\200\0\0\0PG\0\1\0\0\0\0\0\0\200\0\0' > s.sup`;
const film = [
  `${bitmapSubtitles}; ${ffmpeg} ${clip} -i s.sup -i s.srt -i chapters -map 0 -map 1 -map 1 -map 2 -map 3 -g 5 -c:a flac -c:s copy`,
  `-attach font.ttf -metadata:s:t mimetype=font/ttf ${date} -metadata title=Film -metadata:s:a language=eng`,
  '-metadata:s:a:1 language=ger -metadata:s:a:1 title=Regie -disposition:a:0 0 -disposition:a:1 default film.mkv',
].join(' ');

describe.skipIf(!isUsable('ffmpeg'))('the video recipe', { timeout: 120_000 }, () => {
  it.each([
    ['--on bob', 'avc1', false],
    ['codec=hevc', 'hvc1', true],
    ['codec=av1', 'av01', true],
  ])('keeps or names each part of a film with %s', async (flags, tag, isSplit) => {
    const { sh } = await folder(files);
    expect(await sh(`${film}; ${convert(flags)}`)).toMatch(
      /film\.mkv: .*file: subtitle track \(hdmv_pgs_subtitle\), attachment \(font\.ttf\)\./,
    );
    expect((await tasksOf('last')).length > 1).toBe(isSplit);
    const entries =
      'stream_tags=language:stream_disposition=default:chapter=start_time:chapter_tags:format_tags=creation_time,title';
    const parts = (file: string, subtitles: number) =>
      sh(
        `${probe(entries, file)} -select_streams a | tr , '\\n' | grep .; ${ffmpeg} -i ${file} -map 0:s:${subtitles} -f srt -`,
      ).then((text) => text.replace(/^(2020\S+)\n(Film)$/m, '$2\n$1'));
    expect(await parts('film-1080p.mp4', 0)).toBe(await parts('film.mkv', 1));
    expect(
      await sh(probe('stream=codec_tag_string,nb_read_frames:stream_tags=handler_name -count_frames', '*.mp4')),
    ).toMatch(new RegExp(`^${tag},35,.*\n.*\nmp4a,\\d+,Regie`));
  });

  it.each(['--on bob', ''])('keeps a phone’s date and place, and names its data track (%s)', async (flags) => {
    const { sh } = await folder();
    const place = '-metadata com.apple.quicktime.location.ISO6709=+48.8577+002.2950/';
    await sh(`${ffmpeg} ${clip} -g 5 ${date} ${place} -movflags use_metadata_tags+rtphint phone.mov`);
    expect(await sh(convert(flags))).toMatch(/phone\.mov: .*data track \(rtp/);
    const tags = await sh(`${probe('format_tags', '*.mp4')} -of flat`);
    for (const tag of ['creation_time="2020-05-06T07:08:09', 'location="+48.8577', 'ISO6709="+48.8577'])
      expect(tags).toContain(tag);
  });

  it('deinterlaces only what is interlaced, and names a second picture', async () => {
    const { sh } = await folder();
    const combed = `${ffmpeg} -f lavfi -i "color=s=64x64:r=25:d=0.4,geq='40+160*mod(Y+N,2)':128:128"`;
    const said =
      await sh(`${combed} -vf setfield=tff -flags +ildct -q 2 tv.mts; ${combed} -field_order bb -c:v ffvhuff tape.mkv
      ${combed} -map 0 -map 0 lines.mkv; ${convert('')}`);
    expect(said).toMatch(/lines\.mkv: .*further video track/);
    const contrast = async (name: string): Promise<number> => {
      const pixels = await sh(
        `${ffmpeg} -i ${name}-1080p.mp4 -ss 0.2 -frames 1 -vf format=gray,crop=1:2 -f rawvideo - | od -An -tu1`,
      );
      return Math.abs(
        pixels
          .split(/ +/)
          .map(Number)
          .reduce((upper, lower) => upper - lower),
      );
    };
    expect(await contrast('tv')).toBeLessThan(30);
    expect(await contrast('tape')).toBeLessThan(30);
    expect(await contrast('lines')).toBeGreaterThan(150);
  });
});
