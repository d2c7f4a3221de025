/** Where the app and its bundled headless package are. The node always runs on that package's Node, never on Electron's. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { app } from 'electron';
import { readStamp } from '../../../os/read-stamp.ts';
import { defaultHome } from '../launch/launch-options.ts';
import { moveTree, removeTree } from '../../../os/own-folders.ts';

const isWindows = process.platform === 'win32';

/** Must match `electron-builder.yml`. */
export const appId = 'net.skein.desktop';

/**
 * The executable that starts this app. For an AppImage this is the image itself, because its mount path differs at each
 * start.
 */
export const appExecutable = process.env['APPIMAGE'] ?? process.execPath;
/** Identifies this build: it differs between any two installations, and after an update. */
export const appBuild = `${appExecutable} ${readStamp(appExecutable, 'installed')}`;

/** The bundle of the main process is `out/main/main.js`. */
export const builtFolder = join(import.meta.dirname, '..');
export const assetsFolder = join(builtFolder, '..', 'assets');
/** Outside the app's archive, because the desktop reads it too. */
export const appIcon = app.isPackaged
  ? join(process.resourcesPath, 'icon.png')
  : join(assetsFolder, 'icons', '256x256.png');

export interface HeadlessPackage {
  /** The executable and arguments that run the CLI. */
  readonly command: readonly [string, ...string[]];
  /** The `skein` launcher for terminals; null in a checkout. */
  readonly launcher: string | null;
}

/** Callers share a copy that is in progress. */
let copying: Promise<string> | null = null;

export async function headlessPackage(): Promise<HeadlessPackage> {
  if (!app.isPackaged) return { command: ['node', join(app.getAppPath(), 'scripts', 'skein.cjs')], launcher: null };
  const bundled = join(process.resourcesPath, 'skein');
  const folder = isOnTemporaryMount()
    ? await (copying ??= ensurePermanentCopy(bundled).finally(() => (copying = null)))
    : bundled;
  return {
    command: [join(folder, 'lib', isWindows ? 'node.exe' : 'node'), join(folder, 'lib', 'out', 'cli', 'main.cjs')],
    launcher: join(folder, isWindows ? 'skein.cmd' : 'skein'),
  };
}

/** An AppImage, or a macOS app that runs from its disk image or from Downloads. The node must outlive such a mount. */
const isOnTemporaryMount = (): boolean =>
  process.env['APPIMAGE'] !== undefined || (process.platform === 'darwin' && !app.isInApplicationsFolder());

/** The path stays the same across updates, so links to the launcher and the login service keep working. */
async function ensurePermanentCopy(bundled: string): Promise<string> {
  const folder = join(dirname(defaultHome(process.env)), 'skein-runtime');
  if ((await readFile(join(folder, 'source'), 'utf8').catch(() => '')) === appBuild) return folder;
  const draft = `${folder}.new`;
  await removeTree(draft);
  await cp(bundled, draft, { recursive: true });
  await writeFile(join(draft, 'source'), appBuild);
  await removeTree(folder);
  await moveTree(draft, folder);
  return folder;
}
