/** The words around a task's question about a file. */
import type { TaskQuestion } from '../../../shared/contract/questions.ts';
import { t } from '../../../shared/language/i18n.ts';
import { formatPath } from '../parts/answer-rows.ts';

/** The top of a disk is its own folder and name. */
function splitPath(path: string): { readonly parent: string; readonly name: string } {
  const separator = path.startsWith('/') ? '/' : '\\';
  const start = path.lastIndexOf(separator) + 1;
  const isAtTop = path.indexOf(separator) + 1 === start;
  return { parent: path.slice(0, isAtTop ? start : start - 1), name: path.slice(start) || path };
}

export function whereAndHowLong({ path, root, home = '' }: TaskQuestion): string {
  const where = t('jobs.askedFileIsIn', { folder: formatPath(splitPath(path).parent, home) });
  return `${where} · ${t('jobs.answerIsRemembered', { root: formatPath(root, home) })}`;
}

/** What an answer allows that neither the question nor its buttons say. */
export function finePrint({ access, reason, folder, isWide, home = '' }: TaskQuestion): string {
  const isSettingsFile = reason === 'setting' && folder === null;
  return [
    ...(access === 'change' || isSettingsFile ? [] : [t('jobs.answerAllowsChanges')]),
    ...(isWide && folder !== null ? [t('jobs.wideFolderHoldsOnce', { folder: formatPath(folder, home) })] : []),
  ].join(' ');
}

export function labelOfPath({ access, isFolder }: TaskQuestion): string {
  if (access === 'list') return t('jobs.allowNames');
  return isFolder === true ? t('jobs.allowOnlyFolder') : t('jobs.allowFile');
}

/** The home, and a folder above it, are allowed without their subfolders. */
export function labelOfFolder(folder: string, home = ''): string {
  const asPrefix = (path: string): string => path.replaceAll('\\', '/').replace(/\/?$/, '/');
  const { name } = splitPath(folder);
  return asPrefix(home).startsWith(asPrefix(folder))
    ? t('jobs.allowFilesIn', { name })
    : t('jobs.allowFolder', { name });
}
