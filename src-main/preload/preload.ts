import { contextBridge, ipcRenderer, webUtils } from 'electron';
import {
  desktopChannel,
  openedMessage,
  portMessage,
  type OpenedFiles,
  type DesktopBridge,
  type DesktopRequest,
  type PickKind,
} from '../../shared/contract/desktop-bridge.ts';

/**
 * Runs in the window's sandbox before the page. It exposes a fixed set of functions to the page and forwards the port
 * to the node. The page can never choose an IPC channel.
 */
const ask = (request: DesktopRequest): Promise<unknown> => ipcRenderer.invoke(desktopChannel, request);
/** Sends a request that has no answer. */
const tell = (request: DesktopRequest): void =>
  void ask(request).catch((error: unknown) => console.warn(`${request.verb} failed:`, error));

ipcRenderer.on(portMessage, (event) => {
  // The page runs in an isolated world; a port can only reach it in a message to its own window and origin.
  window.postMessage(portMessage, window.location.origin, [...event.ports]);
});

const bridge: DesktopBridge = {
  platform: process.platform,
  requestPort: () => tell({ verb: 'request-port' }),
  startNode: () => tell({ verb: 'start-node' }),
  async pickFiles(kind: PickKind) {
    const answer = await ask({ verb: 'pick-files', kind });
    return Array.isArray(answer) ? answer.filter((path): path is string => typeof path === 'string') : [];
  },
  pathsOf(files: readonly unknown[]) {
    // Only the preload script can get a file's path, and only for files that the user gave to the page.
    return files
      .filter((file): file is File => file instanceof File)
      .map((file) => webUtils.getPathForFile(file))
      .filter((path) => path !== '');
  },
  async showFile(path: string, open: boolean) {
    return (await ask({ verb: 'show-file', path, open })) === true;
  },
  async saveText(text: string, name: string) {
    await ask({ verb: 'save-text', text, name });
  },
  async saveResult(ticket: string, name: string) {
    await ask({ verb: 'save-result', ticket, name });
  },
  async notify(title: string, body: string, place = '') {
    return (await ask({ verb: 'notify', title, body, place })) === true;
  },
  async loginItem(on?: boolean) {
    const answer = await ask({ verb: 'login-item', on: on ?? null });
    return typeof answer === 'boolean' ? answer : null;
  },
  async installCommand() {
    await ask({ verb: 'install-command' });
  },
  speak: (language) => tell({ verb: 'speak', language }),
  mute: (kinds) => tell({ verb: 'mute', kinds }),
  keepPage: (on, isUnsaved) => tell({ verb: 'keep-page', on, isUnsaved }),
  onOpened(listener) {
    const take = (): void =>
      void ask({ verb: 'take-opened' }).then((files) => files !== null && listener(files as OpenedFiles));
    ipcRenderer.on(openedMessage, take);
    take();
  },
};

contextBridge.exposeInMainWorld('skein', bridge);
