import { msg } from '../../../../shared/language/msg.ts';
import { checkSourceEnd, nameLosses, requireWholeResult } from '../checks/common-checks.ts';
import { openBytes } from '../checks/file-bytes.ts';
import { checkPixels } from '../checks/lost-pixels.ts';
import { reject, type Conversion } from '../conversion.ts';
import type { Program } from '../program.ts';
import { colourOptions } from './picture-colours.ts';
import { pictureFeatures } from './picture-features.ts';
import { pictureLosses } from './picture-losses.ts';
import { repairWebpXmp, xmpLosses } from './xmp.ts';

/** The last bytes of a JPEG and a PNG as ImageMagick writes them, by their first. */
const endings: Readonly<Record<string, string>> = { ffd8: 'ffd9', '8950': '6082' };

async function verifyPicture(conversion: Conversion): Promise<void> {
  await checkSourceEnd(conversion);
  await using source = await openBytes(await conversion.locate(conversion.source));
  const options = await colourOptions(conversion, source);
  const log = await conversion.run((argv) => argv.toSpliced(-1, 0, ...options));
  await checkPixels(conversion, log);
  await requireWholeResult(conversion);
  const path = await conversion.locate(conversion.result);
  await using result = await openBytes(path);
  await repairWebpXmp(path, result);
  nameLosses(conversion, [
    ...(await pictureLosses(source, conversion.result)),
    ...(await xmpLosses(conversion, source, result)),
  ]);
  const ending = endings[(await result.read(0, 2)).toString('hex')];
  if (ending !== undefined && (await result.tail(2)).toString('hex') !== ending) reject(msg('verify.resultIncomplete'));
}

export const imageMagickProgram: Program = {
  name: 'convert',
  installation: {
    title: 'ImageMagick',
    apt: 'imagemagick',
    brew: 'imagemagick',
    winget: 'ImageMagick.ImageMagick',
    // Windows has a `convert` of its own.
    nameOnWindows: 'magick',
    download: { packages: ['imagemagick'], megabytes: 170 },
  },
  features: pictureFeatures,
  peakMegabytes: () => 300,
  unreadableInput:
    /no (images|pixels) defined|no decode delegate|improper image header|not a jpeg|insufficient image data|corrupt/i,
  verify: verifyPicture,
};
