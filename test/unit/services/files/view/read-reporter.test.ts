import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { contentHash, nodeId } from '../../../../../shared/domain/ids.ts';
import { requests } from '../../../../../src-main/formats/requests.ts';
import type { ReadReport } from '../../../../../src-main/formats/view-requests.ts';
import { ReadReporter } from '../../../../../src-main/services/files/view/read-reporter.ts';
import { StreamSwitch } from '../../paired-streams.ts';
import { temporaryStore } from '../../temporary-store.ts';

const submitter = nodeId('submitter');
const self = nodeId('worker');

const reportOf = (index: number): ReadReport => ({
  key: { job: 1, index, attempt: 1, token: 5 } as ReadReport['key'],
  manifest: contentHash('0'.repeat(64)),
  reads: { read: [], listed: [], missed: [`films/${index}.srt`], denied: [] },
});

async function twoMachines() {
  const { root: home } = await temporaryStore();
  const network = new StreamSwitch();
  const state = { isThere: true, unknownIndex: -1, received: [] as number[] };
  network.rpcOf(submitter).serve(requests.viewReads, ({ reports }) => {
    const indexes = reports.map(({ key }) => key.index);
    state.received.push(...indexes.filter((index) => index !== state.unknownIndex));
    return { again: indexes.flatMap((index, at) => (index === state.unknownIndex ? at : [])) };
  });
  const startWorker = async (): Promise<ReadReporter> => {
    const reporter = new ReadReporter({
      self,
      home,
      rpc: network.rpcOf(self),
      connected: () => (state.isThere ? [submitter] : []),
      isMember: () => true,
      receive: () => expect.unreachable('the worker has no jobs'),
    });
    await reporter.start();
    return reporter;
  };
  return { home, state, startWorker };
}

it('keeps the reports for a submitter that is away through a restart of the worker', async () => {
  const { home, state, startWorker } = await twoMachines();
  const first = await startWorker();
  await first.report(submitter, reportOf(0));
  expect(state.received).toEqual([0]);
  state.isThere = false;
  await Promise.all([first.report(submitter, reportOf(1)), first.report(submitter, reportOf(2))]);
  await first.stop();

  state.isThere = true;
  const second = await startWorker();
  await expect.poll(() => state.received).toEqual([0, 1, 2]);
  await expect.poll(() => existsSync(join(home, '.skein-reads'))).toBe(false);
  await second.stop();
});

it('does not let a report that the submitter cannot place hold up the others', async () => {
  const { state, startWorker } = await twoMachines();
  const reporter = await startWorker();
  state.unknownIndex = 0;
  await Promise.all([0, 1, 2].map((index) => reporter.report(submitter, reportOf(index))));
  await expect.poll(() => state.received).toEqual([1, 2]);
  await reporter.stop();
});
