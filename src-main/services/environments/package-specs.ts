/** Conda's match specs, reduced to the name, version and build that the solver is given. */
import { packageChannel, packageNameOf, parsePackageFile, type Build } from '../../../shared/domain/environment.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { packageSpecField } from '../../formats/environments.ts';
import { specsOn } from './platform-selectors.ts';

const typedCharsMax = 1_000;

/** `conda-forge` for its address or one of its platform folders. Other addresses lose their password or token. */
export const channelNameOf = (text: string): string =>
  text
    .replace(/\/\/[^/]*@/, '//')
    .replace(/\/t\/[^/]+/, '')
    .replace(/^https?:\/\/(conda\.anaconda\.org|repo\.anaconda\.com|(repo\.)?prefix\.dev)\//, '')
    .replace(/(\/(noarch|(linux|osx|win)-\w+))?\/?$/, '');

/** Conda's own exports name Anaconda's channels, and conda-forge builds the same packages. */
const anacondaChannel = /^(defaults|anaconda|(pkgs\/)?(main|r))$/;

export interface MatchSpec {
  readonly spec: string;
  readonly channel: string;
  /** The fields that `spec` cannot express, such as `numpy[md5]`. */
  readonly ignored: readonly string[];
}

/** Throws `bad-input`, also for a package that must come from another channel. */
export function parseMatchSpec(typed: string): MatchSpec {
  const invalid = () =>
    usageError(msg('packages.invalidSpec', { text: typed.slice(0, typedCharsMax) }), msg('packages.specExamples'));
  if (typed.length > typedCharsMax) throw invalid();
  const [, source, text = '', brackets = ''] =
    /^(?:([^\s[]+)::)?([^[]*)(?:\[(.*)\])?$/.exec(withoutAddress(typed.trim())) ?? [];
  const field = /(\w+) *= *(?:"([^"]*)"|'([^']*)'|([^\s,'"]+))/g;
  if (/[^\s,]/.test(brackets.replace(field, ''))) throw invalid();
  const {
    channel: named = source ?? packageChannel,
    version,
    build,
    ...others
  } = Object.fromEntries([...brackets.matchAll(field)].map(([, key = '', ...values]) => [key, values.join('')]));
  const channel = named === '*' ? packageChannel : channelNameOf(named);
  if (channel !== packageChannel && !anacondaChannel.test(channel))
    throw usageError(msg('packages.otherChannel', { channel }), msg('packages.usePip'));

  const plain = normalized(text);
  const parts = partsOf(plain);
  const spec =
    version === undefined && build === undefined
      ? plain
      : normalized(`${parts.name} ${version ?? (parts.version || '*')} ${build ?? parts.build}`);
  if (!packageSpecField.safeParse(spec).success) throw invalid();
  const ignored = [...Object.keys(others), ...(/\/(linux|osx|win)-\w+$/.test(named) ? ['subdir'] : [])];
  return { spec, channel, ignored: ignored.map((key) => `${parts.name}[${key}]`) };
}

/** The address of a package file, as in `conda list --explicit`, stands for that build. */
function withoutAddress(text: string): string {
  const [, folder, file = ''] = /^(https?:\S+)\/([^/]+\.(?:conda|tar\.bz2))(?:#[\w:]+)?$/.exec(text) ?? [];
  const { name, version, build } = parsePackageFile(file.replaceAll('%21', '!').replaceAll('%2B', '+'));
  return folder === undefined ? text : `${channelNameOf(folder)}::${name}==${version}=${build}`;
}

const normalized = (text: string): string =>
  text
    .trim()
    .replace(/[ \t]+/g, ' ')
    .replace(/^[\w.-]+/, (name) => name.toLowerCase())
    .replace(/ *([=<>!~,|]+) */g, '$1')
    // micromamba finds nothing for `numpy=1.26 py312_0`.
    .replace(/^([\w.-]+=[\w.*!+]+) (?=[\w*])/, '$1=');

/** `version` keeps its operator. */
function partsOf(spec: string): { readonly name: string; readonly version: string; readonly build: string } {
  const name = packageNameOf(spec);
  const rest = spec.slice(name.length);
  const [, version = rest, build = ''] = /^(.*[\w*)])[ =]([\w.*+]+)$/.exec(rest) ?? [];
  return { name, version, build };
}

/** Runtimes of one system and internals of Anaconda's channels. An export lists them, and the solver adds their equivalents. */
const systemPackage =
  /^(_.*|.*_(linux|osx|win)-\w+|lib(gcc|stdcxx|gfortran\d*)(-ng)?|libgomp|libcxx(abi)?|libnsl|libuuid|libxcrypt|libedit|ncurses|readline|appnope|vc|vc\d+_runtime|vcomp\d+|vs\d+_runtime|ucrt|icc_rt|intel-openmp|m2w64-.*|msys2-.*|pywin32|(py)?winpty|wincertstore|win_inet_pton|numpy-base)$/;

const isExactBuild = (build: string): boolean => /^[^*]+$/.test(build);

/** A spec of an exported environment without what ties it to one system or channel; none for a system package. */
export function portableSpecs(spec: string): readonly string[] {
  const { name, version, build } = partsOf(spec);
  return systemPackage.test(name) && /^==?\d/.test(version)
    ? []
    : [isExactBuild(build) ? name + version.replace(/^=(?=[\w.!+]+$)/, '==') : spec];
}

/** The names of the specs that were left out of a build, or that it has with another build string. */
export function inexactPackages(specs: readonly string[], { platform, packages }: Build): readonly string[] {
  const solved = new Map(packages.map(({ file }) => parsePackageFile(file)).map(({ name, build }) => [name, build]));
  return specsOn(specs, platform)
    .map(partsOf)
    .filter(({ name, build }) => (isExactBuild(build) ? solved.get(name) !== build : !solved.has(name)))
    .flatMap(({ name }) => (name.startsWith('__') ? [] : name));
}
