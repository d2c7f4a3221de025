import { stat } from 'node:fs/promises';
import { openedMessage, type OpenedFiles } from '../../../../shared/contract/desktop-bridge.ts';
import type { AppWindow } from './window.ts';

/** Finder and Explorer pass a selection file by file. */
const gatherMs = 200;

/** Holds the files that were opened with Skein until the page takes them. */
export class OpenedFileQueue {
  readonly #window: AppWindow;
  readonly #paths = new Set<string>();
  #wasHidden = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(window: AppWindow) {
    this.#window = window;
  }

  /** Call this before the window is shown. */
  add(paths: readonly string[]): void {
    if (this.#paths.size === 0) this.#wasHidden = !this.#window.isOnScreen;
    for (const path of paths) this.#paths.add(path);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#window.current?.webContents.send(openedMessage), gatherMs);
  }

  async take(): Promise<OpenedFiles | null> {
    const paths = [...this.#paths];
    const wasHidden = this.#wasHidden;
    if (paths.length === 0) return null;
    this.#paths.clear();
    const entries = await Promise.all(paths.map(readEntry));
    return {
      entries: entries.filter((entry) => entry !== null),
      missing: paths.filter((_path, at) => entries[at] === null),
      wasHidden,
    };
  }
}

async function readEntry(path: string): Promise<OpenedFiles['entries'][number] | null> {
  const found = await stat(path).catch(() => null);
  return found && { path, isFolder: found.isDirectory(), bytes: found.isFile() ? found.size : 0 };
}
