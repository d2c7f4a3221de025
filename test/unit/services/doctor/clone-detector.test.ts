import { randomUUID } from 'node:crypto';
import { beforeEach, expect, it } from 'vitest';
import { failureError } from '../../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import type { PeerConnection } from '../../../../src-main/ports/peer-connections.ts';
import { CloneDetector, type CloneDetectorOptions } from '../../../../src-main/services/doctor/clone-detector.ts';
import { waitFor } from '../../../wait-for.ts';
import { ManualClock } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';

const ada = nodeId('ada');
const ben = nodeId('ben');
let clock: ManualClock;
let open: PeerConnection[];
let watchers: ((peer: NodeId) => void)[];
let observer: CloneDetector;
/** What each host has stored. */
let disks: Map<string, CloneDetectorOptions['stored']>;

function detectorOf(self: NodeId, network: StreamSwitch, host: string, createdAt: number | null): CloneDetector {
  return new CloneDetector({
    self,
    clock,
    process: { run: randomUUID(), host, home: '/home', createdAt },
    record: { write: async (value) => void disks.set(host, value) },
    stored: disks.get(host) ?? null,
    rpc: network.rpcOf(self),
    connections: { of: () => open, watch: (watcher) => void (self === ada && watchers.push(watcher)) },
    nameOf: (node) => node,
    changed: () => undefined,
  });
}

/** A process with the key of ben. It falls silent, without closing its connections, once it has answered `answers` times. */
function processOfBen(host: string, createdAt: number | null, answers = Infinity) {
  const network = new StreamSwitch();
  const streams = network.of(ada);
  return {
    detector: detectorOf(ben, network, host, createdAt),
    connect(address: string): () => void {
      const connection: PeerConnection = {
        address,
        streams: {
          ...streams,
          open: (...args) =>
            answers-- > 0 ? streams.open(...args) : Promise.reject(failureError('timed-out', 'Silent.')),
        },
      };
      open.push(connection);
      for (const watcher of watchers) watcher(ben);
      return () => void open.splice(open.indexOf(connection), 1);
    },
  };
}

const warning = async () => english(await observer.whyAmbiguous(ben));
const afterPolls = (check: () => Promise<void>) => waitFor(() => clock.advance(1_000).then(check));

beforeEach(() => {
  clock = new ManualClock();
  open = [];
  disks = new Map();
  startObserver();
});

function startObserver(): void {
  watchers = [];
  observer = detectorOf(ada, new StreamSwitch(), 'desk', 0);
}

/** Lets the observer see two machines with the key of ben, which then both go away. */
async function proveClones(copyCreatedAt: number): Promise<void> {
  processOfBen('old', 1).connect('10.0.0.2');
  processOfBen('new', copyCreatedAt).connect('10.0.0.3');
  await warning();
  open = [];
  await afterPolls(async () => expect(await warning()).toBeNull());
}

it('names the machine with the younger files as the copy, tells both, and forgets it when the copy is gone', async () => {
  const original = processOfBen('old', 1);
  const copy = processOfBen('new', 2);
  const disconnect = copy.connect('10.0.0.3');
  original.connect('10.0.0.2');
  expect(await warning()).toMatch(/^The machine new \(10.0.0.3\) is a copy of “ben”.* old \(10.0.0.2\).*--new-key/);
  await afterPolls(async () => {
    expect(copy.detector.reports()).toMatchObject([{ mayBeThisMachine: true }]);
    expect(original.detector.reports()).toMatchObject([{ mayBeThisMachine: false }]);
  });
  disconnect();
  await afterPolls(async () => expect([await warning(), original.detector.reports()]).toEqual([null, []]));
});

it('still knows the copy while the original is away, and after the copy has slept', async () => {
  const copy = processOfBen('new', 2);
  const disconnects = [processOfBen('old', 1).connect('10.0.0.2'), copy.connect('10.0.0.3')];
  await warning();
  for (const disconnect of disconnects) disconnect();
  await afterPolls(async () => expect(await warning()).toBeNull());
  copy.connect('10.0.0.3');
  expect(await warning()).toMatch(/is a copy of .* --keep-key/);
});

it('still knows the copy after it and the observer have restarted, and tells it', async () => {
  await proveClones(2);
  observer.stop();
  const copy = processOfBen('new', 2);
  copy.connect('10.0.0.3');
  startObserver();
  expect(await warning()).toMatch(/^The machine new .* is a copy of /);
  await afterPolls(async () => expect(copy.detector.reports()).toMatchObject([{ mayKeepKey: true }]));
});

it('trusts the original again as soon as it is alone, also after its restart', async () => {
  await proveClones(2);
  processOfBen('old', 1).connect('10.0.0.2');
  expect(await warning()).toBeNull();
});

it('holds back a machine that has had a copy until it says which one it is', async () => {
  await proveClones(2);
  processOfBen('new', 2, 0).connect('10.0.0.3');
  expect(await warning()).toMatch(/has not said which of them it is/);
  open = [];
  await afterPolls(async () => expect(await warning()).toBeNull());
});

it('holds back the copy while a connection to its sleeping original is still open', async () => {
  await proveClones(2);
  processOfBen('old', 1, 0).connect('10.0.0.2');
  processOfBen('new', 2).connect('10.0.0.3');
  expect(await warning()).toMatch(/is a copy of /);
});

it.each([
  ['the copy', 2],
  ['one of two machines of the same age', 1],
])('trusts %s for good once it is told to keep the key', async (_which, createdAt) => {
  await proveClones(createdAt);
  const remaining = processOfBen('new', createdAt);
  const disconnect = remaining.connect('10.0.0.3');
  expect(await warning()).toMatch(/--keep-key$/);
  await remaining.detector.keepKey();
  await afterPolls(async () => expect([await warning(), remaining.detector.reports()]).toEqual([null, []]));

  disconnect();
  processOfBen('new', createdAt).connect('10.0.0.3');
  expect(await warning()).toBeNull();
  processOfBen('old', 1).connect('10.0.0.2');
  expect(await warning()).toMatch(/^The machine old .* is a copy of /);
});

it('names both machines if their files are of the same age', async () => {
  processOfBen('one', 1).connect('10.0.0.2');
  processOfBen('other', 1).connect('10.0.0.3');
  expect(await warning()).toMatch(/with the same key: one \(10.0.0.2\), other \(10.0.0.3\)/);
});

it('does not take a machine with two addresses for a copy', async () => {
  const laptop = processOfBen('laptop', 1);
  laptop.connect('10.0.0.2');
  laptop.connect('10.0.0.3');
  expect(await warning()).toBeNull();
});

it.each([0, 1])('does not take a restart for a copy, if the old process answers %i more times', async (answers) => {
  processOfBen('laptop', 1, answers).connect('10.0.0.2');
  processOfBen('laptop', 1).connect('10.0.0.3');
  expect(await warning()).toBeNull();
});
