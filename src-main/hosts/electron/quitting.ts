import { app, powerMonitor } from 'electron';
import { hasDecidingVote } from '../../../shared/contract/deciding-vote.ts';
import { t } from '../../../shared/language/i18n.ts';
import { askBeforeQuit, reportFailure } from './dialogs.ts';
import type { NodeSupervisor } from './node/node-supervisor.ts';
import type { AppWindow } from './window/window.ts';

/** Quits the app, and decides with the user whether its node goes on. */
export class Quitting {
  readonly #node: NodeSupervisor;
  readonly #window: AppWindow;
  #isAsking = false;
  #hasBegun = false;

  constructor(node: NodeSupervisor, window: AppWindow, onQuit: () => void) {
    this.#node = node;
    this.#window = window;
    // Electron also emits `before-quit` for SIGTERM and at logout, which a question would hold up. Only on macOS can it
    // come from the user, through the Dock.
    let isFromUser = process.platform === 'darwin';
    if (isFromUser) powerMonitor.on('shutdown', () => (isFromUser = false));
    app.on('before-quit', (event) => {
      if (isFromUser && !this.#hasBegun) {
        event.preventDefault();
        return this.ask();
      }
      this.#hasBegun = true;
      onQuit();
    });
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Leaves the node as it is. */
  now(): void {
    this.#hasBegun = true;
    app.quit();
  }

  /** Shows at most one dialog at a time. */
  ask(): void {
    if (this.#isAsking) return;
    this.#isAsking = true;
    void reportFailure(t('desktop.quitFailed'), this.#decide()).then(() => (this.#isAsking = false));
  }

  async #decide(): Promise<void> {
    const { client, hasStartedNode } = this.#node;
    if (client === null) return this.now();
    const overview = await client.swarm.overview(undefined, { signal: AbortSignal.timeout(2_000) }).catch(() => null);
    // Without a swarm there is no work to continue in the background.
    if (overview?.view.swarm === null) return hasStartedNode ? this.#stopAndQuit() : this.now();
    // macOS may withdraw a node's access to the local network once the app that started it has exited.
    const staysInMenuBar = process.platform === 'darwin' && hasStartedNode;
    const running = overview?.view.self.status.tasks ?? 0;
    const hasVote = overview !== null && hasDecidingVote(overview.view);
    const answer = await askBeforeQuit({ running, hasVote, staysInMenuBar, hasInput: this.#window.keepsPage });
    if (answer === 'stop') await this.#stopAndQuit();
    if (answer === 'background') return staysInMenuBar ? this.#window.current?.close() : this.now();
  }

  async #stopAndQuit(): Promise<void> {
    if (this.#node.client !== null) await this.#node.stop();
    this.now();
  }
}
