import { defineConfig } from 'vitest/config';

/** The integration tests that need no POSIX shell, signals or modes. */
const portable = [
  ...['api/home', 'api/web-server', 'client', 'disk-content-store', 'disk-journal', 'dht', 'libp2p-addresses'],
  ...[
    'libp2p-home',
    'libp2p-network',
    'libp2p-packets',
    'libp2p-pairing',
    'libp2p-relay',
    'mail',
    'bulk-connections',
    'queues',
  ],
  ...['sending', 'services', 'topics', 'user-file-operations', 'wake-on-lan'],
];

/** The few tests in the portable files that do need POSIX. */
const posixOnly = [
  'runs over files and brings them back',
  'runs over lines and says which of them failed',
  'brings folders as they are, with odd names, links, modes and times',
  'tells the sender of a no, and the person of what was taken back',
  'a command answers calls of other machines',
  'calls to a busy command are queued',
  'output streams before the command exits',
  'a consumer resumes after its node restarts',
  'a call that nobody waits for any more ends its program',
];

/** The tests that vitest runs on Node.js for Windows. */
export default defineConfig({
  test: {
    include: ['test/windows/native/*.test.ts', ...portable.map((name) => `test/integration/${name}.{,ci.}test.ts`)],
    testNamePattern: new RegExp(`^(?!.*(?:${posixOnly.join('|')}))`),
    testTimeout: 120_000,
    hookTimeout: 120_000,
    maxWorkers: 1,
  },
});
