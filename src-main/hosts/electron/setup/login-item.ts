import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { app } from 'electron';
import { t } from '../../../../shared/language/i18n.ts';
import { launchLines, tryExecOf } from './desktop-entry.ts';
import { appExecutable } from './installation.ts';
import { readAutostartChoice, writeAutostartChoice } from '../../autostart-choice.ts';
import { desktopAutostartEntry } from '../../home-folder.ts';
import { removeFile } from '../../../os/single-files.ts';

/** Starts the app at login with only its tray icon. The app then starts the node. */
export interface LoginItem {
  isOn(): Promise<boolean>;
  setEnabled(on: boolean): Promise<void>;
}

/** Electron has login items for Windows and macOS; Linux desktops follow the XDG autostart specification. */
const platformItem = (): LoginItem => (process.platform === 'linux' ? autostartEntry() : systemLoginItem());

/** The node cannot see the login item, and must know of it when a schedule is created. So its state is recorded in the home. */
export function loginItem(home: string): LoginItem {
  const item = platformItem();
  return {
    async isOn() {
      const isOn = await item.isOn();
      // The user may have changed it in the system's settings.
      if (isOn !== ((await readAutostartChoice(home)) === 'app'))
        await writeAutostartChoice(home, isOn ? 'app' : 'off').catch((error: unknown) =>
          console.warn('start at login was not recorded:', error),
        );
      return isOn;
    },
    setEnabled: (on) => item.setEnabled(on),
  };
}

/** macOS passes no arguments to a login item. */
export const wasOpenedAtLogin = (): boolean =>
  process.platform === 'darwin' && app.getLoginItemSettings().wasOpenedAtLogin;

function systemLoginItem(): LoginItem {
  const isOn = async (): Promise<boolean> =>
    process.platform === 'win32'
      ? // Electron reads `path` as a command line, so without quotes it would end at the first space.
        app.getLoginItemSettings({ path: `"${appExecutable}"` }).executableWillLaunchAtLogin
      : app.getLoginItemSettings().openAtLogin;
  return {
    isOn,
    async setEnabled(on) {
      // `skein service on` uses the same name on Windows, so only one of the two starts the node.
      app.setLoginItemSettings({ openAtLogin: on, name: 'Skein', args: ['--hidden'] });
      // Electron reports no error, so read the setting back.
      if ((await isOn()) !== on) throw new Error(t('desktop.autostartHint'));
    },
  };
}

const entryFile = (): string => join(app.getPath('appData'), desktopAutostartEntry);
const readEntry = (): Promise<string> => readFile(entryFile(), 'utf8').catch(() => '');
const startHidden = (executable: string): string => launchLines(executable, '--hidden');

function autostartEntry(): LoginItem {
  return {
    async isOn() {
      const entry = await readEntry();
      const executable = tryExecOf(entry) ?? '';
      if (isAbsolute(executable) && !existsSync(executable)) return false;
      return entry !== '' && !/^(Hidden=true|X-GNOME-Autostart-enabled=false)/m.test(entry);
    },
    async setEnabled(on) {
      if (!on) return removeFile(entryFile());
      await mkdir(dirname(entryFile()), { recursive: true });
      await writeFile(
        entryFile(),
        `[Desktop Entry]\nType=Application\nName=Skein\nIcon=skein-desktop\n${startHidden(appExecutable)}`,
      );
    },
  };
}

/** Points the entry at this copy of the app, if its command is as Skein wrote it. An entry that is switched off stays off. */
export async function repairAutostartEntry(): Promise<void> {
  const entry = await readEntry();
  const repaired = entry.replace(startHidden(tryExecOf(entry) ?? ''), () => startHidden(appExecutable));
  if (repaired !== entry) await writeFile(entryFile(), repaired);
}
