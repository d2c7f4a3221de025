import { join } from 'node:path';
import { app, clipboard, powerMonitor, session, shell } from 'electron';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { german } from '../../../shared/language/german/german.ts';
import { readersLanguage, type Reading } from '../../../shared/language/languages.ts';
import { setLanguage, t } from '../../../shared/language/i18n.ts';
import { controlRequest } from '../cli/control-request.ts';
import { needsLocalNetworkAccess } from '../node-flags.ts';
import { setAppMenu } from './app-menu.ts';
import { serveApp } from './app-protocol.ts';
import { BundledCli } from './bundled-cli.ts';
import { joinRoute } from './deep-link.ts';
import { handlePageRequests } from './desktop-requests.ts';
import { askAfterFailure, askBeforeHiding, askBeforeQuit, showMessage, reportFailure } from './dialogs.ts';
import { installCommand } from './install-cli.ts';
import type { AppLaunchOptions, LaunchRequest } from './launch-options.ts';
import { requestLocalNetworkAccess } from './local-network-access.ts';
import { loginItem } from './login-item.ts';
import { NodeSupervisor, type NodeState } from './node-supervisor.ts';
import { updateNode } from './node-update.ts';
import { PagePorts } from './page-ports.ts';
import { reportPower } from './power-reporter.ts';
import { hardenSession } from './security.ts';
import { TrayPoller } from './tray-poller.ts';
import type { TrayActions } from './tray-menu.ts';
import type { TraySnapshot } from './tray-model.ts';
import { AppTray } from './tray.ts';
import { AppWindow } from './window.ts';

const built = join(import.meta.dirname, '..');
const assets = join(built, '..', 'assets');

/** `writeText` returns a promise only from Electron 44 on. */
const copyText = async (text: string): Promise<void> => clipboard.writeText(text);

/** The desktop shell for one home's node: a window, a tray icon and menus. Electron's app must be ready. */
export class DesktopApp {
  readonly #launch: AppLaunchOptions;
  readonly #commandLine: BundledCli;
  readonly #node: NodeSupervisor;
  readonly #ports: PagePorts;
  readonly #window: AppWindow;
  readonly #tray: AppTray;
  #poller: TrayPoller | null = null;
  #stopReporting: (() => void) | null = null;
  #snapshot: TraySnapshot | null = null;
  #isAsking = false;
  #isQuitting = false;
  #asksBeforeHiding = process.platform === 'linux';

