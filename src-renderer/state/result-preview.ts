import type { SkeinClient } from '../../shared/contract/client.ts';
import type { ResultFile } from '../../shared/contract/results.ts';
import { isPicture, isVideo } from '../../shared/domain/media-types.ts';
import { readTestReport, startsAsTestReport, type TestReport } from '../format/junit-report.ts';
import { readResult } from './job-result-list.svelte.ts';
import type { VideoPreview } from './video-frames.ts';

/** The preview of a result file. */
export type ResultPreviewData =
  | { readonly type: 'picture'; readonly image: ImageBitmap | HTMLCanvasElement | OffscreenCanvas }
  | { readonly type: 'tests'; readonly report: TestReport }
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'video'; readonly video: VideoPreview };

/** Twice the width of a tile, for high-density screens. */
const thumbnailPixels = 360;
const pictureBytesMax = 24 * 1_048_576;
/** Parsing a report of this size blocks the page for 0.5 s if it is mostly text, and for 2 s if it has 180,000 tests. */
const reportBytesMax = 16 * 1_048_576;

/** The middle of each eighth of a video, since the start and the end are often black. */
const eighths = Array.from({ length: 8 }, (_, at) => (at + 0.5) / 8);

/** Reads the bytes from offset `from` up to `to`. */
type Read = (to: number, from?: number) => Promise<Blob>;

/**
 * Yields the preview of a result: once per frame for a video, and never if there is nothing to show. Without `isLarge`
 * it is a thumbnail for a list.
 */
export async function* readPreview(
  client: SkeinClient,
  selector: string,
  { task, path, name, bytes }: ResultFile,
  isLarge: boolean,
): AsyncGenerator<ResultPreviewData, void> {
  const read: Read = (to, from) => readResult(client, { selector, task, path }, to, from);
  if (isVideo(name)) yield* previewVideo(read, bytes, isLarge);
  else {
    const preview = await (isPicture(name) ? previewPicture : previewText)(read, bytes, isLarge);
    if (preview !== null) yield preview;
  }
}

async function* previewVideo(read: Read, bytes: number, isLarge: boolean): AsyncGenerator<ResultPreviewData, void> {
  const { readVideo } = await import('./video-frames.ts');
  const file = { bytes, read: async (from: number, to: number) => (await read(to, from)).bytes() };
  const wanted = isLarge ? { at: eighths, pixelsMax: 640 } : { at: [0.1], pixelsMax: thumbnailPixels };
  for await (const video of readVideo(file, wanted)) {
    const [first] = video.frames;
    if (isLarge) yield { type: 'video', video };
    else if (first !== undefined) yield { type: 'picture', image: first.image };
  }
}

async function previewPicture(read: Read, bytes: number, isLarge: boolean): Promise<ResultPreviewData | null> {
  if (bytes > pictureBytesMax) return null;
  return { type: 'picture', image: await scaledDown(await read(bytes), isLarge ? 1_600 : thumbnailPixels) };
}

/** Only the small preview parses test reports, and it parses the whole file. */
async function previewText(read: Read, bytes: number, isLarge: boolean): Promise<ResultPreviewData | null> {
  const text = decodeTextPrefix(await (await read(isLarge ? 65_536 : 512)).arrayBuffer());
  if (!isLarge && bytes <= reportBytesMax && startsAsTestReport(text)) {
    const report = readTestReport(await (await read(bytes)).text());
    if (report !== null) return { type: 'tests', report };
  }
  return text === '' ? null : { type: 'text', text };
}

async function scaledDown(picture: Blob, pixelsMax: number): Promise<ImageBitmap> {
  const whole = await createImageBitmap(picture);
  const scale = pixelsMax / Math.max(whole.width, whole.height);
  if (scale >= 1) return whole;
  const [resizeWidth = 1, resizeHeight = 1] = [whole.width, whole.height].map((side) =>
    Math.max(1, Math.round(side * scale)),
  );
  const small = await createImageBitmap(whole, { resizeWidth, resizeHeight, resizeQuality: 'high' });
  whole.close();
  return small;
}

/** Decodes the start of a file as UTF-8, without a truncated last character. Empty if the bytes are not text. */
function decodeTextPrefix(bytes: ArrayBuffer): string {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true });
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}
