import { basename } from 'node:path';
import type { Locator } from 'playwright-core';
import type { Desktop } from './desktop.ts';
import { until } from '../swarm/node-process.ts';
import { hangMs } from './running-app.ts';

/**
 * Opens `folder` in Thunar, and drags its first item onto the app's window with the mouse. When the window shows
 * `dropHint`, it jumps to another element and lets go, so that the page's last event is `dragenter`.
 */
export async function dragFirstItem(desktop: Desktop, folder: string, dropHint: Locator): Promise<void> {
  const xdotool = (commands: string) => desktop.run('xdotool', ...commands.split(' '));
  const thunar = desktop.start(['thunar', folder]);
  const { id } = await desktop.window(new RegExp(`^${basename(folder)}`));
  await desktop.run('wmctrl', '-ir', id, '-e', '0,0,400,600,400');
  await xdotool(`windowactivate --sync ${id}`);
  // Thunar gives no sign when it has listed the folder, and until then the mouse picks up nothing.
  await until('the drag to reach the window', hangMs, async () => {
    await xdotool(`mousemove --window ${id} 225 115 sleep 0.5 mousedown 1`);
    for (let step = 0; step < 8; step++) await xdotool('mousemove_relative 90 0 sleep 0.05');
    let stepsWithHint = 0;
    for (let step = 0; step < 40; step++) {
      await xdotool(`mousemove_relative -- ${step % 2 === 0 ? 1 : -1} 0 sleep 0.1`);
      if ((await dropHint.isVisible()) && ++stepsWithHint === 5) return true;
    }
    await xdotool('key Escape mouseup 1');
    return null;
  });
  await xdotool('mousemove_relative -- 0 -250 sleep 0.2 mouseup 1');
  await dropHint.waitFor({ state: 'hidden' });
  thunar.kill();
}
