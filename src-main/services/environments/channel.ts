/** Solves packages with micromamba and downloads them, using the user's mirror and proxy. Nothing is installed here. */
import { createReadStream, existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod/mini';
import {
  packageChannel,
  parsePackageFile,
  platformNames,
  type Build,
  type Pin,
  type Platform,
} from '../../../shared/domain/environment.ts';
import {
  FailureError,
  toResult,
  unwrapResult,
  failureError,
  makeFailure,
  type Failure,
} from '../../../shared/domain/failure.ts';
import { satisfiesVersion } from '../../../shared/domain/job-requirements.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import { msg } from '../../../shared/language/msg.ts';
import { pinField } from '../../formats/environments.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import { forEachConcurrently } from '../common/concurrency.ts';
import { readNetworkSettings, settingsFiles, type NetworkSettings } from './conda-settings.ts';
import { httpGet, httpRequest } from './http-request.ts';
import { savePinnedFile, unexpectedAnswer, wrongHash } from './pinned-file.ts';
import { micromambaFor } from './windows-micromamba.ts';

/** Builds must run on the oldest systems that Skein does, whatever the processor and graphics card of the one that solves. */
const oldestSystems = (platform: Platform, glibc = '2.28'): Record<string, string> => ({
  CONDA_OVERRIDE_GLIBC: glibc,
  CONDA_OVERRIDE_LINUX: '4.18',
  CONDA_OVERRIDE_OSX: '13.0',
  CONDA_OVERRIDE_WIN: '10',
  CONDA_OVERRIDE_CUDA: '',
  CONDA_OVERRIDE_ARCHSPEC: platform.endsWith('-64') ? 'x86_64' : platform === 'osx-arm64' ? 'm1' : 'aarch64',
});

const linkedPackage = z.object({
  fn: z.string(),
  subdir: z.string(),
  url: z.string(),
  sha256: z.optional(z.string()),
  size: z.number(),
  // micromamba 2.5 prints null for an empty list.
  depends: z.nullish(z.array(z.string())),
});
const report = z.object({
  success: z.optional(z.boolean()),
  actions: z.nullish(z.object({ LINK: z.nullish(z.array(linkedPackage)) })),
  solver_problems: z.optional(z.array(z.string())),
  log_history: z._default(z.array(z.object({ level: z.string(), message: z.string() })), []),
});
type Report = z.infer<typeof report>;

/** The variables that keep micromamba from writing outside `folder`. */
export const micromambaHome = (folder: string): Record<string, string> => ({
  HOME: folder,
  USERPROFILE: folder,
  APPDATA: folder,
  LOCALAPPDATA: folder,
  XDG_CACHE_HOME: folder,
  XDG_CONFIG_HOME: folder,
  XDG_DATA_HOME: folder,
  MAMBA_ROOT_PREFIX: folder,
  CONDA_PKGS_DIRS: join(folder, 'pkgs'),
});

/** The input of an installation that needs no solving. */
export const explicitList = (urls: readonly string[]): string => ['@EXPLICIT', ...urls, ''].join('\n');

const parallelDownloads = 5;
const triesMax = 3;

const networkErrors = new Set([
  'ENOTFOUND',
  'EAI_AGAIN',
  'ENETUNREACH',
  'EHOSTUNREACH',
  'ECONNREFUSED',
  'ECONNRESET',
  'ETIMEDOUT',
]);

export interface ChannelOptions {
  /** The path of micromamba. */
  readonly program: string;
  /** Holds the channel's index while this object is in use. */
  readonly folder: string;
  readonly runTool: RunTool;
}

interface SolveSettings {
  readonly flags?: readonly string[];
  readonly forGlibc?: string | undefined;
}

/** Methods throw a FailureError: `bad-input` if packages cannot be solved, `peer-unreachable` without the channel. */
export class Channel {
  readonly #options: ChannelOptions;
  /** By SHA-256. */
  readonly #urls = new Map<string, string>();
  /** Of the channel's `noarch` folder; null if that is not on a web server. */
  #address: URL | null | undefined;
  #network: Promise<NetworkSettings> | undefined;
  #program: Promise<string> | undefined;

  constructor(options: ChannelOptions) {
    this.#options = options;
  }

  /** With `forGlibc`, the build may need that version, and so may not run on other machines. */
  async solve(
    specs: readonly string[],
    platform: Platform,
    signal: AbortSignal,
    { flags = [], forGlibc }: SolveSettings = {},
  ): Promise<Build> {
    const channel = ['--override-channels', '--channel', packageChannel];
    const { actions } = await this.#create(platform, [...channel, '--dry-run', ...flags, ...specs], {
      signal,
      glibc: forGlibc,
    });
    const linked = actions?.LINK ?? [];
    const packages = linked.map(({ fn: file, subdir, sha256, size: bytes, url }) => {
      const pin = pinField.safeParse({ channel: packageChannel, subdir, file, sha256, bytes }).data;
      if (pin === undefined) throw failureError('bad-input', msg('packages.notPinnable', { file }));
      this.#urls.set(pin.sha256, url);
      return pin;
    });
    const glibc = linked
      .flatMap(({ depends }) => (depends ?? []).flatMap((text) => /^__glibc >=(\d+\.\d+)/.exec(text)?.[1] ?? []))
      .reduce((newest, version) => (satisfiesVersion(newest, { sign: '>=', version }) ? newest : version), '2.17');
    return { platform, packages, glibc: platform.startsWith('linux') ? glibc : undefined };
  }

  /** Downloads packages into an empty folder, and returns their paths. */
  async download(pins: readonly Pin[], platform: Platform, into: string, signal: AbortSignal): Promise<string[]> {
    const unknown = pins.filter(({ sha256 }) => !this.#urls.has(sha256)).map(({ file }) => parsePackageFile(file));
    const specs = unknown.map(({ name, version, build }) => `${name}==${version}=${build}`);
    const listed =
      specs.length > 0 ? (await this.solve(specs, platform, signal, { flags: ['--no-deps'] })).packages : [];
    const unmatched = pins.find(({ sha256 }) => !this.#urls.has(sha256))?.file;
    if (unmatched !== undefined)
      throw new FailureError(
        listed.some(({ file }) => file === unmatched) ? wrongHash(unmatched) : unexpectedAnswer(unmatched),
      );
    const missing = new Set(pins);
    try {
      await forEachConcurrently(pins, parallelDownloads, async (pin) => {
        await this.#fetch(pin, join(into, pin.file), signal);
        missing.delete(pin);
      });
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof FailureError ? error.failure.code === 'corrupt' : /ENOSPC/.test(String(error))) throw error;
      await this.#fetchWithMicromamba([...missing], platform, into, signal);
    }
    return pins.map(({ file }) => join(into, file));
  }

  /** Downloads a package that contains no links into an empty folder, and returns the folder of its files. */
  async unpack(pin: Pin, platform: Platform, into: string, signal: AbortSignal): Promise<string> {
    const { runTool } = this.#options;
    const program = await this.#micromamba();
    const [archive = ''] = await this.download([pin], platform, into, signal);
    const folder = join(into, 'files');
    const env = micromambaHome(into);
    unwrapResult(await runTool([program, 'package', 'extract', archive, folder], { cwd: into, env, signal }));
    return folder;
  }

  #micromamba(): Promise<string> {
    return (this.#program ??= micromambaFor(this.#options.program, this.#options.folder).catch((error: unknown) => {
      this.#program = undefined;
      throw error;
    }));
  }

  async #fetch(pin: Pin, to: string, signal: AbortSignal): Promise<void> {
    const { agentFor, unmask } = await (this.#network ??= readNetworkSettings());
    const url = unmask(this.#urls.get(pin.sha256) ?? '');
    for (let tries = 1; ; tries++)
      try {
        const source = url.protocol === 'file:' ? createReadStream(url) : await httpGet(url, signal, agentFor);
        return await savePinnedFile(source, pin, to, signal);
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        if (tries === triesMax || !(code === 'ECONNRESET' || message.startsWith('HTTP 5'))) throw error;
      }
  }

  /**
   * micromamba knows more ways to a channel, such as SOCKS proxies and netrc files. It comes second because it always
   * unpacks, and Windows cannot make the links in other systems' packages.
   */
  async #fetchWithMicromamba(pins: readonly Pin[], platform: Platform, into: string, signal: AbortSignal) {
    const list = join(into, 'packages.txt');
    await writeFile(list, explicitList(pins.map(({ sha256 }) => `${this.#urls.get(sha256) ?? ''}#${sha256}`)));
    const ran = await toResult(() => this.#create(platform, ['--download-only', '--file', list], { signal, into }));
    // The cache repeats the address in its paths, and that may be a mirror's.
    const found = new Map(await filesBelow(join(into, 'pkgs')).catch(() => []));
    for (const pin of pins) {
      const path = found.get(pin.file);
      const saved =
        path && (await toResult(() => savePinnedFile(createReadStream(path), pin, join(into, pin.file), signal)));
      // An archive may be complete although it could not be unpacked.
      if (!saved || !saved.ok) throw new FailureError(ran.ok ? unexpectedAnswer(pin.file) : ran.failure);
    }
  }

  /** micromamba takes ten seconds to give up, so the plain cases are found out first. */
  async #requireNetwork(settings: readonly string[], home: string, signal: AbortSignal): Promise<void> {
    const { runTool } = this.#options;
    const program = await this.#micromamba();
    const isPlain = !settingsFiles().some((file) =>
      /^(proxy_servers|mirrored_channels)/m.test(readFileSync(file, 'utf8')),
    );
    if (!isPlain || process.env['ALL_PROXY'] || process.env['all_proxy']) return;
    if (this.#address === undefined) {
      const env = { ...micromambaHome(home), CONDA_CHANNELS: packageChannel };
      const info = await runTool([program, 'info', ...settings, '--json'], { env, signal });
      this.#address = URL.parse(/"(https?:[^"]+\/conda-forge\/noarch)"/.exec(info.ok ? info.value : '')?.[1] ?? '');
    }
    if (this.#address === null) return;
    const index = new URL('noarch/repodata.json.zst', this.#address).href;
    await (this.#network ??= readNetworkSettings())
      .then(({ agentFor, unmask }) => httpRequest('HEAD', unmask(index), signal, agentFor))
      .then(
        (response) => response.destroy(),
        ({ code = '' }: NodeJS.ErrnoException) => {
          const reason = msg('packages.unreachable', { host: this.#address?.hostname ?? '', code });
          if (networkErrors.has(code)) throw failureError('peer-unreachable', reason);
        },
      );
  }

  async #create(
    platform: Platform,
    args: readonly string[],
    {
      signal,
      glibc,
      into,
    }: { readonly glibc?: string | undefined; readonly signal: AbortSignal; readonly into?: string },
  ): Promise<Report> {
    const { folder, runTool } = this.#options;
    const program = await this.#micromamba();
    const home = into ?? folder;
    await mkdir(home, { recursive: true, mode: 0o700 });
    const settings = settingsFiles().flatMap((file) => ['--rc-file', file]);
    await this.#requireNetwork(settings, home, signal);
    const argv = [
      program,
      'create',
      ...settings,
      '--yes',
      '--json',
      // Otherwise micromamba 2.5 does not say why it cannot solve.
      '--log-level=error',
      '--name',
      'skein',
      '--platform',
      platform,
      ...args,
    ];
    const env = { ...micromambaHome(home), ...oldestSystems(platform, glibc) };
    let log = '';
    const ran = await runTool(argv, { cwd: home, env, signal, reportsFailure: true, onLog: (text) => (log = text) });
    signal.throwIfAborted();
    const output = ran.ok || log === '' ? unwrapResult(ran) : '';
    const result = report.safeParse(parseJson(output.slice(Math.max(0, output.indexOf('{'))))).data;
    const errors = result?.log_history.filter(({ level }) => level === 'error' || level === 'critical') ?? [];
    // `success` is printed before the downloads. Version 2.5 logs to standard error, later ones into the report.
    const hasAborted = /^critical /m.test(log) || errors.some(({ level }) => level === 'critical');
    if (result?.success === true && !hasAborted) return result;
    const text = errors.map(({ message }) => message).join('\n') || log.replace(/^\w+ +libmamba /gm, '');
    throw new FailureError(result?.solver_problems === undefined ? failureOf(text) : unsolvable(text, platform));
  }
}

/** The names and paths of the files in a package cache, without those of the unpacked packages. */
async function filesBelow(folder: string): Promise<(readonly [string, string])[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const found: (readonly [string, string])[] = [];
  for (const entry of entries)
    if (!entry.isDirectory()) found.push([entry.name, join(folder, entry.name)]);
    else if (!existsSync(join(folder, entry.name, 'info', 'index.json')))
      found.push(...(await filesBelow(join(folder, entry.name))));
  return found;
}

/** Addresses are left out: they may contain a password, and the text goes to members that download through this one. */
const oneLine = (text: string): string =>
  text
    .replace(/\w+:\/\/\S+/g, '…')
    .replace(/[\s│├└─]+/g, ' ')
    .trim()
    .slice(0, 300);

function unsolvable(text: string, platform: Platform): Failure {
  const system = platformNames[platform];
  const [, unknown] = /^ {4}[├└]─ (.+?)(?: =\*)?(?: \*)? does not exist/m.exec(text) ?? [];
  if (unknown !== undefined)
    return makeFailure('bad-input', msg('packages.unknown', { name: unknown, system }), msg('packages.seeNames'));
  const reason = oneLine(text.replace(/^Could not solve .*$/gm, ''));
  return makeFailure('bad-input', msg('packages.conflict', { system, reason }), msg('packages.loosenVersions'));
}

function failureOf(text: string): Failure {
  if (/No space left|not enough space/i.test(text)) return makeFailure('disk-full', msg('packages.diskFull'));
  if (/^Error parsing (MatchSpec|version)/m.test(text))
    return makeFailure('bad-input', oneLine(text), msg('packages.specExamples'));
  if (text.trim() === '') return makeFailure('peer-unreachable', msg('packages.unreadableReport'));
  // micromamba says this of any answer, also of a login page.
  if (/File not valid/.test(text))
    return unexpectedAnswer(/[\w.+!-]+\.(conda|tar\.bz2)/.exec(text)?.[0] ?? packageChannel);
  if (/ZSTD decompression error|Could not load repodata\.json/.test(text)) return unexpectedAnswer('repodata.json');
  const [, status] = /(?:tunnel failed, response|Transfer finalized, status:) (40[17])/.exec(text) ?? [];
  if (status !== undefined) {
    const reason = status === '407' ? msg('packages.proxyPassword') : msg('packages.mirrorPassword');
    return makeFailure('peer-unreachable', reason, msg('packages.givePassword'));
  }
  const [, network] = /(?:Download error \(\d+\)|Transfer finalized,) ([^[\n]+)/.exec(text) ?? [];
  return makeFailure(
    'peer-unreachable',
    oneLine(network?.replace('status:', 'HTTP') ?? text.replace(/If you run into this error.*/s, '')),
  );
}
