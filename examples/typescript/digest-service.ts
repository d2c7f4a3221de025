/**
 * A service that returns the SHA-256 of the request body: node digest-service.ts
 *
 * Run it on any number of machines; calls are load-balanced. Call it from any member: skein call digest < FILE
 */
import { createHash } from 'node:crypto';
import { connect } from 'skein/client';

const skein = await connect();
await skein.offer(
  'digest',
  async (request) => {
    const hash = createHash('sha256');
    for await (const bytes of request.body ?? []) hash.update(bytes);
    return new Response(`${hash.digest('hex')}\n`);
  },
  { isRepeatable: true },
);
console.log('Offering “digest”. Ctrl+C ends it.');
