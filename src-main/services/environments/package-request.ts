/** Reads the values of `--with`: packages, environment files and requirements files. */
import { basename, resolve } from 'node:path';
import {
  isPackageFile,
  packageChannel,
  packageNameOf,
  platforms,
  type Platform,
} from '../../../shared/domain/environment.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { solvedSpecsMax } from '../../formats/environments.ts';
import { readListFile } from '../../os/read-list-file.ts';
import { isCondaList, parseCondaList, parseEnvironmentFile, type EnvironmentFile } from './environment-file.ts';
import { portableSpecs } from './package-specs.ts';
import { limitedTo } from './platform-selectors.ts';

export interface PackageRequest {
  readonly specs: readonly string[];
  /** What to solve if `specs` cannot be, because a file was exported from another system or channel. */
  readonly fallback: readonly string[];
  readonly platforms: readonly Platform[];
  /** Listed, but never contacted. */
  readonly otherChannels: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** Texts in the format of a requirements file, each with the absolute path of the file that it is from. */
  readonly pip: readonly { readonly file: string; readonly text: string }[];
  readonly remarks: readonly Text[];
}

/** Null if no package is named. Throws `bad-input`. */
export async function readPackageRequest(values: readonly string[], cwd: string): Promise<PackageRequest | null> {
  const parts: (EnvironmentFile & { readonly file?: string })[] = [];
  for (const value of values)
    if (isPackageFile(value)) parts.push({ ...(await readFile(value, cwd)), file: resolve(cwd, value) });
    else parts.push(parseCondaList(value.trim().split(/[,\s]+(?=[a-z_])(?![^[]*\])/i)));
  const pip = parts.flatMap(({ file = cwd, pip: lines }) =>
    lines.length === 0 ? [] : { file, text: lines.join('\n') },
  );
  const names = parts.flatMap(({ packages }) => packages.map(({ spec }) => packageNameOf(spec)));
  if (pip.length > 0) parts.push(parseCondaList(['python', 'pip'].filter((name) => !names.includes(name))));
  const specsOf = (fromFile: (spec: string) => readonly string[]): readonly string[] => [
    ...new Set(
      parts.flatMap(({ file, packages }) =>
        packages.flatMap(({ spec, platforms: on }) =>
          (file === undefined ? [spec] : fromFile(spec)).map((each) => limitedTo(each, on)),
        ),
      ),
    ),
  ];
  const specs = specsOf((spec) => [spec]);
  if (specs.length === 0) return null;
  if (specs.length > solvedSpecsMax)
    throw usageError(msg('packages.tooMany', { max: solvedSpecsMax }), msg('packages.nameOnlyDirect'));
  const otherChannels = [...new Set(parts.flatMap(({ channels }) => channels))].filter(
    (channel) => channel !== packageChannel && channel !== 'nodefaults',
  );
  return {
    specs,
    fallback: specsOf(portableSpecs),
    otherChannels,
    pip,
    platforms: platforms.filter((platform) => parts.every((part) => part.platforms?.includes(platform) ?? true)),
    variables: Object.fromEntries(parts.flatMap(({ variables = {} }) => Object.entries(variables))),
    remarks: [
      ...(otherChannels.length === 0 ? [] : [msg('packages.channelsUnused', { names: otherChannels.join(', ') })]),
      ...parts.flatMap(({ file = '--with', ignored }) =>
        ignored.length === 0
          ? []
          : msg('packages.ignoredKeys', { name: basename(file), keys: [...new Set(ignored)].join(', ') }),
      ),
    ],
  };
}

async function readFile(name: string, cwd: string): Promise<EnvironmentFile> {
  const text = await readListFile(resolve(cwd, name), { name: '--with', source: name, encoding: undefined });
  if (/\.ya?ml$/i.test(name)) return parseEnvironmentFile(text, name);
  return isCondaList(text) ? parseCondaList(text.split('\n')) : { ...parseCondaList([]), pip: [text] };
}
