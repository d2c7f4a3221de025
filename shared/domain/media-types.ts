/** Image formats that every browser displays and that cannot contain executable content. */
const pictures = new Map([
  ['png', 'image/png'],
  ['jpg', 'image/jpeg'],
  ['jpeg', 'image/jpeg'],
  ['gif', 'image/gif'],
  ['webp', 'image/webp'],
  ['avif', 'image/avif'],
  ['bmp', 'image/bmp'],
]);

/** Videos in the two container families that support seeking without reading the whole file. */
const videos = new Map([
  ['mp4', 'video/mp4'],
  ['m4v', 'video/mp4'],
  ['mov', 'video/quicktime'],
  ['webm', 'video/webm'],
  ['mkv', 'video/x-matroska'],
]);

/** Formats that applications only display or play. */
const safeTypes = new Map([
  ...pictures,
  ...videos,
  ['txt', 'text/plain; charset=utf-8'],
  ['log', 'text/plain; charset=utf-8'],
  ['csv', 'text/csv; charset=utf-8'],
  ['pdf', 'application/pdf'],
  ['mp3', 'audio/mpeg'],
  ['flac', 'audio/flac'],
  ['wav', 'audio/wav'],
]);

const extensionOf = (name: string): string => /\.([^./\\]+)$/.exec(name)?.[1]?.toLowerCase() ?? '';

export const isPicture = (name: string): boolean => pictures.has(extensionOf(name));

export const isVideo = (name: string): boolean => videos.has(extensionOf(name));

/**
 * Returns the media type of a file that is safe to open even if untrusted; null for all others, including HTML and
 * executables.
 */
export const safeMediaType = (name: string): string | null => safeTypes.get(extensionOf(name)) ?? null;
