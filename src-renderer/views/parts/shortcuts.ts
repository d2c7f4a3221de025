import type { App } from '../../state/app.svelte.ts';
import { pageIds, type PageId } from '../../state/router.svelte.ts';
import { pages } from './pages.ts';
import { t } from '../../../shared/language/i18n.ts';

export interface Shortcut {
  /** The keys as displayed; the keys of a sequence are separated by a space. */
  readonly keys: string;
  readonly what: string;
  readonly run: ((app: App) => void) | null;
}

const go =
  (place: PageId, item: string | null = null) =>
  (app: App): void =>
    app.router.go(place, item);

/**
 * The table shared by the key listener, the shortcut sheet and the command palette. Entries without `run` are handled
 * by their view.
 */
export const shortcuts: readonly Shortcut[] = [
  ...pageIds.map((place) => ({
    keys: `g ${pages[place].key}`,
    what: t('app.goTo', { page: pages[place].name }),
    run: go(place),
  })),
  { keys: 'n', what: t('newJob.runCommand'), run: (app) => app.openCommandLine() },
  { keys: 'Ctrl+K', what: t('app.searchAndCommands'), run: (app) => (app.paletteOpen = true) },
  { keys: '?', what: t('app.keyboardShortcuts'), run: (app) => (app.shortcutsOpen = true) },
  { keys: '/', what: t('app.searchInView'), run: focusSearch },
  { keys: 'j', what: t('app.nextRow'), run: () => moveRow(1) },
  { keys: 'k', what: t('app.previousRow'), run: () => moveRow(-1) },
  { keys: 'x', what: t('common.selectRow'), run: selectRow },
  { keys: 'Enter', what: t('app.openTheRow'), run: null },
  { keys: 'Ctrl+Enter', what: t('app.runTheJob'), run: null },
  { keys: 'Esc', what: t('app.closeOrGoUp'), run: null },
  { keys: '.', what: t('app.toggleLiveUpdates'), run: (app) => app.togglePaused() },
];

/** Localises a key or key combination to the labels on the user's keyboard. */
export const localizeKeys = (keys: string): string => keys.replace('Ctrl', t('common.ctrl'));

const sequenceMs = 1_200;

/** The window-wide key listener. Single-key shortcuts apply only while no input or dialog has the focus. */
export function shortcutListener(app: App): (event: KeyboardEvent) => void {
  let first = '';
  let firstAt = 0;
  return (event) => {
    if (event.defaultPrevented || event.altKey) return;
    if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'k') {
      event.preventDefault();
      app.paletteOpen = !app.paletteOpen;
      return;
    }
    if (event.ctrlKey || event.metaKey || takesKeys(event)) return;
    const { key } = event;
    const sequence = event.timeStamp - firstAt < sequenceMs ? `${first} ${key}` : key;
    const found = shortcuts.find((entry) => entry.keys === sequence) ?? shortcuts.find((entry) => entry.keys === key);
    first = key;
    firstAt = event.timeStamp;
    if (found?.run === null || found === undefined) return;
    event.preventDefault();
    firstAt = 0;
    found.run(app);
  };
}

function takesKeys(event: KeyboardEvent): boolean {
  const target = event.target;
  if (!(target instanceof HTMLElement || target instanceof SVGElement)) return false;
  if (target.matches('[data-row-check]')) return false;
  return target.closest('dialog, :popover-open, input, textarea, select, [contenteditable="true"]') !== null;
}

function focusSearch(): void {
  document.querySelector<HTMLInputElement>('main input[type="search"]')?.focus();
}

function selectRow(): void {
  document.activeElement?.closest('[data-row]')?.querySelector<HTMLElement>('[data-row-check]')?.click();
}

/** Moves the focus through the rows of the visible list, by focusing each row's first control. */
function moveRow(step: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>('main [data-row]')];
  const at = rows.findIndex((row) => row.contains(document.activeElement));
  const next = rows[at < 0 ? 0 : Math.min(rows.length - 1, Math.max(0, at + step))];
  const control = next?.querySelector<HTMLElement>('a, button');
  control?.focus();
  control?.scrollIntoView({ block: 'nearest' });
}
