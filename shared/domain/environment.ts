/** An environment is a set of conda-forge packages that workers install for a job. */
import type { ContentHash, NodeId } from './ids.ts';
import type { MachineAttributes } from './machine-attributes.ts';

export const packageChannel = 'conda-forge';
export const packageSpecsMax = 100;
export const packageSpecCharsMax = 200;

/** Conda's names of the platforms, and those that people know. */
export const platformNames = {
  'linux-64': 'Linux x64',
  'linux-aarch64': 'Linux arm64',
  'osx-64': 'macOS x64',
  'osx-arm64': 'macOS arm64',
  'win-64': 'Windows x64',
} as const;
export type Platform = keyof typeof platformNames;
export const platforms = Object.keys(platformNames) as [Platform, ...Platform[]];

const platformsBySystem: Readonly<Record<string, Platform>> = {
  'linux/x64': 'linux-64',
  'linux/arm64': 'linux-aarch64',
  'darwin/x64': 'osx-64',
  'darwin/arm64': 'osx-arm64',
  'win32/x64': 'win-64',
  // Windows emulates x64, for which far more is built.
  'win32/arm64': 'win-64',
};

export const platformOf = ({ os, arch }: Pick<MachineAttributes, 'os' | 'arch'>): Platform | null =>
  platformsBySystem[`${os}/${arch}`] ?? null;

export function systemNameOf(machine: Pick<MachineAttributes, 'os' | 'arch'>): string {
  const platform = platformOf(machine);
  return platform === null ? `${machine.os} ${machine.arch}` : platformNames[platform];
}

/** What the scheduler and the machines' owners know of a job's environment. */
export interface JobEnvironment {
  /** As requested, such as `python=3.12`. */
  readonly packages: readonly string[];
  /** The platforms for which the manifest has a build. */
  readonly platforms: readonly string[];
  /** The download of the largest build. */
  readonly bytes: number;
  /** The machines that had installed it when the job was submitted. */
  readonly readyOn: readonly NodeId[];
  /** Present if the environment only stands in for installed programs: the machines that use their own. */
  readonly ownProgramsOn?: readonly NodeId[] | undefined;
}

/** A job's spec as it applies to one machine, which may not need the environment. */
export const specOn = <Spec extends { readonly environment?: JobEnvironment | undefined }>(
  spec: Spec,
  node: NodeId,
): Spec => (spec.environment?.ownProgramsOn?.includes(node) === true ? { ...spec, environment: undefined } : spec);

/** Whether a value of `--with` names a file that lists packages. */
export const isPackageFile = (value: string): boolean => /\.(ya?ml|txt)$/i.test(value);

/** `python` for `python=3.12`. */
export const packageNameOf = (spec: string): string => /^[\w.-]*/.exec(spec)?.[0] ?? '';

export function formatPackageNames(specs: readonly string[]): string {
  const names = [...new Set(specs.map(packageNameOf))];
  return [...names.slice(0, 4), ...(names.length > 4 ? ['…'] : [])].join(', ');
}

/** A file of the channel, or of micromamba. It names no server, so each machine can use its own mirror. */
export interface Pin {
  readonly channel: typeof packageChannel;
  readonly subdir: Platform | 'noarch';
  readonly file: string;
  readonly sha256: string;
  readonly bytes: number;
}

/** A pinned file in the blob store. The hash of a large blob differs from its SHA-256. */
export interface StoredPin extends Pin {
  readonly hash: ContentHash;
}

/** The solved packages of an environment on one platform, in the order of installation. */
export interface Build<File extends Pin = Pin> {
  readonly platform: Platform;
  /** The oldest C library that the packages run with; absent outside Linux. */
  readonly glibc?: string | undefined;
  readonly packages: readonly File[];
}

export interface StoredBuild extends Build<StoredPin> {
  /** micromamba, for workers that have none. May be empty. */
  readonly installer: readonly StoredPin[];
}

/** The part of a manifest that describes the job's environment. */
export interface EnvironmentDetails {
  readonly builds: readonly StoredBuild[];
  /** The programs and features that an installation must pass, as in `--uses`. */
  readonly checks: readonly string[];
  /** A Python script that replaces the job's executable, of which no package works. */
  readonly script?: string | undefined;
}

export const blobsOfEnvironment = (details: EnvironmentDetails | undefined): readonly StoredPin[] =>
  details?.builds.flatMap(({ packages, installer }) => [...packages, ...installer]) ?? [];

/** Splits the file name of a package, such as `zstd-1.5.7-hb78ec9c_7.conda`. */
export function parsePackageFile(file: string): { name: string; version: string; build: string } {
  const [, name = '', version = '', build = ''] = /^(.+)-([^-]+)-([^-]+)\.(?:conda|tar\.bz2)$/.exec(file) ?? [];
  return { name, version, build };
}

export const versionIn = ({ packages }: Pick<Build, 'packages'>, name: string): string | undefined =>
  packages.map(({ file }) => parsePackageFile(file)).find((each) => each.name === name)?.version;
