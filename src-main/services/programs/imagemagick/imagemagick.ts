import type { Program } from '../program.ts';
import { pictureFeatures } from './picture-features.ts';
import { verifyPicture } from './verify-picture.ts';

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
  verify: verifyPicture,
};