  constructor(launch: AppLaunchOptions) {
    const { home, nodeFlags: flags } = launch;
    this.#launch = launch;
    this.#commandLine = new BundledCli(home);
    this.#ports = new PagePorts(home);
    this.#node = new NodeSupervisor({
      ...{ home, flags, commandLine: this.#commandLine },
      onState: (state) => this.#onNodeState(state),
    });
    this.#window = new AppWindow({
      preload: join(built, 'preload', 'preload.cjs'),
      icon: join(assets, 'icons', '256x256.png'),
      mayClose: () => this.#mayClose(),
      // Windows kills the node without a signal, so it hands over its vote now.
      onSessionEnd: () => void this.#client?.host.reportSleep({ isAsleep: true }).catch(() => undefined),
    });
    this.#tray = new AppTray(join(assets, 'tray'), this.#trayActions());
    hardenSession(session.defaultSession);
    serveApp(session.defaultSession, join(built, 'renderer'));
    this.#setLanguage(readersLanguage(app.getPreferredSystemLanguages(), null));
    handlePageRequests({
      home,
      ports: this.#ports,
      window: () => this.#window.current,
      show: (route) => this.show(route),
      speak: (reading) => this.#setLanguage(reading),
      startNode: () => this.#node.start(),
      // A login item on macOS takes no arguments, so it can name neither a home nor a checkout.
      loginItem: app.isPackaged && launch.isDefaultHome ? loginItem() : null,
      installCommand: () => this.#installCommand(),
    });
    this.#handleQuitRequests();
    void this.#node.supervise();
    this.#requestNetworkAccess();
    this.handle(launch);
    // The page runs even while hidden, because it raises the notifications.
    this.#window.load('');
  }

  handle({ invitation, isHidden, isQuit }: LaunchRequest): void {
    if (isQuit) this.#quit();
    else if (invitation !== null) this.show(joinRoute(invitation));
    else if (!isHidden) this.show('');
  }

  show(route: string): void {
    if (this.#node.state.kind === 'stopped') this.#node.start();
    this.#window.show(route);
    this.#requestNetworkAccess();
  }

  /** Repeated whenever the window is shown, since macOS asks nothing while there is no network. */
  #requestNetworkAccess(): void {
    if (needsLocalNetworkAccess(this.#launch.nodeFlags)) requestLocalNetworkAccess();
  }

  get #client(): SkeinClient | null {
    return this.#node.state.kind === 'running' ? this.#node.state.client : null;
  }

  /** The system's language applies until the page reports the user's choice. */
  #setLanguage({ language, locale }: Reading): void {
    setLanguage(locale, language === 'de' ? german : null);
    setAppMenu({
      settings: () => this.show('#/settings'),
      installCommand: () => void this.#installCommand(),
      quit: () => this.#askAndQuit(),
    });
    this.#updateTray();
  }

  #updateTray(): void {
    this.#tray.show({ node: this.#node.state, glance: this.#snapshot });
  }

  #onNodeState(state: NodeState): void {
    this.#poller?.stop();
    this.#stopReporting?.();
    [this.#poller, this.#stopReporting, this.#snapshot] = [null, null, null];
    this.#ports.setRunning(state.kind === 'running');
    this.#updateTray();
    if (state.kind === 'failed')
      void askAfterFailure(state.failure).then((answer) => {
        if (answer === 'retry') this.#node.start();
        if (answer === 'quit') this.#quit();
      });
    if (state.kind !== 'running') return;
    if (state.process !== null) this.#stopReporting = reportPower(state.client);
    this.#poller = new TrayPoller(state.client, (glance) => {
      this.#snapshot = glance;
      this.#updateTray();
    });
    void this.#poller.refresh();
    const update = updateNode(state, this.#node, this.#commandLine, this.#launch.isDefaultHome);
    void reportFailure(t('desktop.updateFailed'), update);
  }

  #trayActions(): TrayActions {
    const withNode = (failure: string, action: (client: SkeinClient) => Promise<unknown>): void => {
      if (this.#client !== null) void reportFailure(failure, action(this.#client)).then(() => this.#poller?.refresh());
    };
    return {
      open: (route) => this.show(route),
      openWeb: () =>
        withNode(t('desktop.openBrowserFailed'), async () =>
          shell.openExternal(String((await controlRequest(this.#launch.home, 'POST', '/control/ui-page'))['page'])),
        ),
      pause: (minutes) =>
        withNode(t('desktop.pauseFailed'), ({ policy }) =>
          policy.pause({ forMs: minutes === null ? null : minutes * 60_000 }),
        ),
      resume: () => withNode(t('desktop.resumeFailed'), ({ policy }) => policy.resume()),
      copy: (text) => void reportFailure(t('desktop.clipboardFailed'), copyText(text)),
      copyJoinLink: () =>
        withNode(t('desktop.inviteFailed'), async ({ swarm }) => copyText((await swarm.invite({})).link)),
      start: () => this.#node.start(),
      quit: () => this.#askAndQuit(),
    };
  }

  #installCommand(): Promise<void> {
    const install = async (): Promise<unknown> => {
      const { PATH: path = '' } = await this.#commandLine.environment();
      return showMessage(t('desktop.cliInstalled'), await installCommand(path));
    };
    return reportFailure(t('desktop.cliInstallFailed'), install());
  }

  /**
   * Electron also emits `before-quit` for SIGTERM and at logout, which a question would hold up. Only on macOS can it come from the
   * user, through the Dock.
   */
  #handleQuitRequests(): void {
    let isFromUser = process.platform === 'darwin';
    if (isFromUser) powerMonitor.on('shutdown', () => (isFromUser = false));
    app.on('before-quit', (event) => {
      if (isFromUser && !this.#isQuitting) {
        event.preventDefault();
        return this.#askAndQuit();
      }
      this.#isQuitting = true;
      this.#poller?.stop();
      this.#node.detach();
      this.#tray.remove();
    });
  }

  /** Closing the window only hides it, unless the app is quitting. */
  #mayClose(): boolean {
    if (this.#isQuitting) return true;
    if (!this.#asksBeforeHiding) this.#window.hide();
    else
      this.#runQuitDialog(async () => {
        const answer = await askBeforeHiding();
        if (answer === 'stop') await this.#stopAndQuit();
        if (answer !== 'hide') return;
        this.#asksBeforeHiding = false;
        this.#window.hide();
      });
    return false;
  }

  #askAndQuit(): void {
    this.#runQuitDialog(async () => {
      const overview = (
        await this.#client?.swarm.overview(undefined, { signal: AbortSignal.timeout(2_000) }).catch(() => null)
      )?.view;
      // Without a swarm there is no work to continue in the background.
      if (overview?.swarm === null) return this.#node.hasStartedNode ? this.#stopAndQuit() : this.#quit();
      if (this.#client === null) return this.#quit();
      // macOS may withdraw a node's access to the local network once the app that started it has exited.
      const mustStay = process.platform === 'darwin' && this.#node.hasStartedNode;
      const answer = await askBeforeQuit(overview?.self.status.tasks ?? 0, mustStay);
      if (answer === 'stop') await this.#stopAndQuit();
      if (answer === 'background') return mustStay ? this.#window.hide() : this.#quit();
    });
  }

  /** Shows at most one quit dialog at a time. */
  #runQuitDialog(decision: () => Promise<void>): void {
    if (this.#isAsking) return;
    this.#isAsking = true;
    void reportFailure(t('desktop.quitFailed'), decision()).then(() => (this.#isAsking = false));
  }

  async #stopAndQuit(): Promise<void> {
    if (this.#client !== null) await this.#node.stop();
    this.#quit();
  }

  #quit(): void {
    this.#isQuitting = true;
    app.quit();
  }
}
