import { randomUUID } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { app, dialog, type BrowserWindow } from 'electron';
import { removeFile, renameFile } from '../../../os/single-files.ts';
import { askBeforeReplacing } from '../dialogs.ts';
import { revealFile } from './show-file.ts';

/** Saves a file where the user says in the system's dialog; `name` is only a suggestion. A failure replaces nothing. */
export async function saveFile(
  window: BrowserWindow,
  name: string,
  content: AsyncIterable<Uint8Array | string> | Iterable<string>,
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
    await pipeline(content, createWriteStream(partial, { flags: 'wx', flush: true }));
    await renameFile(partial, filePath);
  } finally {
    await removeFile(partial);
  }
  revealFile(filePath);
}
