import { networkInterfaces } from 'node:os';

/** Whether a cable is plugged in or a wireless network is joined: Node lists only interfaces that are up and have a carrier. */
const hasNetwork = (): boolean =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ internal }) => !internal));

const cacheMs = 500;
/** After the network is lost, an idle connection can look open for this long. */
const staleConnectionMs = 30_000;

/** Returns a check for whether this machine is online. Without a network it may still reach members on the same computer. */
export function createOnlineCheck(isConnected: () => boolean, now: () => number, probe = hasNetwork): () => boolean {
  let probedAt = -Infinity;
  let seenAt = -Infinity;
  return () => {
    if (now() - probedAt >= cacheMs) {
      probedAt = now();
      if (probe()) seenAt = probedAt;
    }
    return seenAt === probedAt || (probedAt - seenAt > staleConnectionMs && isConnected());
  };
}
