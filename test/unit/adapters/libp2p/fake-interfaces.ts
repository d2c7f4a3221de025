import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { onTestFinished, vi } from 'vitest';

/** Replaces the system's interface list until the test ends. Loopback is always there. */
export function fakeInterfaces(addresses: Readonly<Record<string, readonly string[]>>): void {
  const entries = Object.entries({ lo: ['127.0.0.1', '::1'], ...addresses }).map(([name, list]) => [
    name,
    list.map((address) => ({ address, family: address.includes(':') ? 'IPv6' : 'IPv4', internal: name === 'lo' })),
  ]);
  const spy = vi.spyOn(os, 'networkInterfaces').mockReturnValue(Object.fromEntries(entries));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}
