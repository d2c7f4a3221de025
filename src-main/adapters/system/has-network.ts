import { networkInterfaces } from 'node:os';

/** Whether a cable is plugged in or a wireless network is joined: Node lists only interfaces that are up and have a carrier. */
export const hasNetwork = (): boolean =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ internal }) => !internal));
