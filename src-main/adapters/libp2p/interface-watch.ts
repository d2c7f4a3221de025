import { networkInterfaces } from 'node:os';

export type Interfaces = ReturnType<typeof networkInterfaces>;

/** The result of one poll, with the IP addresses that appeared or disappeared since the previous one. */
export interface InterfacePoll {
  readonly interfaces: Interfaces;
  readonly gained: readonly string[];
  readonly lost: readonly string[];
}

/** Node has no event for interface changes, so they are polled. This interval adds to the time to reconnect. */
const pollMs = 1_000;

const watchers = new Set<(poll: InterfacePoll) => void>();
let timer: NodeJS.Timeout | undefined;
let previous: readonly string[] = [];

const listAddresses = (interfaces: Interfaces): readonly string[] =>
  Object.values(interfaces).flatMap((list = []) => list.map(({ address }) => address));

function poll(): void {
  const interfaces = networkInterfaces();
  const current = listAddresses(interfaces);
  const gained = current.filter((address) => !previous.includes(address));
  const lost = previous.filter((address) => !current.includes(address));
  previous = current;
  for (const watcher of [...watchers]) watcher({ interfaces, gained, lost });
}

/** Calls `watcher` every second; all watchers share one timer. Returns a function that unsubscribes. */
export function watchInterfaces(watcher: (poll: InterfacePoll) => void): () => void {
  if (watchers.size === 0) {
    previous = listAddresses(networkInterfaces());
    timer = setInterval(poll, pollMs).unref();
  }
  watchers.add(watcher);
  return () => {
    watchers.delete(watcher);
    if (watchers.size === 0) clearInterval(timer);
  };
}
