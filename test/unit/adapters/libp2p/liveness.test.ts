import { generateKeyPair } from '@libp2p/crypto/keys';
import type { Connection } from '@libp2p/interface';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { watchInterfaces, type Interfaces } from '../../../../src-main/adapters/libp2p/interface-watch.ts';
import { endDeadConnections, paceOf } from '../../../../src-main/adapters/libp2p/liveness.ts';
import { SignsOfLife } from '../../../../src-main/adapters/libp2p/signs-of-life.ts';
import type { Logger } from '../../../../src-main/ports/logger.ts';
import { looksEvery } from './looks.ts';

const silent: Logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };
const hourMs = 3_600_000;

describe('connections whose other end may be gone', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  type Ask = (protocol: string, options: { signal: AbortSignal }) => Promise<{ abort: () => void }>;
  const answers: Ask = () => Promise.resolve({ abort: () => undefined });

  /** `others`: connections with the same machine besides. */
  async function watched(ask: Ask, hasHeard = () => false, others = 0, heardOn = -1, restMs = 0) {
    const remotePeer = peerIdFromPrivateKey(await generateKeyPair('Ed25519'));
    const ended: Error[] = [];
    const pinged = vi.fn(ask);
    const common = { remotePeer, status: 'open', abort: (error: Error) => void ended.push(error) };
    const connectionOf = (newStream: Ask): Connection => ({ ...common, newStream }) as unknown as Connection;
    const connections = [pinged, ...Array.from({ length: others }, () => answers)].map(connectionOf);
    const connect = (): void => void connections.push(connectionOf(answers));
    const options = { watch: looksEvery(100), timeoutMs: 250, againMs: 0, spareAgainMs: () => 1_000, hasHeard };
    const isHeardOn = (connection: object): boolean => connection === connections[heardOn];
    const stop = endDeadConnections({ getConnections: () => connections }, silent, {
      ...options,
      isHeardOn,
      restMs: () => restMs,
    });
    return { ended, pinged, connect, stop };
  }

  it('stay while it answers, whatever becomes of the wall clock', async () => {
    const { ended, pinged, stop } = await watched(answers);
    for (const stepMs of [-hourMs, 24 * hourMs, -24 * hourMs, 0]) {
      await vi.advanceTimersByTimeAsync(300);
      vi.setSystemTime(Date.now() + stepMs);
    }
    await vi.advanceTimersByTimeAsync(300);
    expect(pinged.mock.calls.length).toBeGreaterThan(10);
    expect(ended).toEqual([]);
    stop();
  });

  it('end when no answer comes in time', async () => {
    const { ended, stop } = await watched(
      (_protocol, { signal }) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => reject(new Error('no answer')));
        }),
    );
    await vi.advanceTimersByTimeAsync(340);
    expect(ended).toEqual([]);
    await vi.advanceTimersByTimeAsync(100);
    expect(ended.map(({ message }) => message)).toEqual(['no answer']);
    stop();
  });

  it('are not asked while something comes in', async () => {
    let hears = true;
    const { pinged, stop } = await watched(answers, () => hears);
    await vi.advanceTimersByTimeAsync(500);
    expect(pinged).not.toHaveBeenCalled();
    hears = false;
    await vi.advanceTimersByTimeAsync(100);
    expect(pinged).toHaveBeenCalledTimes(1);
    stop();
  });

  it('are asked each where a machine has several: it may have moved, and is heard on another one', async () => {
    const dead = await watched(
      (_protocol, { signal }) =>
        new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('no answer')))),
      () => true,
      1,
      1,
    );
    await vi.advanceTimersByTimeAsync(440);
    expect(dead.ended.map(({ message }) => message)).toEqual(['no answer']);
    dead.stop();
  });

  it('are not asked where they are the one of several on which their machine is heard, as long as it is', async () => {
    let hears = true;
    const { pinged, stop } = await watched(answers, () => hears, 1, 0);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(pinged).not.toHaveBeenCalled();
    hears = false;
    await vi.advanceTimersByTimeAsync(100);
    expect(pinged).toHaveBeenCalledTimes(1);
    stop();
  });

  it('are asked seldom where a machine has several, until yet another one comes', async () => {
    const { pinged, connect, stop } = await watched(answers, () => true, 1);
    await vi.advanceTimersByTimeAsync(900);
    expect(pinged).toHaveBeenCalledTimes(1);
    connect();
    await vi.advanceTimersByTimeAsync(100);
    expect(pinged).toHaveBeenCalledTimes(2);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(pinged).toHaveBeenCalledTimes(3);
    stop();
  });

  it('are passed over by the looks that come while they rest', async () => {
    const { pinged, stop } = await watched(answers, () => false, 0, -1, 250);
    await vi.advanceTimersByTimeAsync(350);
    expect(pinged).toHaveBeenCalledTimes(1);
    await vi.advanceTimersByTimeAsync(100);
    expect(pinged).toHaveBeenCalledTimes(2);
    stop();
  });

  /** A machine that is heard, with a spare connection, in a swarm of this size. */
  function among(machines: number, watch: typeof watchInterfaces) {
    const others = (): number => machines - 1;
    const signs = new SignsOfLife({ self: nodeId('self'), others, isInExchange: () => false, now: () => 0 });
    const pinged = vi.fn(answers);
    const [spare, heardOn] = [pinged, answers].map((newStream) => ({ remotePeer: 'peer', status: 'open', newStream }));
    const getConnections = vi.fn(() => [spare, heardOn] as unknown as Connection[]);
    const isHeardOn = (connection: object): boolean => connection === heardOn;
    const looks = { ...paceOf(signs), watch, hasHeard: () => true, isHeardOn };
    return { pinged, getConnections, stop: endDeadConnections({ getConnections }, silent, looks) };
  }

  it.each([
    { machines: 11, lookMs: 2_000, askMs: 30_000 },
    { machines: 12, lookMs: 2_000, askMs: 90_000 },
    { machines: 21, lookMs: 2_000, askMs: 90_000 },
    { machines: 22, lookMs: 4_000, askMs: 92_000 },
  ])(
    'are looked at every $lookMs ms among $machines machines, and a spare one is asked after $askMs ms',
    async ({ machines, lookMs, askMs }) => {
      const { pinged, getConnections, stop } = among(machines, watchInterfaces);
      await vi.advanceTimersByTimeAsync(askMs);
      expect(getConnections).toHaveBeenCalledTimes(askMs / lookMs);
      expect(pinged).toHaveBeenCalledTimes(1);
      await vi.advanceTimersByTimeAsync(2_000);
      expect(pinged).toHaveBeenCalledTimes(2);
      stop();
    },
  );

  it('are asked at once when this machine has lost an address, though they rest', async () => {
    let look: (interfaces: Interfaces) => void = () => undefined;
    const { pinged, stop } = among(50, (watcher) => ((look = watcher), () => undefined));
    const wireless = { wlan0: [{ address: '192.0.2.7' }] } as unknown as Interfaces;
    const askedAfter = async (interfaces: Interfaces): Promise<number> => {
      look(interfaces);
      await vi.advanceTimersByTimeAsync(10);
      return pinged.mock.calls.length;
    };
    const first = await askedAfter(wireless);
    expect([await askedAfter(wireless), await askedAfter({})]).toEqual([first, first + 1]);
    stop();
  });

  it('stay when the answer is a refusal: somebody else may be asking, and pings at once are limited', async () => {
    const { ended, stop } = await watched(() => Promise.reject(new Error('too many streams')));
    await vi.advanceTimersByTimeAsync(1_000);
    expect(ended).toEqual([]);
    stop();
  });

  it('are asked once at a time, and are left alone when the node stops', async () => {
    const { ended, pinged, stop } = await watched(
      (_protocol, { signal }) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => reject(new Error('given up')));
        }),
    );
    await vi.advanceTimersByTimeAsync(220);
    expect(pinged).toHaveBeenCalledTimes(1);
    stop();
    await vi.advanceTimersByTimeAsync(500);
    expect(ended).toEqual([]);
  });
});
