import {
  BufferSource,
  BufferTarget,
  EncodedPacket,
  EncodedVideoPacketSource,
  Input,
  MP4,
  Mp4OutputFormat,
  Output,
} from 'mediabunny';
import { expect, test } from 'vitest';
import { readVideo, snapToKeyFrames, type VideoPreview } from '../../../src-renderer/state/video-frames.ts';

/** Builds an MP4 with one frame per second, each `bytesEach` bytes long. Every tenth frame is a key frame. */
async function makeVideo(seconds: number, bytesEach: number): Promise<Uint8Array> {
  const target = new BufferTarget();
  const output = new Output({ format: new Mp4OutputFormat({ fastStart: false }), target });
  const source = new EncodedVideoPacketSource('vp9');
  output.addVideoTrack(source);
  await output.start();
  const decoderConfig = { codec: 'vp09.00.10.08', codedWidth: 640, codedHeight: 360 };
  for (let at = 0; at < seconds; at += 1) {
    const packet = new EncodedPacket(new Uint8Array(bytesEach), at % 10 === 0 ? 'key' : 'delta', at, 1);
    await source.add(packet, { decoderConfig });
  }
  await output.finalize();
  return new Uint8Array(target.buffer ?? new ArrayBuffer());
}

async function collectUpdates(
  bytes: number,
  read: (from: number, to: number) => Promise<Uint8Array>,
): Promise<VideoPreview[]> {
  const told: VideoPreview[] = [];
  for await (const video of readVideo({ bytes, read }, { at: [0.1], pixelsMax: 100 })) told.push(video);
  return told;
}

test('a nearby key frame is preferred to a frame that depends on earlier ones', async () => {
  const input = new Input({ source: new BufferSource(await makeVideo(100, 10)), formats: [MP4] });
  const track = await input.getPrimaryVideoTrack();
  expect(track && (await snapToKeyFrames(track, [2, 7, 53, 99.5], 5))).toEqual([0, 7, 50, 99.5]);
});

test('only a small part of a large video is read, and its duration and dimensions are known even without a decoder', async () => {
  const video = await makeVideo(300, 10_000);
  let bytesRead = 0;
  const read = async (from: number, to: number): Promise<Uint8Array> => {
    bytesRead += to - from;
    return video.subarray(from, to);
  };
  const lack = 'This video cannot be decoded here.';
  expect(await collectUpdates(video.length, read)).toEqual([
    { seconds: 300, width: 640, height: 360, frames: [], lack },
  ]);
  expect(bytesRead).toBeLessThan(video.length / 10);
});

test('a video that cannot be read reports why', async () => {
  const damaged = await collectUpdates(50, async () => new Uint8Array(50));
  expect(damaged.map(({ lack }) => lack)).toEqual(['This video seems to be damaged or cut off.']);
  const asleep = await collectUpdates(50, () => Promise.reject(new Error('studio is asleep')));
  expect(asleep.map(({ lack }) => lack)).toEqual(['studio is asleep']);
});
