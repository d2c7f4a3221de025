import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Connection, Stream } from '@libp2p/interface';
import { expect, it, vi } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { Deframer } from '../../../../src-main/wire/length-prefix.ts';
import { FrameLink } from '../../../../src-main/adapters/libp2p/frame-link.ts';
import { frameBatchBytes, gossipBytesMax } from '../../../../src-main/adapters/libp2p/limits.ts';
import { isReportFrame, ReportFrames } from '../../../../src-main/adapters/libp2p/report-frames.ts';
import { encodeFrames } from '../../../../src-main/wire/frame.ts';

const member = nodeId('member');
const removed = nodeId('removed');

it('exchanges reports only with members, and ignores broken, oversized and unknown ones', () => {
  const sent = new Map<NodeId, Uint8Array>();
  let receive: (from: NodeId, frame: Uint8Array) => void = () => undefined;
  const reports = new ReportFrames(
    {
      connected: () => [member, removed],
      sendReport: (to, _topic, frame) => void sent.set(to, frame),
      onReport: (handler) => void (receive = handler),
    },
    (id) => id === member,
  );
  const heard: string[] = [];
  reports.subscribe('news', (from, bytes) => heard.push(`${from}: ${Buffer.from(bytes).toString()}`));
  reports.publish('news', Buffer.from('hello'));
  const frame = Buffer.from('\0\x04newshello');
  expect([...sent]).toEqual([[member, frame]]);

  receive(removed, frame);
  for (const bad of ['\0', '\0\x09news', '\0\x04oldshello', `\0\x04news${'x'.repeat(gossipBytesMax + 1)}`])
    receive(member, Buffer.from(bad));
  receive(member, frame);
  expect(heard).toEqual(['member: hello']);
  expect([frame, ...encodeFrames([{ type: 'seat-kept' }])].map(isReportFrame)).toEqual([true, false]);
});

it('sends a slow peer only the latest report of each topic, after all other frames', async () => {
  const written: string[] = [];
  const deframer = new Deframer({ bytesMin: 1, bytesMax: frameBatchBytes }, (frame) =>
    written.push(Buffer.from(frame).toString().trim()),
  );
  const stream = Object.assign(new EventTarget(), {
    writableNeedsDrain: true,
    send: (bytes: Uint8Array) => deframer.push(bytes),
  });
  const events = { onFrame: vi.fn(), onClosed: vi.fn() };
  const link = new FrameLink(member, {} as Connection, stream as unknown as Stream, events);
  for (const round of [1, 2, 3]) {
    for (const topic of ['tasks', 'files']) link.sendReport(topic, Buffer.from(`${topic} ${round}`));
    link.send(Buffer.from(`vote ${round}`.padEnd(frameBatchBytes)));
    await nextTurn();
  }
  expect(written).toEqual([]);

  stream.writableNeedsDrain = false;
  stream.dispatchEvent(new Event('drain'));
  await nextTurn();
  expect(written).toEqual(['vote 1', 'vote 2', 'vote 3', 'tasks 3', 'files 3']);
});
