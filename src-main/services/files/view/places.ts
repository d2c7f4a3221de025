/** Tells where a path lies in relation to a job and to the user's home. Once built, it only compares paths of the view. */
import { access, constants, readdir } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { dataFolder, localFolders, settingsFolder } from '../../../../shared/domain/view.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { nullIfNotFound, nullIfOutOfReach } from '../../common/file-failure.ts';
import { succeeds } from '../../common/succeeds.ts';
import { isDataName, isToolFolder } from '../../common/tool-folders.ts';
import { gitFoldersOf } from '../inputs/ignore-rules.ts';
import { statIfPresent } from '../paths/existence.ts';
import { realFolder, resolveExisting } from '../paths/real-path.ts';
import { isWideFolder } from '../paths/wide-folders.ts';
import type { ConsentFacts } from './consent-rules.ts';
import type { JobScope, MachineFolders } from './job-scope.ts';
import { childOf, lineageOf, nameOf, parentOf, toViewPath } from './view-paths.ts';

const fontFolders = ['.fonts', '.local/share/fonts', 'Library/Fonts', 'AppData/Local/Microsoft/Windows/Fonts'];
/** A Mac keeps the documents of cloud drives among its settings and caches. */
const cloudFolders = ['Library/CloudStorage', 'Library/Mobile Documents'];
/** These show the node's own process, with its memory and open files. */
const kernelFiles = /^(proc|sys)(\/|$)|^dev\/(?!shm(\/|$))/;
const concurrentChecks = 16;

type NamedPaths = Pick<JobScope, 'folder' | 'root' | 'typed' | 'isOnlyNamed'>;

const statOrNull = (path: string) => statIfPresent(path).catch(() => null);

export class Places {
  /** The real paths of the job's folder, its repository, the home and what was typed. */
  readonly localPaths: string[] = [];
  readonly #machine: MachineFolders;
  readonly #typed = new Set<string>();
  readonly #jobFolders = new Set<string>();
  /** The job's folders and the typed ones. A typed path that does not exist may become a folder. */
  readonly #namedFolders = new Map<string, 'narrow' | 'wide'>();
  /** The real paths of those that are wide by their place. */
  readonly #wideFolders = new Map<string, string>();
  readonly #jobLineage = new Set<string>();
  readonly #onTheWay = new Set<string>();
  readonly #fonts = new Set<string>();
  readonly #cloudDrives = new Set<string>();
  /** `~/.config` and its subfolders, whose files are settings. */
  readonly #settingsFolders = new Set<string>();
  readonly #linkedSettings = new Set<string>();
  /** The home's hidden entries that are links, and lead to no file. They count as hidden folders. */
  readonly #linkedFolders = new Set<string>();
  #home = '';
  #data: string | null = null;
  #nodeHome: string | null = null;
  #temporary: string | null = null;

  private constructor(machine: MachineFolders) {
    this.#machine = machine;
  }

