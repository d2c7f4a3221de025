/** Parses conda's two file formats: `environment.yml`, and the lists of `conda list`. */
import * as z from 'zod/mini';
import { platforms, type Platform } from '../../../shared/domain/environment.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { channelNameOf, parseMatchSpec } from './package-specs.ts';
import { pipLineLimitedTo, selectedPlatforms } from './platform-selectors.ts';

export interface EnvironmentFile {
  readonly packages: { readonly spec: string; readonly platforms: readonly Platform[] }[];
  /** Lines of a requirements file. */
  readonly pip: string[];
  readonly channels: string[];
  /** What has no effect, for a notice. */
  readonly ignored: string[];
  readonly variables?: Readonly<Record<string, string>>;
  readonly platforms?: readonly string[] | undefined;
}

const emptyFile = (): EnvironmentFile => ({ packages: [], pip: [], channels: [], ignored: [] });

function addPackage(file: EnvironmentFile, text: string, on: readonly Platform[]): void {
  const { spec, channel, ignored } = parseMatchSpec(text);
  file.packages.push({ spec, platforms: on });
  file.channels.push(channel);
  file.ignored.push(...ignored);
}

/** Such lists are often called requirements.txt, although pip cannot read them. */
export const isCondaList = (text: string): boolean => /^(@EXPLICIT|# \$ conda create )/m.test(text);

/** Throws `bad-input`. */
export function parseCondaList(lines: readonly string[]): EnvironmentFile {
  const file = emptyFile();
  for (const line of lines.map((each) => each.trim()).filter((each) => !/^($|#|@EXPLICIT$)/.test(each))) {
    const [name, version, build] = line.split('=');
    if (build === 'pypi_0') file.pip.push(`${name}==${version}`);
    else addPackage(file, line, platforms);
  }
  return file;
}

const keys = z.looseObject({
  name: z.optional(z.string().check(z.regex(/^[^\0]*$/))),
  channels: z.optional(z.array(z.string())),
  platforms: z.optional(z.array(z.string())),
  variables: z.optional(z.record(z.string().check(z.regex(/^[^=\0]+$/)), z.string().check(z.regex(/^[^\0]*$/)))),
  dependencies: z.array(z.unknown()),
});

/** All scalars are read as text, so that 3.10 stays 3.10. */
const isNull = (value: unknown): boolean => value === null || value === '' || value === '~' || value === 'null';

/** Throws `bad-input`. */
export async function parseEnvironmentFile(text: string, fileName: string): Promise<EnvironmentFile> {
  const invalid = () => usageError(msg('packages.invalidFile', { name: fileName }), msg('packages.fileExample'));
  const invalidKey = (key: string) =>
    usageError(msg('packages.invalidKey', { name: fileName, key }), msg('packages.keyExamples'));
  const file = emptyFile();
  const content = await readYaml(text, file.ignored).catch(() => null);
  if (typeof content !== 'object' || content === null) throw invalid();
  const parsed = keys.safeParse(Object.fromEntries(Object.entries(content).filter(([, value]) => !isNull(value))));
  if (!parsed.success) {
    const key = String(parsed.error.issues[0]?.path[0]);
    throw key === 'dependencies' ? invalid() : invalidKey(key);
  }
  const { name, channels = [], platforms: listed, variables, dependencies, ...others } = parsed.data;
  file.channels.push(...channels.map(channelNameOf));
  file.ignored.push(...Object.keys(others));

  const add = (entry: unknown, on: readonly Platform[], isPip: boolean): void => {
    if (isNull(entry) || on.length === 0) return;
    if (Array.isArray(entry)) for (const each of entry) add(each, on, isPip);
    else if (typeof entry !== 'string')
      for (const [key, value] of Object.entries(entry as object)) {
        const selected = selectedPlatforms(/^sel\((.*)\)$/.exec(key)?.[1] ?? '');
        if (selected === null && key !== 'pip') throw invalidKey(key);
        add(value, selected?.filter((each) => on.includes(each)) ?? on, isPip || key === 'pip');
      }
    else if (!isPip) addPackage(file, entry, on);
    else {
      const limited = pipLineLimitedTo(entry, on);
      if (limited === null) file.ignored.push(`[${on.join()}] (${entry})`);
      file.pip.push(limited ?? entry);
    }
  };
  add(dependencies, platforms, false);
  if (file.packages.length + file.pip.length === 0) throw invalid();
  return {
    ...file,
    variables: { ...(name !== undefined && { CONDA_DEFAULT_ENV: name }), ...variables },
    platforms: listed?.length === 0 ? undefined : listed,
  };
}

/** Turns a dependency with conda-lock's `# [win]` into mamba's `sel(win):`. Other such comments are added to `ignored`. */
async function readYaml(text: string, ignored: string[]): Promise<unknown> {
  const { visit, isScalar, LineCounter } = await import('yaml');
  const { parseYaml } = await import('../common/yaml-document.ts');
  const lineCounter = new LineCounter();
  const document = parseYaml(text, { schema: 'failsafe', lineCounter });
  if (document.errors.length > 0) return null;
  const selectors = text.split('\n').map((line) => /^\s*[^\s#].*?\s#\s*\[([^\]]+)\]/.exec(line.slice(0, 1_000))?.[1]);
  const dependencies = document.get('dependencies');
  visit(document, {
    Node: (key, node, path) => {
      if (typeof key !== 'number' || !node.range || !path.some((each) => each === dependencies)) return undefined;
      const line = lineCounter.linePos(node.range[0]).line - 1;
      const selector = selectors[line];
      if (selector === undefined || selectedPlatforms(selector) === null) return undefined;
      selectors[line] = undefined;
      return document.createNode({ [`sel(${selector})`]: isScalar(node) ? node.value : node });
    },
  });
  ignored.push(...selectors.flatMap((selector) => (selector === undefined ? [] : `[${selector}]`)));
  return document.toJS();
}
