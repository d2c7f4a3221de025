import { dirname } from 'node:path';
import { app, dialog, type BrowserWindow } from 'electron';

/** The maximum number of paths that a file picker returns; a folder can hold any number of files. */
const pathsMax = 10_000;

let lastFolder: string | undefined;

/** Opens where the last choice was made. Without `defaultPath`, Electron opens Downloads every time. */
export async function pickFiles(window: BrowserWindow, kind: 'files' | 'folder'): Promise<readonly string[]> {
  const { canceled, filePaths } = await dialog.showOpenDialog(window, {
    defaultPath: lastFolder ?? app.getPath('home'),
    // macOS has no “New Folder” button without `createDirectory`.
    properties: kind === 'folder' ? ['openDirectory', 'createDirectory'] : ['openFile', 'multiSelections'],
  });
  if (canceled || filePaths[0] === undefined) return [];
  lastFolder = dirname(filePaths[0]);
  return filePaths.slice(0, pathsMax);
}
