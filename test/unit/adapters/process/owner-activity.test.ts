import { chmod, mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { isOnBattery } from '../../../../src-main/adapters/process/battery.ts';
import { DesktopSessions } from '../../../../src-main/adapters/process/desktop-sessions.ts';
import { parseHidIdleMs } from '../../../../src-main/adapters/process/owner-activity.ts';
import { lastTypedAt } from '../../../../src-main/adapters/process/terminal-activity.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-signs-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function put(path: string, text: string): Promise<void> {
  await mkdir(dirname(join(root, path)), { recursive: true });
  await writeFile(join(root, path), text);
}

it('a machine is on battery while a system battery discharges without mains power, ignoring device batteries', async () => {
  const supplies = 'sys/class/power_supply';
  expect(await isOnBattery('linux', root)).toBe(false);
  await put(`${supplies}/hidpp_battery_0/type`, 'Battery\n');
  await put(`${supplies}/hidpp_battery_0/scope`, 'Device\n');
  await put(`${supplies}/hidpp_battery_0/status`, 'Discharging\n');
  expect(await isOnBattery('linux', root)).toBe(false);
  await put(`${supplies}/BAT0/type`, 'Battery\n');
  await put(`${supplies}/BAT0/status`, 'Discharging\n');
  await put(`${supplies}/AC/type`, 'Mains\n');
  await put(`${supplies}/AC/online`, '0\n');
  expect(await isOnBattery('linux', root)).toBe(true);
  await put(`${supplies}/AC/online`, '1\n');
  expect(await isOnBattery('linux', root)).toBe(false);
});

it('the last keystroke time comes from the most recently read terminal, including the console', async () => {
  await put('dev/pts/3', '');
  await put('dev/tty2', '');
  await put('dev/pts/ptmx', '');
  await put('sys/class/tty/tty0/active', 'tty2\n');
  await utimes(join(root, 'dev/pts/3'), 1_000, 1_000);
  await utimes(join(root, 'dev/tty2'), 2_000, 1_000);
  expect(await lastTypedAt('linux', root)).toBe(2_000_000);
});

it('parses the idle time that macOS reports in nanoseconds', () => {
  expect(parseHidIdleMs('    | |   "HIDIdleTime" = 61500000000\n')).toBe(61_500);
  expect(parseHidIdleMs('')).toBeNull();
});

describe.skipIf(process.platform !== 'linux')('a desktop', () => {
  const program = async (name: string, script: string): Promise<void> => {
    await put(name, `#!/bin/sh\n${script}\n`);
    await chmod(join(root, name), 0o755);
  };
  const session = (id: number, properties: string): Promise<void> => put(`session-${id}`, properties);

  it('notifies when a user becomes active, and ignores non-graphical sessions', async () => {
    await program(
      'loginctl',
      `[ $1 = list-sessions ] && { echo "  1 1000 ada seat0 tty2"; echo "  2 1000 ada"; exit; }; cat ${root}/session-1; echo; cat ${root}/session-2`,
    );
    await program(
      'gdbus',
      `until [ -e ${root}/came ]; do sleep 0.01; done; echo "/org/freedesktop/login1/session/_31: org.freedesktop.DBus.Properties.PropertiesChanged ('org.freedesktop.login1.Session', {'IdleHint': <false>}, @as [])"; exec sleep 60`,
    );
    await session(1, 'Type=wayland\nClass=user\nState=active\nIdleHint=yes\n');
    await session(2, 'Type=tty\nClass=user\nState=active\nIdleHint=no\n');
    const desktops = new DesktopSessions(`${root}:/usr/bin:/bin`);
    const news = Promise.withResolvers<void>();
    const end = desktops.follow(news.resolve);
    expect(await desktops.isUsed()).toBe(false);
    await session(1, 'Type=wayland\nClass=user\nState=active\nIdleHint=no\n');
    await put('came', '');
    await news.promise;
    expect(await desktops.isUsed()).toBe(true);
    end();
  });
});
