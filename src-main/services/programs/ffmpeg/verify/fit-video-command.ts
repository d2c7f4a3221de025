/** Fits the video recipe's command to one file and to the installed FFmpeg. Only the worker is sure to have FFmpeg. */
import { msg } from '../../../../../shared/language/msg.ts';
import { isInterlaced, parseMedia, probeCommand, type Stream } from '../media-probe.ts';
import { describeLosses, mainPicture, mp4Tracks } from '../mp4-tracks.ts';
import type { Conversion } from '../../conversion.ts';
import { lossesInTracks } from './media-losses.ts';

const replacedOptions = ['-map', '-vf', '-c:v', '-crf', '-movflags'];

/** Remarks on what the result will lack. The command's last word is its result. */
export async function fitVideoCommand(argv: readonly string[], conversion: Conversion): Promise<readonly string[]> {
  const { source, probe, versionOf, remark } = conversion;
  const probed =
    conversion.probed === undefined ? await probe(probeCommand(source)) : { exitCode: 0, stdout: conversion.probed };
  if (probed?.exitCode !== 0) {
    remark(msg('split.tracksUnknown'));
    return argv;
  }
  const valueOf = (option: string): string | undefined => argv.find((_, at) => argv[at - 1] === option);
  const media = parseMedia(probed.stdout);
  const picture = mainPicture(media);
  const { options, lost } = mp4Tracks(media, !(await versionOf('ffmpeg'))?.startsWith('4.'));
  const inTracks = await lossesInTracks(conversion, media, valueOf('-c:v') ?? 'h264');
  for (const text of [lost, inTracks].flatMap(describeLosses)) remark(text);
  const pictureOptions =
    picture === undefined
      ? []
      : [
          ...['-filter:0', withFieldOrder(valueOf('-vf') ?? 'null', picture)],
          ...[
            '-c:0',
            ...(await encoder(valueOf('-c:v') ?? 'h264', Number(valueOf('-crf') ?? 23), picture, conversion)),
          ],
        ];
  const others = argv.filter(
    (word, at) => !replacedOptions.includes(word) && !replacedOptions.includes(argv[at - 1] ?? ''),
  );
  return others.toSpliced(-1, 0, ...pictureOptions, ...options);
}

/** Broadcast and camcorder codecs mark each interlaced frame. For others, only the container may know. */
const withFieldOrder = (filters: string, picture: Stream): string =>
  isInterlaced(picture) && !/^(h264|hevc|mpeg2video|dvvideo|vc1|prores)$/.test(picture.codec_name ?? '')
    ? `setfield=${picture.field_order?.[0] ?? ''}ff,${filters}`
    : filters;

const svtPixelsMin = 64;

/** The encoder and its options. `crf` is on x264's scale, and is converted to give about the same quality. */
async function encoder(
  codec: string,
  crf: number,
  { width = 0, height = 0 }: Stream,
  { versionOf, hasFeature }: Conversion,
): Promise<readonly string[]> {
  // Apple's players need the tag. Without x265's list of settings, all pieces of a file have the same header.
  if (codec === 'hevc')
    return ['libx265', '-crf', String(Math.min(51, crf + 2)), '-tag:0', 'hvc1', '-x265-params', 'info=0'];
  if (codec !== 'av1') return [codec === 'h264' ? 'libx264' : codec, '-crf', String(crf)];
  const quality = String(Math.min(63, Math.round(crf * 1.45)));
  // SVT-AV1 is several times faster, but FFmpeg passes -crf to it only from 5.1 on.
  const isOld = /^(4\.|5\.0)/.test((await versionOf('ffmpeg')) ?? '');
  const suitsSvt = !isOld && Math.min(width, height) >= svtPixelsMin && (await hasFeature('ffmpeg', 'libsvtav1'));
  return suitsSvt || !(await hasFeature('ffmpeg', 'libaom-av1'))
    ? ['libsvtav1', isOld ? '-qp' : '-crf', quality, '-preset', '8']
    : [
        'libaom-av1',
        '-crf',
        quality,
        '-b:0',
        '0',
        '-cpu-used',
        '6',
        '-row-mt',
        '1',
        '-g',
        '250',
        '-strict',
        'experimental',
      ];
}
