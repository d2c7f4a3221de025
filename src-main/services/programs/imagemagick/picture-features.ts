import { forEachConcurrently } from '../../common/concurrency.ts';
import { openBytes } from '../checks/file-bytes.ts';
import type { Features } from '../program.ts';
import { hasSharedParts } from './heif-metadata.ts';

/** A grey square. ImageMagick lists HEIC even where its library has no decoder, so only reading a picture tells. */
const heicSample =
  'AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAT9tZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAAA5waXRtAAAAAAABAAAAImlsb2MAAAAAREAAAQABAAAAAAFjAAEAAAAAAAAAFgAAACNpaW5mAAAAAAABAAAAFWluZmUCAAAAAAEAAGh2YzEAAAAAv2lwcnAAAAChaXBjbwAAAHVodmNDAQNwAAAAAAAAAAAAHvAA/P34+AAADwMgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQCEAAQAoQgEBA3AAAAMAkAAAAwAAAwAeoCCBBZbqSSmubAgAAAMACAAAAwAIQCIAAQAHRAHBcrAiQAAAABRpc3BlAAAAAAAAAEAAAABAAAAAEHBpeGkAAAAAAwgICAAAABZpcG1hAAAAAAAAAAEAAQOBAoMAAAAebWRhdAAAABIoAa8TgOWW0c//JUfzC9uiptg=';

/** The same square with a gain map that two pictures share, as since iOS 18. libheif before 1.18 rejects it (strukturag/libheif #1190). */
const sharedGainMapSample =
  'AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAd5tZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAAA5waXRtAAAAAAABAAAAOmlsb2MAAAAARAAAAwABAAAAAQAAAgIAAAAWAAIAAAABAAACAgAAABYAAwAAAAEAAAICAAAAFgAAAE1paW5mAAAAAAADAAAAFWluZmUCAAAAAAEAAGh2YzEAAAAAFWluZmUCAAABAAIAAGh2YzEAAAAAFWluZmUCAAABAAMAAGh2YzEAAAAAHGlyZWYAAAAAAAAAEGF1eGwAAwACAAEAAgAAAQBpcHJwAAAA1WlwY28AAAB1aHZjQwEDcAAAAAAAAAAAAB7wAPz9+PgAAA8DIAABABhAAQwB//8DcAAAAwCQAAADAAADAB66AkAhAAEAKEIBAQNwAAADAJAAAAMAAAMAHqAggQWW6kkprmwIAAADAAgAAAMACEAiAAEAB0QBwXKwIkAAAAAUaXNwZQAAAAAAAABAAAAAQAAAABBwaXhpAAAAAAMICAgAAAA0YXV4QwAAAAB1cm46Y29tOmFwcGxlOnBob3RvOjIwMjA6YXV4OmhkcmdhaW5tYXAAAAAAI2lwbWEAAAAAAAAAAwABA4ECgwACA4ECgwADBIECg4QAAAAebWRhdAAAABIoAa8TgOWW0c//JUfzC9uiptg=';

const pictureSamples = new Map(Object.entries({ heic: heicSample, 'heic-ios18': sharedGainMapSample }));

/** Forms ask again with every change, so a larger library is assumed to have a recent photo. */
const inspectedPhotosMax = 1_000;

export const pictureFeatures: Features = {
  usual: 'jpeg',
  test(format) {
    const sample = pictureSamples.get(format);
    return sample === undefined
      ? { argv: ['convert', '-list', 'format'], line: `\\s*${format}\\*?\\s+(\\S+\\s+)?[r-]w[+-] ` }
      : { argv: ['convert', `inline:data:image/heic;base64,${sample}`, '-format', '%w', 'info:'], line: '64' };
  },
  async needed(named, files) {
    const photos = files.filter(({ path }) => /\.hei[cf]$/i.test(path));
    if (photos.length === 0) return named;
    let isRecent = photos.length > inspectedPhotosMax;
    await forEachConcurrently(photos, 8, async ({ absolute }) => {
      if (!isRecent && (await isRecentPhoto(absolute))) isRecent = true;
    });
    return [...new Set([...named, isRecent ? 'heic-ios18' : 'heic'])];
  },
};

async function isRecentPhoto(path: string): Promise<boolean> {
  try {
    await using file = await openBytes(path);
    return await hasSharedParts(file);
  } catch {
    // Its task reports a file that is damaged or cannot be read.
    return false;
  }
}
