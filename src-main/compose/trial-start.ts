import { unwrapResult } from '../../shared/domain/failure.ts';
import { openIdentity } from '../adapters/libp2p/identity.ts';
import { supportedLevel } from '../core/levels/feature-levels.ts';
import { version } from '../../shared/domain/version.ts';
import { PolicyFile } from '../services/swarm/owner-policy.ts';
import { openMembership } from '../swarm/membership-file.ts';
import { createSkein, type Skein } from './compose.ts';

export { stopFileWorkers } from '../adapters/disk/blobs/file-worker-pool.ts';
export { followParent, replaceProcess } from '../adapters/process/replace-process.ts';
export { runToEnd } from '../adapters/process/run-to-end.ts';

export const thisRelease = { version, supports: supportedLevel };

/**
 * Reads the key, membership and policy in `home`, on which another node is running. Then starts a node with a swarm of its own in
 * the folder `scratch`, out of reach of other machines.
 */
export async function startOnTrial(home: string, scratch: string): Promise<Skein> {
  unwrapResult(await openIdentity(home));
  unwrapResult(await openMembership(home));
  await PolicyFile.open(home, undefined);
  const skein = await createSkein({ home: scratch, listenHost: '127.0.0.1', port: 0, mdns: false, reserveBytes: 0 });
  await skein.start();
  await skein.services.swarm.create({ name: 'trial' }, { signal: new AbortController().signal });
  return skein;
}
