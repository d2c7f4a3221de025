import { fail, ok, type Result } from '../domain/failure.ts';
import { bodyCharsMax, notificationKinds, titleCharsMax, type NotificationKind } from '../domain/notification.ts';
import { languageNames, type Language } from '../language/languages.ts';

/**
 * The requests that the page may send to the Electron main process. Only the verbs listed here are accepted. Validation
 * is written by hand to keep the preload script, which shares it, small.
 */

/** The only IPC channel between the preload script and the main process. */
export const desktopChannel = 'skein-desktop';
/** The message that carries a port to the node process, from the main process to the preload and on to the page. */
export const portMessage = 'skein-port';
/** Tells the preload script that `take-opened` has files for it. */
export const openedMessage = 'skein-opened';
/** The origin of the window's pages. A custom scheme ensures that no file on disk can be loaded as a page. */
export const pageOrigin = 'app://skein';

const pathCharsMax = 8_192;

export const pickKinds = ['files', 'folder'] as const;
export type PickKind = (typeof pickKinds)[number];

/** Files and folders that the user has opened with Skein. */
export interface OpenedFiles {
  readonly entries: readonly { readonly path: string; readonly isFolder: boolean; readonly bytes: number }[];
  /** The paths that could not be read. */
  readonly missing: readonly string[];
  /** The user could not see the page, and so did not mean to add them to what it shows. */
  readonly wasHidden: boolean;
}

export type DesktopRequest =
  | { readonly verb: 'request-port' }
  | { readonly verb: 'pick-files'; readonly kind: PickKind }
  | { readonly verb: 'show-file'; readonly path: string; readonly open: boolean }
  | { readonly verb: 'save-result'; readonly ticket: string; readonly name: string }
  | { readonly verb: 'save-text'; readonly text: string; readonly name: string }
  | { readonly verb: 'notify'; readonly title: string; readonly body: string; readonly place: string }
  | { readonly verb: 'login-item'; readonly on: boolean | null }
  | { readonly verb: 'install-command' }
  | { readonly verb: 'start-node' }
  | { readonly verb: 'take-opened' }
  | { readonly verb: 'keep-page'; readonly on: boolean; readonly isUnsaved: boolean }
  | { readonly verb: 'mute'; readonly kinds: readonly NotificationKind[] }
  | { readonly verb: 'speak'; readonly language: Language | null };

/** The complete API that the preload script exposes to the page. */
export interface DesktopBridge {
  readonly platform: string;
  /** Requests a port to the node; the port arrives as a window message named `skein-port`. */
  requestPort(): void;
  /** Starts the node if it was stopped or could not start. */
  startNode(): void;
  /** Opens a file picker. Returns absolute paths, or none if the user cancels. */
  pickFiles(kind: PickKind): Promise<readonly string[]>;
  /** Returns the local paths of dropped or picked files; empty for items that are not files on disk. */
  pathsOf(files: readonly unknown[]): readonly string[];
  /**
   * Reveals a file or folder, or opens a file if that is safe even for an untrusted one. Returns whether it exists.
   */
  showFile(path: string, open: boolean): Promise<boolean>;
  /** Saves the result that a ticket from `results.download` names. The user chooses where; `name` is only a suggestion. */
  saveResult(ticket: string, name: string): Promise<void>;
  /** Saves a text where the user chooses. `name` is like `job-81.3.txt`. */
  saveText(text: string, name: string): Promise<void>;
  /**
   * Shows a system notification while the window is not focused. Clicking it opens the route `place`, such as
   * `#/tasks/3`.
   */
  notify(title: string, body: string, place?: string): Promise<boolean>;
  /**
   * Returns whether the app starts at login, after changing the setting if `on` is given. Null where only `skein
   * service` can do this.
   */
  loginItem(on?: boolean): Promise<boolean | null>;
  /** Makes `skein` available in terminals, and shows the outcome in a dialog. */
  installCommand(): Promise<void>;
  /** Sets the language of menus, dialogs and notifications; null follows the system. */
  speak(language: Language | null): void;
  /** Sets the kinds of notification that the app does not show. */
  mute(kinds: readonly NotificationKind[]): void;
  /** While this is on, closing the window only hides the page. With unsaved settings, it asks first. */
  keepPage(on: boolean, isUnsaved: boolean): void;
  /** Reports the files that are opened with Skein, starting with those that have waited for the page. */
  onOpened(listener: (files: OpenedFiles) => void): void;
}

