/** Looks as often as a test wants them, at a machine whose interfaces do not change. */
import { networkInterfaces } from 'node:os';
import type { watchInterfaces } from '../../../../src-main/adapters/libp2p/interface-watch.ts';

export const looksEvery =
  (everyMs: number): typeof watchInterfaces =>
  (look) => {
    const timer = setInterval(() => look(networkInterfaces()), everyMs);
    return () => clearInterval(timer);
  };
