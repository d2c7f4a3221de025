/** Extracts frames from videos. This module pulls in a large library, so import it lazily. */
import {
  CanvasSink,
  CustomSource,
  EncodedPacketSink,
  Input,
  MATROSKA,
  MP4,
  QTFF,
  WEBM,
  type InputVideoTrack,
  type VideoCodec,
} from 'mediabunny';
import { failureOf } from '../../shared/contract/client.ts';
import { t, translated } from '../../shared/language/i18n.ts';

/** The metadata and frames of a video that have been read so far. */
export interface VideoPreview {
  /** The duration; 0 if unknown, as are `width` and `height`. */
  readonly seconds: number;
  readonly width: number;
  readonly height: number;
  readonly frames: readonly Frame[];
  /** Why there are no more frames; empty if none is missing. */
  readonly lack: string;
}

interface Frame {
  readonly seconds: number;
  readonly image: HTMLCanvasElement | OffscreenCanvas;
}

interface VideoFile {
  readonly bytes: number;
  readonly read: (from: number, to: number) => Promise<Uint8Array>;
}

interface FrameRequest {
  /** Positions in the video as shares of its length, in ascending order. */
  readonly at: readonly number[];
  /** The maximum length of a frame's longer side. */
  readonly pixelsMax: number;
}

/** Long videos start or end with an index of several MiB, and a 4K frame takes up to 2 MiB. */
const bytesReadMax = 32 * 1_048_576;

const codecNames: Readonly<Record<VideoCodec, string>> = {
  avc: 'H.264',
  hevc: 'H.265',
  vp8: 'VP8',
  vp9: 'VP9',
  av1: 'AV1',
  prores: 'ProRes',
};

/** Yields the preview again with each decoded frame. Decoding stops when the caller stops iterating. */
export async function* readVideo(file: VideoFile, wanted: FrameRequest): AsyncGenerator<VideoPreview, void> {
  let video: VideoPreview = { seconds: 0, width: 0, height: 0, frames: [], lack: '' };
  let problem = t('jobs.videoDamaged');
  const source = sourceOf(file, (why) => (problem = why));
  const input = new Input({ source, formats: [MP4, QTFF, WEBM, MATROSKA] });
  try {
    const track = await input.getPrimaryVideoTrack();
    if (track === null) {
      yield { ...video, lack: t('jobs.videoAudioOnly') };
      return;
    }
    video = {
      ...video,
      seconds: (await track.getDurationFromMetadata()) ?? (await track.computeDuration()),
      width: await track.getDisplayWidth(),
      height: await track.getDisplayHeight(),
      lack: await whyUndecodable(track),
    };
    yield video;
    if (video.lack !== '') return;
    for await (const frame of framesOf(track, video, wanted))
      yield (video = { ...video, frames: [...video.frames, frame] });
  } catch {
    yield { ...video, lack: problem };
  } finally {
    input.dispose();
  }
}

/** A source that reads at most `bytesReadMax`. `onFailure` receives the reason when a read fails. */
function sourceOf(file: VideoFile, onFailure: (why: string) => void): CustomSource {
  let bytesRead = 0;
  return new CustomSource({
    getSize: () => file.bytes,
    read: async (from, to) => {
      try {
        bytesRead += to - from;
        if (bytesRead > bytesReadMax) throw new Error(t('jobs.videoReadLimit'));
        return await file.read(from, to);
      } catch (error) {
        onFailure(translated(failureOf(error).message));
        throw error;
      }
    },
    prefetchProfile: 'fileSystem',
    maxCacheSize: bytesReadMax,
    // A failed prefetch can be ignored: the data is requested again if it is needed.
    handleUnhandledError: () => undefined,
  });
}

async function whyUndecodable(track: InputVideoTrack): Promise<string> {
  const codec = await track.getCodec();
  if (codec === null || typeof VideoDecoder === 'undefined') return t('jobs.videoUndecodable');
  return (await track.canDecode()) ? '' : t('jobs.videoCodecUnsupported', { codec: codecNames[codec] });
}

/** Throws if the video ends before its stated duration. */
async function* framesOf(
  track: InputVideoTrack,
  { seconds, width, height }: VideoPreview,
  { at, pixelsMax }: FrameRequest,
): AsyncGenerator<Frame, void> {
  const near = seconds / 20;
  const times = await snapToKeyFrames(
    track,
    at.map((share) => share * seconds),
    near,
  );
  const scale = Math.min(1, pixelsMax / Math.max(width, height));
  const sink = new CanvasSink(track, { width: Math.max(1, Math.round(width * scale)) });
  let shown = -1;
  let next = 0;
  for await (const frame of sink.canvasesAtTimestamps(times)) {
    const time = times[next++] ?? 0;
    if (frame === null || frame.timestamp + frame.duration + near < time) throw new Error(`no frame at ${time} s`);
    if (frame.timestamp > shown) yield { seconds: frame.timestamp, image: frame.canvas };
    shown = frame.timestamp;
  }
}

/**
 * Moves each time back to a key frame if one is within `near`. Any other frame requires reading and decoding everything
 * since the last key frame.
 */
export async function snapToKeyFrames(
  track: InputVideoTrack,
  wanted: readonly number[],
  near: number,
): Promise<readonly number[]> {
  const packets = new EncodedPacketSink(track);
  const first = await track.getFirstTimestamp();
  const times: number[] = [];
  for (const time of wanted) {
    const keyPacket = await packets.getKeyPacket(time, { metadataOnly: true });
    times.push(keyPacket !== null && time - keyPacket.timestamp <= near ? keyPacket.timestamp : Math.max(time, first));
  }
  return times;
}
