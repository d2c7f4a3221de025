/** A node keeps running while its files are updated, so a client can meet one of any release. */
import { FailureError } from '../domain/failure.ts';
import { msg } from '../language/msg.ts';
import { failureOf, type SkeinClient } from './client.ts';

/** The oldest release whose node the clients work with. */
const oldest = { major: 0, minor: 9 };

export type NodeProcess = Awaited<ReturnType<SkeinClient['host']['process']>>;

export class OutdatedNodeError extends FailureError {
  /** What its replacement needs to know; null if the node cannot describe its process. */
  readonly process: Pick<NodeProcess, 'args' | 'gpuVariables'> | null;

  constructor(process: OutdatedNodeError['process']) {
    super({
      code: 'unsupported-version',
      message: msg('node.unsupportedRelease', { version: `${oldest.major}.${oldest.minor}` }),
      hint: msg('node.replaceOutdated'),
    });
    this.process = process;
  }
}

export function isSupportedVersion(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > oldest.major || (major === oldest.major && minor >= oldest.minor);
}

/** Asks the node for its version. Throws `OutdatedNodeError`, or what the call throws. */
export async function requireSupportedNode(describe: () => Promise<NodeProcess>): Promise<void> {
  const process = await describe().catch((error: unknown) => {
    // The code for an unknown procedure depends on the transport.
    if (['not-found', 'unsupported-version'].includes(failureOf(error).code)) return null;
    throw error;
  });
  if (process === null || !isSupportedVersion(process.version)) throw new OutdatedNodeError(process);
}
