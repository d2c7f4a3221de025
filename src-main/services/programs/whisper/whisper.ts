import { stat } from 'node:fs/promises';
import { basename, dirname, extname, join, posix } from 'node:path';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { renameFile } from '../../../os/single-files.ts';
import { nameLosses } from '../checks/common-checks.ts';
import type { Conversion } from '../conversion.ts';
import { countedLengths } from '../ffmpeg/verify/media-lengths.ts';
import { unusedSound } from '../ffmpeg/verify/media-losses.ts';
import { checkDecoding, inspectSource, isSilent } from '../ffmpeg/verify/verify-media.ts';
import type { Program } from '../program.ts';

export const whisperProgram: Program = {
  name: 'whisper',
  installation: {
    title: 'Whisper',
    homepage: 'https://github.com/openai/whisper#setup',
    brew: 'openai-whisper',
    otherwise: 'pipx install openai-whisper',
  },
  peakMegabytes: () => 2_000,
  verify: verifyTranscript,
};

async function verifyTranscript(conversion: Conversion): Promise<void> {
  const { source, result, probe, locate, remark } = conversion;
  const stated = await inspectSource(conversion);
  if (isSilent(stated)) return remark(msg('verify.noSound'));
  if (stated !== null) await countedLengths(conversion, stated);
  // Whisper hides FFmpeg's messages, and decoding twice costs little beside transcribing.
  const decoded = await probe(['ffmpeg', '-nostdin', '-nostats', '-i', source, '-vn', '-sn', '-f', 'null', '-']);
  checkDecoding(conversion, decoded?.stderr ?? '');
  nameLosses(conversion, await unusedSound(conversion, decoded?.stderr ?? ''));
  await conversion.run();
  // Whisper has no option for the name, and would give take.mov and take.wav the same.
  const written = await locate(`${posix.dirname(result)}/${posix.parse(source).name}${extname(result)}`);
  if ((await stat(toFsPath(written))).size === 0) remark(msg('verify.noSpeech'));
  await renameFile(toFsPath(written), toFsPath(join(dirname(written), basename(result))));
}
