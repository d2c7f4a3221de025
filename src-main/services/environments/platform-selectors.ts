/** Packages for some platforms only. Such a spec is stored and sent with their list: `pywin32>=300 [win-64]`. */
import { platforms, type Platform } from '../../../shared/domain/environment.ts';

const selectorNames: Readonly<Record<Platform, readonly string[]>> = {
  'linux-64': ['linux', 'unix', 'linux64', 'x86', 'x86_64'],
  'linux-aarch64': ['linux', 'unix', 'aarch64'],
  'osx-64': ['osx', 'unix', 'osx64', 'x86', 'x86_64'],
  'osx-arm64': ['osx', 'unix', 'arm64'],
  'win-64': ['win', 'win64', 'x86', 'x86_64'],
};
const knownNames = new Set([...Object.values(selectorNames).flat(), 'linux32', 'win32', 'ppc64le', 's390x', 'armv7l']);
const tokensMax = 100;
const allBut = (some: readonly Platform[]): Platform[] => platforms.filter((each) => !some.includes(each));

/** The platforms that a selector such as `unix and not arm64` chooses; null if it is about anything else. */
export function selectedPlatforms(selector: string): readonly Platform[] | null {
  const tokens: string[] = selector.match(/\w+|\S/g) ?? [];
  if (tokens.length > tokensMax) return null;
  const errors: string[] = [];
  const take = (token: string): boolean => tokens[0] === token && tokens.shift() === token;
  const operand = (): readonly Platform[] => {
    if (take('not')) return allBut(operand());
    if (take('(')) {
      const inner = either();
      if (!take(')')) errors.push('(');
      return inner;
    }
    const name = tokens.shift() ?? '';
    if (!knownNames.has(name)) errors.push(name);
    return platforms.filter((platform) => selectorNames[platform].includes(name));
  };
  const both = (first = operand()): readonly Platform[] =>
    take('and') ? both().filter((each) => first.includes(each)) : first;
  const either = (first = both()): readonly Platform[] => (take('or') ? [...first, ...either()] : first);
  const selected = either();
  return errors.length + tokens.length > 0 ? null : platforms.filter((platform) => selected.includes(platform));
}

export const limitedTo = (spec: string, some: readonly Platform[]): string =>
  some.length === platforms.length ? spec : `${spec} [${some.join()}]`;

/** The specs that apply to a platform, as the solver takes them. */
export const specsOn = (specs: readonly string[], platform: Platform): readonly string[] =>
  specs.flatMap((text) => {
    const [spec = '', list] = text.split(/ \[|\]/);
    return list === undefined || list.split(',').includes(platform) ? spec : [];
  });

const pipMarkers: Readonly<Record<Platform, string>> = {
  'linux-64': 'sys_platform == "linux" and platform_machine == "x86_64"',
  'linux-aarch64': 'sys_platform == "linux" and platform_machine == "aarch64"',
  'osx-64': 'sys_platform == "darwin" and platform_machine == "x86_64"',
  'osx-arm64': 'sys_platform == "darwin" and platform_machine == "arm64"',
  'win-64': 'sys_platform == "win32"',
};

/** The same limit for a line of pip's; null for one with options, which take no marker. */
export function pipLineLimitedTo(line: string, some: readonly Platform[]): string | null {
  if (some.length === platforms.length) return line;
  if (/(^|\s)-/.test(line)) return null;
  const [requirement = '', own] = line.split(';');
  const marker = some.map((platform) => pipMarkers[platform]).join(' or ');
  return `${requirement} ; ${own === undefined ? marker : `(${own.trim()}) and (${marker})`}`;
}
