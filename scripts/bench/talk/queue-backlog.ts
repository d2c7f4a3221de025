import type { NodeProcess } from '../../swarm/node-process.ts';
import { startLatencyProbe, resetPeakRss, peakRssMegabytes } from '../files/node-probes.ts';
import { round } from '../measure.ts';
import type { ReportRow } from '../report-table.ts';

const queue = 'waiting';
const messages = 100_000;
const messageBytes = 1_024;
const messagesPerCall = 50;
const callsAtOnce = 4;
const pauseMsMax = 50;

/** Fills a queue to its limit, and reports the node's longest response delay and its peak memory meanwhile. */
export async function measureQueueBacklog(node: NodeProcess): Promise<readonly ReportRow[]> {
  await resetPeakRss(node);
  const stop = await startLatencyProbe(node);
  let left = messages / messagesPerCall;
  const lane = async (): Promise<void> => {
    while (left-- > 0) {
      const bodies = Array.from({ length: messagesPerCall }, () => ({ body: 'x'.repeat(messageBytes) }));
      await node.api.queues.put({ queue, messages: bodies });
    }
  };
  await Promise.all(Array.from({ length: callsAtOnce }, lane));
  const longest = round(await stop(1));
  const memory = await peakRssMegabytes(node);
  await node.api.queues.purge({ queue, failedOnly: false });
  const work = `${messages} messages of 1 KiB come and wait`;
  return [
    {
      work: `${work}: the longest pause`,
      values: { Skein: `${longest} ms` },
      ratio: '-',
      aim: `at most ${pauseMsMax} ms`,
      reached: longest <= pauseMsMax,
    },
    { work: `${work}: peak memory`, values: { Skein: `${memory} MB` }, ratio: '-', aim: '', reached: null },
  ];
}
