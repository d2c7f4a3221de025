import { join } from 'node:path';
import { app, clipboard, shell } from 'electron';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Summary } from '../../../shared/contract/summary.ts';
import { german } from '../../../shared/language/german/german.ts';
import { setLanguage, t } from '../../../shared/language/i18n.ts';
import { readersLanguage, type Language } from '../../../shared/language/languages.ts';
import { NotificationDetector } from '../../../shared/notifications/notification-detector.ts';
import { controlRequest } from '../cli/connection/control-request.ts';
import { needsLocalNetworkAccess } from '../node-flags.ts';
import { diagnostics } from './diagnostics/diagnostics.ts';
import { askAfterFailure, showMessage, reportFailure } from './dialogs.ts';
import { joinRoute } from './launch/deep-link.ts';
import type { AppLaunchOptions, LaunchRequest } from './launch/launch-options.ts';
import { expandPathList } from './launch/long-arguments.ts';
import { BundledCli } from './node/bundled-cli.ts';
import { requestLocalNetworkAccess } from './node/local-network-access.ts';
import { NodeSupervisor, type NodeState } from './node/node-supervisor.ts';
import { replaceOutdatedNode, updateNode } from './node/node-update.ts';
import { reportPower } from './node/power-reporter.ts';
import { attendQuestions } from './node/question-attendance.ts';
import { subscribeToSummary } from './node/summary-feed.ts';
import { Notifier } from './notifier.ts';
import { Preferences } from './preferences.ts';
import { Quitting } from './quitting.ts';
import { hasStatusNotifier } from './session-bus.ts';
import { installCommand } from './setup/install-cli.ts';
import { appIcon, assetsFolder, builtFolder } from './setup/installation.ts';
import { loginItem } from './setup/login-item.ts';
import type { TrayActions } from './tray/tray-menu.ts';
import { progressOf } from './tray/tray-model.ts';
import { AppTray } from './tray/tray.ts';
import { setAppMenu } from './window/app-menu.ts';
import { handlePageRequests } from './window/desktop-requests.ts';
import { OpenedFileQueue } from './window/opened-files.ts';
import { PagePorts } from './window/page-ports.ts';
import { saveFile } from './window/save-file.ts';
import { changeZoom } from './window/window-placement.ts';
import { AppWindow } from './window/window.ts';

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
  readonly #opened: OpenedFileQueue;
  readonly #notifier: Notifier;
  readonly #quitting: Quitting;
  readonly #preferences = new Preferences(app.getPath('userData'));
  readonly #detector = new NotificationDetector(
    Date.now(),
    (notification, settled) => void this.#notifier.show(notification, settled),
    this.#preferences.values.lostLocksReportedAt,
  );
  /** Each ends something that lasts as long as the connection to the node. */
  readonly #stops: (() => void)[] = [];
  #summary: Summary | null = null;

  constructor(launch: AppLaunchOptions) {
    const { home, nodeFlags: flags } = launch;
    const preferences = this.#preferences;
    this.#launch = launch;
    this.#commandLine = new BundledCli(home);
    this.#ports = new PagePorts(home);
    this.#node = new NodeSupervisor({
      home,
      flags,
      commandLine: this.#commandLine,
      onState: (state) => this.#onNodeState(state),
    });
    this.#window = new AppWindow({
      built: builtFolder,
      icon: appIcon,
      preferences,
      isQuitting: () => this.#quitting.hasBegun,
      onClosed: () => void this.#explainClosing(),
      // Windows kills the node without a signal, so it hands over its vote now.
      onSessionEnd: () => void this.#node.client?.host.reportSleep({ isAsleep: true }).catch(() => undefined),
    });
    this.#opened = new OpenedFileQueue(this.#window);
    this.#notifier = new Notifier({
      preferences,
      icon: appIcon,
      onBadge: (text) => this.#tray.setBadge(text),
      isWindowFocused: () => this.#window.isFocused,
      open: (route) => this.show(route),
    });
    this.#tray = new AppTray(join(assetsFolder, 'tray'), this.#trayActions());
    this.#quitting = new Quitting(this.#node, this.#window, () => {
      this.#disconnect();
      this.#node.detach();
      this.#tray.remove();
    });
    this.#applyLanguage();
    this.#servePage();
    void this.#node.supervise();
    this.#requestNetworkAccess();
    this.handle(launch);
    // The page reports them when it has loaded, and is then destroyed unless it is shown.
    if (preferences.areOnlyInPage) this.#window.load('');
  }

  #servePage(): void {
    const { home, isDefaultHome } = this.#launch;
    handlePageRequests({
      home,
      ports: this.#ports,
      window: this.#window,
      opened: this.#opened,
      notifier: this.#notifier,
      preferences: this.#preferences,
      speak: (language) => this.#chooseLanguage(language),
      startNode: () => this.#node.start(),
      // A login item on macOS takes no arguments, so it can name neither a home nor a checkout.
      loginItem: app.isPackaged && isDefaultHome ? loginItem(home) : null,
      installCommand: () => this.#installCommand(),
    });
  }

  handle({ invitation, paths, isHidden, isQuit }: LaunchRequest): void {
    if (isQuit) return this.#quitting.now();
    if (paths.length > 0) this.#opened.add(paths.flatMap(expandPathList));
    if (invitation !== null) this.show(joinRoute(invitation));
    else if (!isHidden || paths.length > 0) this.show('');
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

  /** Says once that the app goes on, or each time if no tray icon shows that. On macOS every app does. */
  async #explainClosing(): Promise<void> {
    const hasTray = process.platform !== 'linux' || (await hasStatusNotifier());
    if (process.platform === 'darwin' || (hasTray && this.#preferences.values.hasExplainedClosing)) return;
    const body = hasTray ? t('desktop.findInTray') : t('desktop.findWithoutTray');
    if (await this.#notifier.show({ title: t('desktop.stillRunning'), body, route: '' }))
      this.#preferences.set({ hasExplainedClosing: true });
  }

  #chooseLanguage(language: Language | null): void {
    if (language === this.#preferences.values.language) return;
    this.#preferences.set({ language });
    this.#applyLanguage();
  }

  #applyLanguage(): void {
    const { language, locale } = readersLanguage(app.getPreferredSystemLanguages(), this.#preferences.values.language);
    setLanguage(locale, language === 'de' ? german : null);
    app.setAboutPanelOptions({
      applicationName: 'Skein',
      applicationVersion: app.getVersion(),
      copyright: t('firstRun.title'),
      authors: ['The Skein authors'],
      iconPath: appIcon,
    });
    setAppMenu({
      open: (route) => this.show(route),
      zoom: (change) => changeZoom(this.#window.current, this.#preferences, change),
      installCommand: () => void this.#installCommand(),
      saveDiagnostics: () => void this.#saveDiagnostics(),
      quit: () => this.#quitting.ask(),
    });
    this.#showSummary(this.#summary);
  }

  #showSummary(summary: Summary | null): void {
    this.#summary = summary;
    this.#tray.show({ node: this.#node.state, summary });
    this.#window.setProgress(progressOf(summary));
  }

  #disconnect(): void {
    for (const stop of this.#stops.splice(0)) stop();
  }

  #onNodeState(state: NodeState): void {
    this.#disconnect();
    this.#ports.setRunning(state.kind === 'running');
    this.#showSummary(null);
    if (state.kind === 'failed')
      void askAfterFailure(state.failure).then((answer) => {
        if (answer === 'retry') this.#node.start();
        if (answer === 'quit') this.#quitting.now();
      });
    if (state.kind === 'outdated')
      void reportFailure(t('desktop.updateFailed'), replaceOutdatedNode(this.#node, this.#commandLine, this.#launch));
    if (state.kind !== 'running') return;
    this.#stops.push(reportPower(state.client));
    this.#stops.push(attendQuestions(state.client, () => !this.#preferences.values.muted.includes('questions')));
    const idle = Promise.withResolvers<void>();
    this.#stops.push(
      subscribeToSummary(state.client, (summary) => {
        this.#showSummary(summary);
        void this.#detector.update(summary, state.client);
        const lostAt = Math.max(...summary.lostLocks.map(({ at }) => at));
        if (lostAt > this.#preferences.values.lostLocksReportedAt)
          this.#preferences.set({ lostLocksReportedAt: lostAt });
        if (summary.self.tasks === 0 && summary.jobs.every(({ outcome }) => outcome !== null)) idle.resolve();
      }),
    );
    const update = updateNode(state, this.#node, this.#commandLine, { ...this.#launch, idle: idle.promise });
    void reportFailure(t('desktop.updateFailed'), update);
  }

  #trayActions(): TrayActions {
    const withNode = (failure: string, action: (client: SkeinClient) => Promise<unknown>): void => {
      if (this.#node.client !== null) void reportFailure(failure, action(this.#node.client));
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
      quit: () => this.#quitting.ask(),
    };
  }

  #installCommand(): Promise<void> {
    const install = async (): Promise<unknown> => {
      const { PATH: path = '' } = await this.#commandLine.environment();
      return showMessage(t('desktop.cliInstalled'), await installCommand(path));
    };
    return reportFailure(t('desktop.cliInstallFailed'), install());
  }

  #saveDiagnostics(): Promise<void> {
    const name = `skein-diagnostics-${new Date().toISOString().slice(0, 10)}.txt`;
    // On macOS the menu is there without a window.
    const saving = saveFile(this.#window.show(''), name, diagnostics(this.#launch.home, this.#node.state));
    return reportFailure(t('desktop.saveFailed', { name }), saving);
  }
}
