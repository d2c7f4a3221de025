/** Finds the local paths in pip's requirements format. Everything else is left for pip to judge. */
import { fileURLToPath } from 'node:url';

export type PathUse = 'requirements' | 'constraints' | 'editable' | 'package' | 'links' | 'index';

export type PipLine =
  | string
  | {
      readonly use: PathUse;
      readonly path: string;
      /** The line for another location of `path`. */
      readonly format: (path: string) => string;
    };

const pathOptions = new Map<string, PathUse>([
  ['-r', 'requirements'],
  ['--requirement', 'requirements'],
  ['-c', 'constraints'],
  ['--constraint', 'constraints'],
  ['-e', 'editable'],
  ['--editable', 'editable'],
  ['-f', 'links'],
  ['--find-links', 'links'],
  ['-i', 'index'],
  ['--index-url', 'index'],
  ['--extra-index-url', 'index'],
]);

export const isPipArchive = (name: string): boolean => /\.(whl|zip|tgz|tar(\.(gz|bz2|xz))?)$/i.test(name);

export const parseRequirements = (text: string): readonly PipLine[] =>
  text
    .replace(/^[ \t]*#.*/gm, '')
    .replace(/\\\r?\n/g, '')
    .split(/[\r\n]+/)
    .map((line) => line.replace(/\s#.*/, '').trim())
    .flatMap((line) => (line === '' ? [] : line.startsWith('-') ? parseOptions(line) : parseRequirement(line)));

/** Each option gets a line of its own, except those that belong to `-e`. */
function parseOptions(line: string): readonly PipLine[] {
  const options: string[][] = [];
  for (const word of line.match(/(?:"[^"]*"|'[^']*'|\\ |\S)+/g) ?? [])
    if (word.startsWith('-') && pathOptions.get(options.at(-1)?.[0] ?? '') !== 'editable')
      options.push(/^(--[\w-]+(?==)|-\w)=?(.+)$/.exec(word)?.slice(1) ?? [word]);
    else options.at(-1)?.push(word);
  return options.map((words) => {
    const [option = '', quoted = '', ...rest] = words;
    const use = pathOptions.get(option);
    const value = quoted.replace(/"([^"]*)"|'([^']*)'|\\( )/g, '$1$2$3');
    const [location, extras] = use === 'editable' ? splitExtras(value) : [value, ''];
    const path = localPath(location);
    if (use === undefined || path === null) return words.join(' ');
    return { use, path, format: (to) => [option, JSON.stringify(to + extras), ...rest].join(' ') };
  });
}

function parseRequirement(line: string): PipLine {
  const [requirement = ''] = line.split(/;|\s--/, 1);
  const [, name, address = requirement] = /^([\w.-]+ ?(?:\[[^\]]*\])?)\s*@(.*)$/.exec(requirement) ?? [];
  const [location, extras] = splitExtras(address.trim());
  const path = /^\.|^file:|[/\\]/.test(location) || isPipArchive(location) ? localPath(location) : null;
  if (path === null) return line;
  const suffix = (name === undefined ? extras : splitExtras(name)[1]) + line.slice(requirement.length);
  return { use: 'package', path, format: (to) => to + suffix };
}

function splitExtras(text: string): readonly [string, string] {
  const extras = /\[[^[\]]*\]$/.exec(text)?.[0] ?? '';
  return [text.slice(0, text.length - extras.length), extras];
}

/** Null for an address, and for what depends on the worker's variables. */
function localPath(location: string): string | null {
  if (location === '' || /\$\{|\0/.test(location)) return null;
  if (!location.startsWith('file:')) return /^[\w+]{2,}:/.test(location) ? null : location;
  const [url = ''] = location.split('#');
  const subfolder = /[#&]subdirectory=([^&]+)/.exec(location)?.[1];
  try {
    const path = url.startsWith('file:/') ? fileURLToPath(url) : decodeURIComponent(url.slice('file:'.length));
    return subfolder === undefined ? path : `${path}/${subfolder}`;
  } catch {
    return null;
  }
}
