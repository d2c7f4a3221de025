import { expect, it } from 'vitest';
import { failureError } from '../../../../shared/domain/failure.ts';
import { nodeId, wallTime, type NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import type { MachineReport } from '../../../../src-main/formats/machine-report.ts';
import { machineStatus, type MachineFacts } from '../../../../src-main/services/common/machine-status.ts';
import { MachineReports, type MachineReportsOptions } from '../../../../src-main/services/swarm/machine-reports.ts';
import { ManualClock, settled } from '../fakes.ts';

const paused = { until: null };

it.each<[Partial<MachineFacts>, string, string | RegExp]>([
  [{}, 'idle', 'Idle'],
  [{ tasks: 2 }, 'working', 'Working on 2 tasks'],
  [{ paused, tasks: 1 }, 'paused', 'Paused, 1 task to finish'],
  [{ paused: { until: wallTime(3_600_000) } }, 'paused', /^Paused until \d\d:\d\d$/],
  [{ paused: { until: wallTime(45 * 86_400_000) } }, 'paused', 'until 1970-02-1'],
  [{ paused, problem: 'disk-full' }, 'disk-full', 'Disk full'],
  [{ paused, presence: 'asleep' }, 'asleep', 'Asleep'],
  [{ paused, presence: 'connecting' }, 'paused', 'Paused'],
  [{ unavailable: { why: 'person' } }, 'unavailable', 'Own work only while in use'],
  [{ slots: 0 }, 'no-slots', 'Takes no tasks'],
  [{ presence: 'too-old' }, 'too-old', 'Needs an update'],
])('a machine with %j is %s', (changes, kind, text) => {
  const usual = {
    presence: 'online',
    paused: null,
    problem: undefined,
    unavailable: null,
    slots: 2,
    tasks: 0,
  } as const;
  const status = english(machineStatus({ ...usual, ...changes }, 0));
  expect(status).toMatchObject({ kind, tasks: changes.tasks ?? 0 });
  expect(status.text).toMatch(text);
});

it('a pause reaches a machine although a request is lost or it restarts, and then nothing more is sent', async () => {
  const ada = nodeId('ada');
  const ben = nodeId('ben');
  const clock = new ManualClock();
  type Handler = (request: unknown, exchange: { peer: NodeId }) => unknown;
  const handlers = new Map<NodeId, Handler>();
  let isLossy = false;
  let sent = 0;
  let report: MachineReport = {
    supports: 36,
    slots: 2,
    accepts: { from: 'nobody' },
    limits: { only: [], asks: false },
    paused: null,
    managed: false,
  };
  const start = (self: NodeId, other: NodeId): MachineReports => {
    const rpc = {
      serve: (_type: unknown, handler: Handler) => void handlers.set(self, handler),
      ask: async (_type: unknown, node: NodeId, request: unknown) => {
        const handler = handlers.get(node);
        sent++;
        if (isLossy || handler === undefined) throw failureError('timed-out', 'lost');
        return handler(request, { peer: self });
      },
    } as MachineReportsOptions['rpc'];
    const transport = { connected: () => [other], watchPeers: () => undefined };
    const reports = new MachineReports({ self, clock, rpc, transport, own: () => report, changed: () => undefined });
    queueMicrotask(() => reports.start());
    return reports;
  };
  const onAda = start(ada, ben);
  const onBen = start(ben, ada);
  await settled();
  isLossy = true;
  report = { ...report, paused };
  onBen.announce();
  await settled();
  expect(onAda.of(ben)?.paused).toBeNull();
  isLossy = false;
  await clock.advance(1_000);
  expect(onAda.of(ben)?.paused).toEqual(paused);

  onAda.stop();
  const restarted = start(ada, ben);
  await settled();
  expect(restarted.of(ben)?.paused).toEqual(paused);
  sent = 0;
  onBen.announce();
  await clock.advance(600_000);
  expect(sent).toBe(0);
});
