import { createSkeinClient } from '../../../../shared/contract/client.ts';
import {
  isSupportedVersion,
  OutdatedNodeError,
  requireSupportedNode,
} from '../../../../shared/contract/supported-node.ts';
import { contractVersion } from '../../../../shared/contract/version.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { recordedVersion } from '../../control-record.ts';
import { controlPath, notRunning } from './control-socket-path.ts';
import { openTextChannel, type NodeChannel, type TextChannelOptions } from './text-channel.ts';

/**
 * Opens a channel to the node of `home`. Throws `not-running` if none responds, and `unsupported-version` if this program
 * cannot work with it.
 */
export async function openNodeChannel(home: string, options: TextChannelOptions): Promise<NodeChannel> {
  let channel: NodeChannel | null = null;
  try {
    channel = await openTextChannel(await controlPath(home), options);
    if (channel === null) throw new OutdatedNodeError(null);
    await checkVersion(home, channel, options.signal);
    return channel;
  } catch (error) {
    channel?.close();
    throw notRunning(home, error);
  }
}

async function checkVersion(home: string, channel: NodeChannel, signal: AbortSignal | undefined): Promise<void> {
  if (channel.contract !== contractVersion)
    throw failureError(
      'unsupported-version',
      `the node uses API version ${channel.contract}, but this program uses version ${contractVersion}`,
      'Update both to the same release, then restart the node: skein daemon stop, skein daemon start',
    );
  // The record saves a round trip.
  const version = recordedVersion(home);
  if (version !== null && isSupportedVersion(version)) return;
  const { host } = createSkeinClient(channel.link);
  await requireSupportedNode(() => host.process(undefined, signal && { signal }));
}
