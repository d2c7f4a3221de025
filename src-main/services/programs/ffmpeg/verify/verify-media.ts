import { msg } from '../../../../../shared/language/msg.ts';
import { checkLog, nameLosses, requireWholeResult } from '../../checks/common-checks.ts';
import { findContainerDamage } from '../../checks/container-damage.ts';
import type { Conversion } from '../../conversion.ts';
import { isAudio, isVideo } from '../media-probe.ts';
import { isFitted } from '../mp4-tracks.ts';
import { fitVideoCommand } from './fit-video-command.ts';
import { lengthDifferences } from './length-differences.ts';
import { countedLengths, findShortTrack, lengthsOf, statedLengths, type MediaLengths } from './media-lengths.ts';
import { lossesInLog, unusedSound } from './media-losses.ts';

const lostPicture =
  /corrupt decoded frame|concealing \d+ DC|error while decoding MB|Invalid NAL unit size|cu_qp_delta \S+ is outside the valid range|invalid as first byte of an EBML number/;
/** A recording that was cut without encoding it again may begin like this, so it is only named. */
const missingReference =
  /Could not find ref with POC|Error constructing the frame RPS|Missing reference picture|reference picture missing during reorder|Requested reference \d+ not available|Not all references available/;
const undecodedPacket =
  /(?:Error while decoding stream|Error submitting packet to decoder|Decoding error).*(?:\s+Last message repeated (\d+))?/g;
/** A recording may start and stop within a packet, and a tag after the last one looks like another. */
const undecodedPacketsMax = 2;

/** FFmpeg skips what it cannot decode and exits with 0. With `-xerror` it would also stop at harmless flaws. */
export function checkDecoding(conversion: Conversion, stderr: string): void {
  // What comes before is from probing, which may start in the middle of a frame. Indented lines are tags.
  const log = stderr.slice(Math.max(0, stderr.search(/^Stream mapping:/m))).replace(/^ .*: .*/gm, '');
  checkLog(conversion, log, lostPicture);
  const hasPicture = isVideo(conversion.result);
  if (hasPicture && /New video stream/.test(log)) conversion.damaged(msg('verify.appended'));
  if (hasPicture && missingReference.test(log)) conversion.remark(msg('verify.missingReferences'));
  nameLosses(conversion, lossesInLog(log, hasPicture));
  const count = [
    ...log.replace(/Invalid UTF-8 in decoded subtitles.*\s+Error.*/g, '').matchAll(undecodedPacket),
  ].reduce((sum, [, repeats = 0]) => sum + 1 + Number(repeats), 0);
  if (count > undecodedPacketsMax) conversion.damaged(msg('verify.undecoded', { count }));
  if (count > 0 || /corrupt input packet|File ended prematurely/.test(log)) conversion.remark(msg('verify.smallFlaw'));
}

export async function inspectSource(conversion: Conversion): Promise<MediaLengths | null> {
  const damage = await findContainerDamage(await conversion.locate(conversion.source));
  if (damage !== null) conversion.damaged(damage);
  const source = await statedLengths(conversion, conversion.source);
  if (source === null) conversion.remark(msg('verify.noProbe'));
  return source;
}

export const isSilent = (source: MediaLengths | null): boolean =>
  source !== null && lengthsOf(source, 'audio').length === 0;

export async function verifyMedia(conversion: Conversion): Promise<void> {
  const types = isAudio(conversion.result) ? ['audio'] : ['video', 'audio'];
  const source = conversion.isPiece ? null : await inspectSource(conversion);
  if (!types.includes('video') && isSilent(source)) return conversion.remark(msg('verify.noSound'));
  let keepsFrames = false;
  const log = await conversion.run((argv) => {
    keepsFrames = isFitted(argv) && argv.includes('passthrough');
    return isFitted(argv) ? fitVideoCommand(argv, conversion) : argv;
  });
  checkDecoding(conversion, log);
  if (!types.includes('video')) nameLosses(conversion, await unusedSound(conversion, log));
  await requireWholeResult(conversion);
  if (source !== null) await compareLengths(conversion, source, { log, types, keepsFrames });
  else if (conversion.isPiece && types.includes('video') && log.includes(': Audio: '))
    await compareSoundOfPiece(conversion, log);
}

/** Counts a source's packets once, and refuses nothing. */
function counterOf(conversion: Conversion, source: MediaLengths, known?: MediaLengths): () => Promise<MediaLengths> {
  let counted = known;
  return async () => (counted ??= await countedLengths({ ...conversion, damaged: () => undefined }, source));
}

async function compareLengths(
  conversion: Conversion,
  source: MediaLengths,
  {
    log,
    types,
    keepsFrames,
  }: { readonly log: string; readonly types: readonly string[]; readonly keepsFrames: boolean },
): Promise<void> {
  const result = await statedLengths(conversion, conversion.result);
  if (result === null) return;
  const counted = findShortTrack(source, result, types) === null ? undefined : await countedLengths(conversion, source);
  const short = counted && findShortTrack(counted, await countedLengths(conversion, result), types);
  if (short) return conversion.damaged(msg('verify.resultShort', short));
  const countSource = counterOf(conversion, source, counted);
  for (const text of await lengthDifferences(log, { source, result, countSource, keepsFrames }))
    conversion.remark(text);
}

/** A video's first piece has all of its sound. The join checks the length of the picture. */
async function compareSoundOfPiece(conversion: Conversion, log: string): Promise<void> {
  const piece = await statedLengths(conversion, conversion.source);
  const result = piece && (await statedLengths(conversion, conversion.result));
  if (piece === null || result === null) return;
  const source = { ...piece, tracks: piece.tracks.filter(({ type }) => type === 'audio') };
  const lengths = { source, result, countSource: counterOf(conversion, source), keepsFrames: false };
  for (const text of await lengthDifferences(log, lengths)) conversion.remark(text);
}
