/** A task's question while the desktop app has no window, on the stand-in. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hasFuse } from '../../integration/view/has-fuse.ts';
import { Computer, installApp, onLoopback } from './test-computer.ts';

test.runIf(hasFuse())(
  'a notification and the tray lead to the question, until it is answered',
  { timeout: 300_000 },
  async () => {
    const installation = await installApp();
    const computer = await Computer.create(installation);
    onTestFinished(async () => {
      await computer.dispose();
      await rm(installation, { recursive: true, force: true });
    });
    await mkdir(join(computer.folder, 'notes'));
    await writeFile(join(computer.folder, 'notes/refs.bib'), 'refs');
    await writeFile(join(computer.folder, '.paperrc'), 'setting');
    await writeFile(join(computer.folder, 'job.sh'), 'cat notes/refs.bib .paperrc');
    const boris = (...args: string[]) => computer.skeinAt(join(computer.folder, 'boris'), ...args);
    await computer.skein('daemon', 'start', '--name', 'anna', ...onLoopback);
    await computer.skein('init', 'flock');
    await boris('daemon', 'start', '--name', 'boris', ...onLoopback);
    await boris('join', /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '');
    await boris('accept', 'commands', '--from', 'everyone');
    const app = await computer.open('win32', ['--hidden', '--home', computer.home], 0);
    await app.traySays('in flock');
    const records = (what: string, text: string) =>
      app.until(
        () => app.recorded(what),
        (texts) => texts.includes(text),
      );
    const trayEntries = async () => {
      await app.ask('clickTray', 'right');
      return (await app.recorded('popup')).at(-1);
    };

    await computer.skein('submit', '--on', 'boris', '--', 'sh', 'job.sh');
    const aboutFile = 'Allow “cat” on boris to read refs.bib?';
    await records('notification', aboutFile);
    expect([await trayEntries(), await app.ask('isShown')]).toEqual([expect.arrayContaining([aboutFile]), false]);
    await computer.skein('answers', '--send', 'notes/refs.bib');
    await records('notification-closed', aboutFile);
    expect(await trayEntries()).not.toContain(aboutFile);

    // The user is at the computer, so the task also asks for a settings file.
    const aboutSetting = 'Allow “cat” on boris to read .paperrc?';
    await records('notification', aboutSetting);
    await app.ask('clickNotification');
    expect(await app.ask('isShown')).toBe(true);
    await computer.skein('cancel', 'last');
    await records('notification-closed', aboutSetting);
  },
);
