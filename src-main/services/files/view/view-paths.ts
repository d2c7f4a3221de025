/**
 * Converts between the submitter's absolute paths and those of a view (`ports/view-source.ts`). On Windows, each drive and share is a
 * folder of the view's root: `C:\Users` is `C/Users`, and `\\nas\films` is `nas+films`.
 */
import { posix, win32 } from 'node:path';
import { composed } from '../../../os/composed-names.ts';

export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
export const childOf = (folder: string, name: string): string => (folder === '' ? name : `${folder}/${name}`);

/** The path and the folders above it, the nearest first and the root last. */
export const lineageOf = (path: string): string[] => (path === '' ? [''] : [path, ...lineageOf(parentOf(path))]);

export function toViewPath(local: string, platform = process.platform): string {
  if (platform !== 'win32') return composed(posix.resolve(local).slice(1));
  const absolute = win32.resolve(local);
  const { root } = win32.parse(absolute);
  const volume = /^[a-z]:/i.test(root) ? root.charAt(0).toUpperCase() : namesIn(root).join('+');
  return [volume, ...namesIn(absolute.slice(root.length))].join('/');
}

const namesIn = (windowsPath: string): string[] => windowsPath.split('\\').filter((name) => name !== '');

/**
 * The inverse of `toViewPath`; null if this system has no such path. Of Windows's shares, only those that hold one of the `known`
 * paths have one. Otherwise a worker could make the submitter sign in to a server of its choice.
 */
export function toLocalPath(path: string, known: readonly string[], platform = process.platform): string | null {
  if (platform !== 'win32') return `/${path}`;
  const [volume = '', ...names] = path.split('/');
  // These would lead to another folder, or to a stream of a file.
  if (names.some((name) => /[\\:]/.test(name))) return null;
  if (/^[A-Z]$/.test(volume)) return win32.join(`${volume}:\\`, ...names);
  const share = known.map((local) => win32.parse(local).root).find((root) => toViewPath(root, platform) === volume);
  return share === undefined ? null : win32.join(share, ...names);
}

/** A link's target as the worker's kernel needs it. */
export function toViewTarget(target: string, platform = process.platform): string {
  if (platform !== 'win32') return composed(target);
  return win32.isAbsolute(target) ? `/${toViewPath(target, platform)}` : target.replaceAll('\\', '/');
}
