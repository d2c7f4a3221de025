/**
 * The view server's process. It alone holds the connection to the kernel, so when it dies, the kernel fails every request and no task
 * stays stuck. It never touches its own mount, and exits when its channel to the node closes.
 */
import { english } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ViewFlaw } from '../../../ports/file-view.ts';
import type { RunTool } from '../../../ports/helper-process.ts';
import { FuseDevice } from '../kernel/device.ts';
import { MountPoint } from '../kernel/mount-point.ts';
import { loadSystemCalls } from '../kernel/system-calls.ts';
import type { ServerCommand, ServerReport } from '../messages.ts';
import { ViewServer } from './view-server.ts';

/** A send fails only if the node is gone, which `disconnect` reports. */
const report = (message: ServerReport): void => void process.send?.(message, undefined, undefined, () => undefined);

/** The node ends the process once it has read the report. */
function reportFlaw(flaw: ViewFlaw): void {
  process.channel?.ref();
  report({ type: 'flaw', flaw });
}

export async function serveViews(path: string, runTool: RunTool): Promise<void> {
  // A distinct title keeps the server alive when all “node” processes are killed by name, so that it can unmount.
  process.title = 'skein-view';
  const calls = loadSystemCalls();
  if (calls === null) return reportFlaw({ reason: msg('fuse.noKoffi'), remedy: msg('fuse.reinstall'), isAbsent: true });
  const mountPoint = new MountPoint(path, calls, runTool);
  const descriptor = await mountPoint
    .mount()
    .catch((error: Error) => ({ reason: msg('fuse.mountRefused', { detail: error.message }), isAbsent: false }));
  if (typeof descriptor !== 'number') return reportFlaw(descriptor);

  const device = new FuseDevice(descriptor, calls);
  let isExiting = false;
  const exit = (): void => {
    if (isExiting) return;
    isExiting = true;
    device.close();
    void mountPoint.unmount().finally(() => process.exit(0));
  };
  const exitUnmounted = (): void => {
    process.stderr.write(english(msg('fuse.unmounted')));
    exit();
  };

  const server = new ViewServer({ device, setTimes: calls.setTimes, report });
  device.serve((request) => server.handleRequest(request), exitUnmounted);
  process.on('message', (command: ServerCommand) => {
    // A mount that somebody has detached keeps its connection for as long as a process uses it.
    if (command.type === 'open' && !mountPoint.isMounted) exitUnmounted();
    if (!isExiting) server.handleCommand(command);
  });
  for (const event of ['disconnect', 'SIGTERM', 'SIGHUP', 'SIGINT']) process.on(event, exit);
  if (process.connected) report({ type: 'mounted', path: mountPoint.path });
  else exit();
}
