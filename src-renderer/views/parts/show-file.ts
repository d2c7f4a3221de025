import { t } from '../../../shared/language/i18n.ts';
import type { App } from '../../state/app.svelte.ts';

/** In the desktop app: opens or reveals the first of these files that still exists. */
export async function showFile({ notices }: App, paths: readonly string[], open: boolean): Promise<void> {
  for (const path of paths)
    if ((await notices.attempt(async () => window.skein?.showFile(path, open))) !== false) return;
  notices.bad({ code: 'not-found', message: t('jobs.fileGone'), hint: paths[0] ?? '' });
}
