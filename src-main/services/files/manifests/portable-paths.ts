/**
 * Checks and adapts paths for the file systems of Windows and macOS, which ignore letter case and forbid some names
 * that Linux allows.
 */
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';

/** Names that Windows reserves for devices, with any extension and any spaces before it. */
const windowsDeviceNames = /^(con|prn|aux|nul|conin\$|conout\$|com[0-9¹²³]|lpt[0-9¹²³]) *(\.|$)/i;

/** Returns why this platform cannot store these entries in one folder, naming the first offending path; null if it can. */
export function findUnsupportedPath(
  entries: readonly Pick<StagedEntry, 'path'>[],
  platform: NodeJS.Platform = process.platform,
): string | null {
  if (platform !== 'win32' && platform !== 'darwin') return null;
  const pathsByFoldedPath = new Map<string, string>();
  for (const { path } of entries) {
    const name = readableName(path);
    if (sanitizePath(path, platform) !== path) return english(msg('files.nameNotAllowed', { name }));
    const folded = foldPath(path, platform);
    const collidingPath = pathsByFoldedPath.get(folded);
    if (collidingPath !== undefined && collidingPath !== path)
      return english(msg('files.namesCollide', { path: readableName(collidingPath), name }));
    pathsByFoldedPath.set(folded, path);
  }
  return null;
}

/** Folds case and Unicode form so that paths which this platform treats as the same compare equal. */
export const foldPath = (path: string, platform: NodeJS.Platform): string =>
  platform === 'win32' || platform === 'darwin' ? path.normalize('NFC').toLowerCase() : path;

/** Returns the path unchanged if this platform allows it, otherwise the closest allowed path. */
export function sanitizePath(path: string, platform: NodeJS.Platform): string {
  if (platform !== 'win32' && platform !== 'darwin') return path;
  // Windows and macOS both require names to be valid Unicode.
  const readable = path.replace(/\p{Surrogate}/gu, '_');
  return platform === 'darwin' ? readable : readable.split('/').map(sanitizeWindowsName).join('/');
}

/** Windows strips trailing dots and spaces from names, and gives many characters a special meaning. */
function sanitizeWindowsName(name: string): string {
  if (name === '.' || name === '..') return name;
  const sanitized = name.replace(/[<>:"|?*\\\p{Cc}]/gu, '_').replace(/[. ]+$/, (end) => '_'.repeat(end.length));
  return windowsDeviceNames.test(sanitized) ? `_${sanitized}` : sanitized;
}

/** Whether a path stays below the folder that it is relative to, on every system. */
export const isPlainRelativePath = (path: string): boolean =>
  path.split('/').every((part) => !/^[. ]*$|[\\:\0]/.test(part));

/** Folds a name as a disk that ignores letter case would, whatever the platform. */
export const foldName = (name: string): string => foldPath(name, 'darwin');
