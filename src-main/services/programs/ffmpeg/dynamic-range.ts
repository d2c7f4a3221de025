import { FilePathSource, Input, MATROSKA, MP4, MPEG_TS, QTFF, UnsupportedInputFormatError, WEBM } from 'mediabunny';

/** The submitter need not have FFmpeg. Formats that this library cannot read are older than HDR. Returns null if reading fails. */
export async function dynamicRangeOf(path: string): Promise<'sdr' | 'hlg' | 'pq' | null> {
  const input = new Input({ source: new FilePathSource(path), formats: [MP4, QTFF, MATROSKA, WEBM, MPEG_TS] });
  try {
    const transfer: unknown = (await (await input.getPrimaryVideoTrack())?.getColorSpace())?.transfer;
    return transfer === 'hlg' || transfer === 'pq' ? transfer : 'sdr';
  } catch (error) {
    return error instanceof UnsupportedInputFormatError ? 'sdr' : null;
  } finally {
    input.dispose();
  }
}
