import { randomUUID } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { app, dialog, shell, type BrowserWindow } from 'electron';
import { removeFile, renameFile } from '../../os/single-files.ts';
import { askBeforeReplacing } from './dialogs.ts';
import { downloadResult } from './download-result.ts';

/** The path comes only from the system's dialog, and the bytes only from the node. A failed download replaces nothing. */
export async function saveResult(
  window: BrowserWindow,
  home: string,
  { ticket, name }: { readonly ticket: string; readonly name: string },
): Promise<void> {
  const { canceled, filePath } = await dialog.showSaveDialog(window, {
    defaultPath: join(app.getPath('downloads'), name),
    properties: ['createDirectory'],
  });
  if (canceled) return;
  // Chromium's GTK dialog accepts an existing file without asking, even with `showOverwriteConfirmation`.
  if (process.platform === 'linux' && existsSync(filePath) && (await askBeforeReplacing(filePath)) === 'cancel') return;
  const partial = join(dirname(filePath), `skein-${randomUUID()}.part`);
  try {
    await pipeline(downloadResult(home, ticket), createWriteStream(partial, { flags: 'wx', flush: true }));
    await renameFile(partial, filePath, { retry: true });
  } finally {
    await removeFile(partial);
  }
  shell.showItemInFolder(filePath);
}
