import { app, Menu, type ContextMenuParams, type MenuItemConstructorOptions } from 'electron';
import { t } from '../../../shared/language/words.ts';

type Role = NonNullable<MenuItemConstructorOptions['role']>;

export interface MenuActions {
  readonly settings: () => void;
  readonly installCommand: () => void;
  readonly quit: () => void;
}

const isMac = process.platform === 'darwin';

/**
 * Sets the application menu, from which macOS takes its shortcuts. Every entry has a label, because Electron's built-in
 * labels are English only.
 */
export function setAppMenu(actions: MenuActions): void {
  Menu.setApplicationMenu(Menu.buildFromTemplate([skeinMenu(actions), editMenu(), viewMenu(), windowMenu()]));
}

/** Electron has no context menu of its own, not even for pasting into a field. */
export function showContextMenu({ isEditable, editFlags, selectionText }: ContextMenuParams): void {
  if (!isEditable && selectionText === '') return;
  const entries = [
    { ...entry('cut', t`Cut`), enabled: editFlags.canCut, visible: isEditable },
    { ...entry('copy', t`Copy`), enabled: editFlags.canCopy },
    { ...entry('paste', t`Paste`), enabled: editFlags.canPaste, visible: isEditable },
    entry('selectAll', t`Select all`),
  ];
  Menu.buildFromTemplate(entries).popup();
}

const separator: MenuItemConstructorOptions = { type: 'separator' };
const entry = (role: Role, label: string): MenuItemConstructorOptions => ({ role, label });

const skeinMenu = (actions: MenuActions): MenuItemConstructorOptions => ({
  label: 'Skein',
  submenu: [
    entry('about', t`About Skein`),
    separator,
    { label: t`Settings`, accelerator: 'CmdOrCtrl+,', click: actions.settings },
    { label: t`Install the command line`, click: actions.installCommand },
    separator,
    ...(isMac ? macEntries() : []),
    { label: t`Quit Skein`, accelerator: 'CmdOrCtrl+Q', click: actions.quit },
  ],
});

const macEntries = (): MenuItemConstructorOptions[] => [
  { ...entry('services', t`Services`), submenu: [] },
  separator,
  entry('hide', t`Hide Skein`),
  entry('hideOthers', t`Hide others`),
  entry('unhide', t`Show all`),
  separator,
];

const editMenu = (): MenuItemConstructorOptions => ({
  label: t`Edit`,
  submenu: [
    entry('undo', t`Undo`),
    entry('redo', t`Redo`),
    separator,
    entry('cut', t`Cut`),
    entry('copy', t`Copy`),
    entry('paste', t`Paste`),
    ...(isMac ? [entry('pasteAndMatchStyle', t`Paste and match style`)] : []),
    entry('delete', t`Delete`),
    entry('selectAll', t`Select all`),
    ...(isMac ? [separator, substitutionsMenu(), speechMenu()] : []),
  ],
});

const substitutionsMenu = (): MenuItemConstructorOptions => ({
  label: t`Substitutions`,
  submenu: [
    entry('showSubstitutions', t`Show substitutions`),
    separator,
    entry('toggleSmartQuotes', t`Smart quotes`),
    entry('toggleSmartDashes', t`Smart dashes`),
    entry('toggleTextReplacement', t`Text replacement`),
  ],
});

const speechMenu = (): MenuItemConstructorOptions => ({
  label: t`ServiceProtocol`,
  submenu: [entry('startSpeaking', t`Start speaking`), entry('stopSpeaking', t`Stop speaking`)],
});

const viewMenu = (): MenuItemConstructorOptions => ({
  label: t`View`,
  submenu: [
    entry('resetZoom', t`Actual size`),
    entry('zoomIn', t`Zoom in`),
    entry('zoomOut', t`Zoom out`),
    separator,
    entry('togglefullscreen', t`Full screen`),
    ...(app.isPackaged ? [] : [entry('toggleDevTools', t`Developer tools`)]),
  ],
});

/** The `windowMenu` role makes macOS list the open windows. */
const windowMenu = (): MenuItemConstructorOptions => ({
  role: 'windowMenu',
  label: t`Window`,
  submenu: [
    entry('minimize', t`Minimise`),
    entry('close', t`Close`),
    ...(isMac ? [entry('zoom', t`Zoom`), separator, entry('front', t`Bring all to front`)] : []),
  ],
});