/** Validates a request from the page. Anything that does not exactly match one of the verbs fails with `bad-input`. */
export function parseDesktopRequest(input: unknown): Result<DesktopRequest> {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return refuse('a request is an object');
  const fields = new Map<string, unknown>(Object.entries(input));
  const verb = fields.get('verb');
  if (verb === 'request-port' || verb === 'install-command' || verb === 'start-node' || verb === 'take-opened')
    return fields.size === 1 ? ok({ verb }) : refuse(`${verb} has no fields`);
  if (verb === 'login-item') return parseLoginItem(fields);
  if (verb === 'pick-files') return parsePick(fields);
  if (verb === 'show-file') return parseShow(fields);
  if (verb === 'save-result') return parseSave(fields);
  if (verb === 'save-text') return parseSaveText(fields);
  if (verb === 'notify') return parseNotify(fields);
  if (verb === 'speak') return parseSpeak(fields);
  if (verb === 'keep-page') return parseKeepPage(fields);
  if (verb === 'mute') return parseMute(fields);
  return refuse('the verb is not known');
}

function parseKeepPage(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const on = fields.get('on');
  const isUnsaved = fields.get('isUnsaved');
  return typeof on === 'boolean' && typeof isUnsaved === 'boolean' && fields.size === 3
    ? ok({ verb: 'keep-page', on, isUnsaved })
    : refuse('keep-page takes two booleans');
}

function parseMute(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const kinds = fields.get('kinds');
  return Array.isArray(kinds) && fields.size === 2
    ? ok({ verb: 'mute', kinds: notificationKinds.filter((kind) => kinds.includes(kind)) })
    : refuse('mute takes a list of kinds');
}

function parsePick(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const kind = pickKinds.find((known) => known === fields.get('kind'));
  return kind !== undefined && fields.size === 2
    ? ok({ verb: 'pick-files', kind })
    : refuse(`pick-files takes a kind: ${pickKinds.join(' or ')}`);
}

function parseLoginItem(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const on = fields.get('on');
  return (on === null || typeof on === 'boolean') && fields.size === 2
    ? ok({ verb: 'login-item', on })
    : refuse('login-item takes true, false or null');
}

function parseShow(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const path = fields.get('path');
  const open = fields.get('open');
  return typeof path === 'string' && path.length <= pathCharsMax && typeof open === 'boolean' && fields.size === 3
    ? ok({ verb: 'show-file', path, open })
    : refuse('show-file takes a path, and whether to open it');
}

function parseSave(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const ticket = fields.get('ticket');
  const name = fields.get('name');
  if (
    typeof ticket !== 'string' ||
    !/^[\w-]{1,12000}\.[\w-]{43}$/.test(ticket) ||
    typeof name !== 'string' ||
    fields.size !== 3
  )
    return refuse('save-result takes a ticket and a name');
  // Another machine chose the name. It must neither lead the dialog to another folder nor suggest a hidden file.
  const base = name.slice(-200).replace(/^.*[/\\]/s, '');
  return ok({ verb: 'save-result', ticket, name: base.replace(/^\.|[:*?"<>|\p{Cc}\p{Bidi_Control}]/gu, '_') || '_' });
}

function parseSaveText(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const text = fields.get('text');
  const name = fields.get('name');
  return typeof text === 'string' && typeof name === 'string' && /^\w[\w.-]{0,99}\.txt$/.test(name) && fields.size === 3
    ? ok({ verb: 'save-text', text, name })
    : refuse('save-text takes a text and a plain name');
}

function parseNotify(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const title = fields.get('title');
  const body = fields.get('body');
  const place = fields.get('place');
  if (typeof title !== 'string' || typeof body !== 'string' || typeof place !== 'string' || fields.size !== 4)
    return refuse('notify takes a title, a body and a place');
  if (!/^(#\/\S{0,200})?$/.test(place)) return refuse('a place is a route of the page');
  if (title.length === 0 || title.length > titleCharsMax)
    return refuse(`a title has 1 to ${String(titleCharsMax)} characters`);
  if (body.length > bodyCharsMax) return refuse(`a body has at most ${String(bodyCharsMax)} characters`);
  return ok({ verb: 'notify', title, body, place });
}

function parseSpeak(fields: ReadonlyMap<string, unknown>): Result<DesktopRequest> {
  const language = [...languageNames, null].find((known) => known === fields.get('language'));
  return language !== undefined && fields.size === 2
    ? ok({ verb: 'speak', language })
    : refuse(`speak takes a language: ${languageNames.join(', ')} or null`);
}

const refuse = (why: string) => fail('bad-input', `the window asked for something the desktop does not offer: ${why}`);