  static async of(scope: NamedPaths, machine: MachineFolders): Promise<Places> {
    const places = new Places(machine);
    await forEachConcurrently(scope.typed, concurrentChecks, (path) => places.#addTyped(path));
    await places.#addJobFolders(scope);
    await places.#addMachineFolders();
    return places;
  }

  /** Whether the path was typed, or is the job's folder or repository. */
  isNamed(path: string): boolean {
    return this.#typed.has(path) || this.#jobFolders.has(path);
  }

  /** Whether the path is the job's folder, or lies above it. */
  holdsJobFolder(path: string): boolean {
    return this.#jobLineage.has(path);
  }

  isOnTheWay(path: string): boolean {
    return this.#onTheWay.has(path);
  }

  /** The real path of the nearest wide folder around a path that is the job's or was typed, unless that holds the home. */
  wideFolderAround(path: string): string | undefined {
    const folder = lineageOf(path).find((each) => this.#wideFolders.has(each));
    return folder === undefined || lineageOf(this.#home).includes(folder) ? undefined : this.#wideFolders.get(folder);
  }

  /** The entry of `~/.local/share` that is or holds the path, if that is the user's data. */
  dataEntryAround(path: string): string | undefined {
    return lineageOf(path).find((entry) => parentOf(entry) === this.#data && isDataName(nameOf(entry)));
  }

  /** The real place of `~/.local/share`, if it exists. */
  get data(): string | null {
    return this.#data;
  }

  /** The home, and those of its hidden folders whose entries count one by one. */
  foldersWithHiddenEntries(): string[] {
    return [this.#home, ...localFolders.map((name) => childOf(this.#home, name)), ...this.#settingsFolders];
  }

  /** The folders of the user's fonts. */
  get fonts(): string[] {
    return [...this.#fonts];
  }

  /** The real place of `/tmp`; null on Windows. */
  get temporary(): string | null {
    return this.#temporary;
  }

  get home(): string {
    return this.#home;
  }

  /** Whether the path lies in `/tmp` or in a hidden entry of the home, whatever the job names. */
  isInPrivatePlace(path: string): boolean {
    return lineageOf(path).some((entry) => entry === this.#temporary || this.#isHiddenEntry(entry));
  }

  /** The job's folder and the home with those above them, `/tmp`, the folders above the typed paths, and then the typed folders and those with settings. */
  foldersAroundNamed(): string[] {
    const aboveTyped = this.#typed.values().flatMap((path) => lineageOf(parentOf(path)));
    const ofMachine = [...lineageOf(this.#home), ...(this.#temporary === null ? [] : [this.#temporary])];
    const folders = [...this.#namedFolders.keys(), ...this.#settingsFolders];
    return [...new Set([...this.#jobLineage, ...ofMachine, ...aboveTyped, ...folders])];
  }

  factsOf(path: string, isFolder: boolean): Omit<ConsentFacts, 'access'> {
    const lineage = lineageOf(path);
    const widths = lineage.map((folder) => this.#namedFolders.get(folder));
    const within = widths.includes('narrow') ? 'narrow' : widths.find((width) => width !== undefined);
    // What the user has named inside a hidden or private folder is theirs to send.
    const unnamed = within === undefined ? lineage : lineage.slice(0, widths.findIndex(Boolean));
    const isFile = !isFolder && !this.#linkedFolders.has(path);
    const isHiddenFile = isFile && parentOf(path) === this.#home && nameOf(path).startsWith('.');
    const isData = within !== 'narrow' && this.dataEntryAround(path) !== undefined;
    const isOtherSetting =
      isData || this.#linkedSettings.has(path) || (isFile && this.#settingsFolders.has(parentOf(path)));
    return {
      isFolder,
      isTyped: this.#typed.has(path),
      isJobFolder: this.#jobFolders.has(path),
      within,
      isOnTheWay: this.#onTheWay.has(path),
      isKernelFile: kernelFiles.test(path),
      isNodeState: this.#nodeHome !== null && lineage.includes(this.#nodeHome),
      isSetting: isHiddenFile || (isOtherSetting && within !== 'narrow'),
      isData,
      isHiddenInHome: !isOtherSetting && this.#isInHiddenFolder(unnamed, isFile ? path : null),
      isFont: lineage.some((folder) => this.#fonts.has(folder)),
      isPrivateTemporary: this.#isPrivateTemporary(unnamed),
      isAtTopOfTemporary: parentOf(path) === this.#temporary,
    };
  }

  /** A tool's folder in which the user works, such as `~/go` or `~/R`, is an ordinary folder. */
  #isHiddenEntry(path: string): boolean {
    if (parentOf(path) !== this.#home) return false;
    return nameOf(path).startsWith('.') || (isToolFolder(nameOf(path)) && !this.#jobLineage.has(path));
  }

  #isInHiddenFolder(lineage: readonly string[], file: string | null): boolean {
    if (lineage.some((folder) => this.#cloudDrives.has(folder))) return false;
    return lineage.some((folder) => folder !== file && this.#isHiddenEntry(folder));
  }

  #isPrivateTemporary(lineage: readonly string[]): boolean {
    const depth = this.#temporary === null ? -1 : lineage.indexOf(this.#temporary);
    const entry = lineage[depth - 1];
    return depth >= 0 && (entry === undefined || !this.#onTheWay.has(entry));
  }

  /** Lets a task reach a path by the name that it has here, and returns its real path. */
  async #leadTo(local: string): Promise<string> {
    const real = await resolveExisting(local).catch(() => local);
    for (const path of [local, real]) for (const folder of lineageOf(toViewPath(path))) this.#onTheWay.add(folder);
    return real;
  }

  async #addTyped(local: string): Promise<void> {
    // Here, `/dev/stdout` would lead to the node's log.
    if (kernelFiles.test(toViewPath(local))) return;
    const real = await this.#leadTo(local);
    const path = toViewPath(real);
    this.localPaths.push(real);
    this.#typed.add(path);
    // A slash in a command is rarely meant as the whole disk: `tr / _`.
    if (real === dirname(real)) return;
    const stats = await statOrNull(real);
    if (stats === null) this.#namedFolders.set(path, 'narrow');
    else if (stats.isDirectory()) this.#namedFolders.set(path, await this.#widthOf(real));
  }

  async #addJobFolders({ folder, root, isOnlyNamed = false }: NamedPaths): Promise<void> {
    // A linked work tree keeps its history in another folder.
    const { common } = gitFoldersOf(root);
    const gitFolders = (await statOrNull(join(common, 'HEAD'))) === null ? [] : [common];
    for (const local of new Set([folder, root, ...gitFolders])) {
      const real = await this.#leadTo(local);
      const path = toViewPath(real);
      if (local === common && lineageOf(path).some((above) => this.#jobFolders.has(above))) continue;
      this.localPaths.push(real);
      this.#jobFolders.add(path);
      const width = await this.#widthOf(real);
      this.#namedFolders.set(path, isOnlyNamed ? 'wide' : width);
      if (local === folder) for (const above of lineageOf(path)) this.#jobLineage.add(above);
    }
  }

  async #addMachineFolders(): Promise<void> {
    const { nodeHome, temporary, env } = this.#machine;
    const home = await this.#leadTo(this.#machine.home);
    this.localPaths.push(home);
    this.#home = toViewPath(home);
    if (temporary !== null) this.#temporary = toViewPath(await this.#leadTo(temporary));
    // A node's home may be a folder of the user's. Then only its state is hidden, which `Exclusions` recognises.
    const nodeFolder = toViewPath(await realFolder(nodeHome));
    const isShared = this.#jobLineage.has(nodeFolder) || lineageOf(this.#home).includes(nodeFolder);
    this.#nodeHome = isShared ? null : nodeFolder;

    const xdgData = env['XDG_DATA_HOME'] ?? '';
    const fonts = [
      ...fontFolders.map((name) => join(home, name)),
      ...(isAbsolute(xdgData) ? [join(xdgData, 'fonts')] : []),
    ];
    for (const folder of fonts)
      if ((await statOrNull(folder)) !== null && !(await this.#isWide(folder)))
        this.#fonts.add(toViewPath(await this.#leadTo(folder)));
    for (const folder of cloudFolders.map((name) => join(home, name)))
      if ((await statOrNull(folder)) !== null) this.#cloudDrives.add(toViewPath(await this.#leadTo(folder)));
    const data = join(home, dataFolder);
    if ((await statOrNull(data)) !== null && !(await this.#isWide(data)))
      this.#data = toViewPath(await this.#leadTo(data));
    await this.#addLinkedSettings(home);
    await this.#addSettingsFolders(join(home, settingsFolder));
  }

  /** A task can pass these folders, but not list them. Throws a FailureError if programs here may read settings that cannot be listed. */
  async #addSettingsFolders(top: string): Promise<void> {
    const entries = await readdir(toFsPath(top), { withFileTypes: true }).catch(async (error: unknown) => {
      const mayEnter = await succeeds(access(toFsPath(top), constants.X_OK));
      return (mayEnter ? nullIfNotFound : nullIfOutOfReach)(top)(error);
    });
    if (entries === null) return;
    const add = async (local: string): Promise<void> => {
      const stats = await statOrNull(local);
      // A link may lead anywhere, even to the home.
      if (stats === null || (stats.isDirectory() && (await this.#isWide(local)))) return;
      (stats.isDirectory() ? this.#settingsFolders : this.#linkedSettings).add(toViewPath(await this.#leadTo(local)));
    };
    await add(top);
    const realTop = await realFolder(top);
    for (const entry of entries) {
      if (entry.isSymbolicLink()) await add(join(realTop, entry.name));
      if (!entry.isDirectory()) continue;
      for (const paths of [this.#settingsFolders, this.#onTheWay]) paths.add(toViewPath(join(realTop, entry.name)));
    }
  }

  /** Many people keep their settings in a repository, and link to them. The link's target is what a task opens. */
  async #addLinkedSettings(home: string): Promise<void> {
    for (const entry of (await readdir(toFsPath(home), { withFileTypes: true }).catch(nullIfOutOfReach(home))) ?? []) {
      const link = join(home, entry.name);
      if (!entry.isSymbolicLink() || !this.#isHiddenEntry(toViewPath(link))) continue;
      if ((await statOrNull(link))?.isFile() !== true) {
        this.#linkedFolders.add(toViewPath(link));
        continue;
      }
      const target = toViewPath(await realFolder(link));
      this.#linkedSettings.add(target);
      for (const folder of lineageOf(parentOf(target))) this.#onTheWay.add(folder);
    }
  }

  async #widthOf(real: string): Promise<'narrow' | 'wide'> {
    if (!(await this.#isWide(real))) return 'narrow';
    this.#wideFolders.set(toViewPath(real), real);
    return 'wide';
  }

  #isWide(folder: string): Promise<boolean> {
    return isWideFolder(folder, this.#machine.env, this.#machine.home);
  }
}
