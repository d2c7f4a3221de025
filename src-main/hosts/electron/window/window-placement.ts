/** The window's place, size and zoom. Electron's own `windowStatePersistence` is experimental, and has no zoom. */
import { screen, type BrowserWindow, type Rectangle } from 'electron';
import type { Preferences } from '../preferences.ts';
import { fitBounds } from './window-bounds.ts';

const saveDelayMs = 500;
/** Each level is 20 % larger. */
const zoom = { step: 0.5, least: -3, most: 5 };
/** On X11 the window manager draws its frame outside the bounds. */
const frame = process.platform === 'linux' ? { top: 38, side: 6 } : { top: 0, side: 0 };

/** Fits the bounds into the screen that has most of them. */
export function boundsOnScreen(bounds: Rectangle | null): Rectangle {
  const display = bounds === null ? screen.getPrimaryDisplay() : screen.getDisplayMatching(bounds);
  const { x, y, width, height } = display.workArea;
  const { top, side } = frame;
  return fitBounds(bounds, { x: x + side, y: y + top, width: width - 2 * side, height: height - top - side });
}

/** Saves the window's placement as it changes, and keeps the window on a screen as the screens change. */
export function trackPlacement(window: BrowserWindow, preferences: Preferences): void {
  let timer: NodeJS.Timeout | undefined;
  const save = (): void => {
    if (!window.isVisible() || window.isMinimized() || window.isFullScreen()) return;
    preferences.set(window.isMaximized() ? { isMaximized: true } : { isMaximized: false, bounds: window.getBounds() });
  };
  const saveSoon = (): void => {
    clearTimeout(timer);
    timer = setTimeout(save, saveDelayMs);
  };
  const refit = (): void => {
    if (window.isNormal()) window.setBounds(boundsOnScreen(window.getBounds()));
  };
  screen.on('display-removed', refit).on('display-metrics-changed', refit);
  window.on('move', saveSoon).on('resize', saveSoon).on('close', save);
  window.on('closed', () => {
    clearTimeout(timer);
    screen.off('display-removed', refit).off('display-metrics-changed', refit);
  });
  const restoreZoom = (): void => window.webContents.setZoomLevel(preferences.values.zoomLevel);
  window.webContents.on('did-navigate', restoreZoom).on('did-navigate-in-page', restoreZoom);
  window.webContents.on('zoom-changed', (_event, direction) => changeZoom(window, preferences, direction));
}

export type ZoomChange = 'in' | 'out' | 'reset';

export function changeZoom(window: BrowserWindow | null, preferences: Preferences, change: ZoomChange): void {
  if (window === null) return;
  const before = preferences.values.zoomLevel;
  const zoomLevel = {
    in: Math.min(zoom.most, before + zoom.step),
    out: Math.max(zoom.least, before - zoom.step),
    reset: 0,
  }[change];
  preferences.set({ zoomLevel });
  window.webContents.setZoomLevel(zoomLevel);
}
