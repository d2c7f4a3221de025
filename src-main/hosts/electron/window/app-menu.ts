import { app, Menu, type ContextMenuParams, type MenuItemConstructorOptions } from 'electron';
import { t } from '../../../../shared/language/i18n.ts';
import type { ZoomChange } from './window-placement.ts';

type Role = NonNullable<MenuItemConstructorOptions['role']>;

export interface MenuActions {
  readonly open: (route: string) => void;
  readonly zoom: (change: ZoomChange) => void;
  readonly saveDiagnostics: () => void;
  readonly installCommand: () => void;
  readonly quit: () => void;
}

const isMac = process.platform === 'darwin';

/**
 * Sets the application menu, from which macOS takes its shortcuts. Every entry has a label, because Electron's built-in
 * labels are English only.
 */
export function setAppMenu(actions: MenuActions): void {
  Menu.setApplicationMenu(
    Menu.buildFromTemplate([skeinMenu(actions), editMenu(), viewMenu(actions), windowMenu(), helpMenu(actions)]),
  );
}

/** Electron has no context menu of its own, not even for pasting into a field. */
export function showContextMenu({ isEditable, editFlags, selectionText }: ContextMenuParams): void {
  if (!isEditable && selectionText === '') return;
  const entries = [
    { ...entry('cut', t('desktop.cut')), enabled: editFlags.canCut, visible: isEditable },
    { ...entry('copy', t('common.copy')), enabled: editFlags.canCopy },
    { ...entry('paste', t('desktop.paste')), enabled: editFlags.canPaste, visible: isEditable },
    entry('selectAll', t('desktop.selectAll')),
  ];
  Menu.buildFromTemplate(entries).popup();
}

const separator: MenuItemConstructorOptions = { type: 'separator' };
const entry = (role: Role, label: string): MenuItemConstructorOptions => ({ role, label });

const skeinMenu = (actions: MenuActions): MenuItemConstructorOptions => ({
  label: 'Skein',
  submenu: [
    entry('about', t('desktop.aboutSkein')),
    separator,
    { label: t('common.newJob'), accelerator: 'CmdOrCtrl+N', click: () => actions.open('#/tasks/start') },
    { label: t('common.settings'), accelerator: 'CmdOrCtrl+,', click: () => actions.open('#/settings') },
    { label: t('common.installCli'), click: actions.installCommand },
    separator,
    ...(isMac ? macEntries() : []),
    { label: t('desktop.quitSkein'), accelerator: 'CmdOrCtrl+Q', click: actions.quit },
  ],
});

const macEntries = (): MenuItemConstructorOptions[] => [
  { ...entry('services', t('common.services')), submenu: [] },
  separator,
  entry('hide', t('desktop.hideSkein')),
  entry('hideOthers', t('desktop.hideOthers')),
  entry('unhide', t('desktop.showAll')),
  separator,
];

const editMenu = (): MenuItemConstructorOptions => ({
  label: t('desktop.edit'),
  submenu: [
    entry('undo', t('desktop.undo')),
    entry('redo', t('desktop.redo')),
    separator,
    entry('cut', t('desktop.cut')),
    entry('copy', t('common.copy')),
    entry('paste', t('desktop.paste')),
    ...(isMac ? [entry('pasteAndMatchStyle', t('desktop.pasteMatchStyle'))] : []),
    entry('delete', t('common.delete')),
    entry('selectAll', t('desktop.selectAll')),
    ...(isMac ? [separator, substitutionsMenu(), speechMenu()] : []),
  ],
});

const substitutionsMenu = (): MenuItemConstructorOptions => ({
  label: t('desktop.substitutions'),
  submenu: [
    entry('showSubstitutions', t('desktop.showSubstitutions')),
    separator,
    entry('toggleSmartQuotes', t('desktop.smartQuotes')),
    entry('toggleSmartDashes', t('desktop.smartDashes')),
    entry('toggleTextReplacement', t('desktop.textReplacement')),
  ],
});

const speechMenu = (): MenuItemConstructorOptions => ({
  label: t('desktop.speech'),
  submenu: [entry('startSpeaking', t('desktop.startSpeaking')), entry('stopSpeaking', t('desktop.stopSpeaking'))],
});

/** An entry has one shortcut, so the other keys get hidden entries. */
const zoomEntries = (label: string, keys: readonly string[], click: () => void): MenuItemConstructorOptions[] =>
  keys.map((key, at) => ({ label, accelerator: `CmdOrCtrl+${key}`, visible: at === 0, click }));

const viewMenu = ({ zoom }: MenuActions): MenuItemConstructorOptions => ({
  label: t('desktop.view'),
  submenu: [
    ...zoomEntries(t('desktop.actualSize'), ['0', 'num0'], () => zoom('reset')),
    ...zoomEntries(t('common.zoomIn'), ['Plus', '=', 'numadd'], () => zoom('in')),
    ...zoomEntries(t('common.zoomOut'), ['-', 'numsub'], () => zoom('out')),
    separator,
    entry('togglefullscreen', t('desktop.fullScreen')),
    ...(app.isPackaged ? [] : [entry('toggleDevTools', t('desktop.developerTools'))]),
  ],
});

/** The `windowMenu` role makes macOS list the open windows. */
const windowMenu = (): MenuItemConstructorOptions => ({
  role: 'windowMenu',
  label: t('desktop.window'),
  submenu: [
    entry('minimize', t('desktop.minimise')),
    entry('close', t('common.close')),
    ...(isMac ? [entry('zoom', t('desktop.zoom')), separator, entry('front', t('desktop.bringAllToFront'))] : []),
  ],
});

const helpMenu = (actions: MenuActions): MenuItemConstructorOptions => ({
  role: 'help',
  label: t('desktop.help'),
  submenu: [{ label: t('desktop.saveDiagnostics'), click: actions.saveDiagnostics }],
});
