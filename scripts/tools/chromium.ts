/** Finds a Chromium for browser tests, and installs Debian's where that is allowed and possible. */
import { findSystemTool, installPackages, isExecutableByUser, mayInstallPackages } from './system-tools.ts';

const names = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const knownPaths = [
  '/usr/bin/chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  'C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe',
];
const packageManagerMsMax = 8 * 60_000;

/** Returns the path of a Chromium, or logs what is missing and returns null. Callers then continue without it. */
export function findChromium(
  log: (line: string) => void = (line) => void process.stderr.write(`${line}\n`),
): string | null {
  const found = installedChromium();
  if (found !== null) return found;
  if (mayInstallPackages() && process.env['SKEIN_CHROMIUM'] === undefined) {
    log('chromium: not found; installing it with apt-get');
    if (installPackages(['chromium', 'fonts-liberation'], packageManagerMsMax)) return installedChromium();
    log('chromium: apt-get could not install it');
  }
  log(
    'chromium: not found, so browser tests are skipped. Install Chromium or Chrome, or set SKEIN_CHROMIUM to its path.',
  );
  return null;
}

/** Like {@link findChromium}, but never installs anything. */
export function installedChromium(): string | null {
  const override = process.env['SKEIN_CHROMIUM'];
  if (override !== undefined) return isExecutableByUser(override) ? override : null;
  return names.map(findSystemTool).find((found) => found !== null) ?? knownPaths.find(isExecutableByUser) ?? null;
}
