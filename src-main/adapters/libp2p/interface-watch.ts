import { networkInterfaces } from 'node:os';

export type Interfaces = ReturnType<typeof networkInterfaces>;

/** Between looks at the interfaces: no system tells Node when they change. */
const lookEveryMs = 2_000;

const watchers = new Set<(interfaces: Interfaces) => void>();
let timer: NodeJS.Timeout | undefined;

function look(): void {
  const interfaces = networkInterfaces();
  for (const watcher of [...watchers]) watcher(interfaces);
}

/** Shows the interfaces of this machine every two seconds: all watchers share one look, and one waking. Answers what stops it. */
export function watchInterfaces(watcher: (interfaces: Interfaces) => void): () => void {
  if (watchers.size === 0) timer = setInterval(look, lookEveryMs).unref();
  watchers.add(watcher);
  return () => {
    watchers.delete(watcher);
    if (watchers.size === 0) clearInterval(timer);
  };
}
