import { powerMonitor } from 'electron';
import type { SkeinClient } from '../../../../shared/contract/client.ts';

const sampleMs = 500;
/** How often a report is repeated; well before the node lets the previous one expire. */
const repeatMs = 5_000;

/** Null under Wayland, where Chromium may see only the input that goes to X11 windows. */
export const systemIdleSeconds = (): number | null =>
  process.env['XDG_SESSION_TYPE'] === 'wayland' ? null : powerMonitor.getSystemIdleTime();

/** Reports sleep, battery and user activity to a node, until the returned function is called. */
export function reportPower({ host }: SkeinClient): () => void {
  // Errors are ignored: the supervisor notices when the node has stopped.
  const send = (report: Promise<unknown>): void => void report.catch(() => undefined);
  const suspend = (): void => send(host.reportSleep({ isAsleep: true }));
  const resume = (): void => send(host.reportSleep({ isAsleep: false }));
  let last = { idleSeconds: 0, at: -Infinity };
  const sample = (): void => {
    const idleSeconds = systemIdleSeconds();
    const hasReturned = idleSeconds !== null && idleSeconds < last.idleSeconds;
    if (!hasReturned && performance.now() - last.at < repeatMs) return;
    last = { idleSeconds: idleSeconds ?? 0, at: performance.now() };
    send(host.reportUse({ idleSeconds, isOnBattery: powerMonitor.isOnBatteryPower() }));
  };
  const timer = setInterval(sample, sampleMs);
  powerMonitor.on('suspend', suspend).on('resume', resume);
  sample();
  // An earlier instance may have reported going to sleep but never waking up.
  resume();
  return () => {
    clearInterval(timer);
    powerMonitor.off('suspend', suspend).off('resume', resume);
  };
}
