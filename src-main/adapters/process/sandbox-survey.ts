/** Works out, from the scans of the folders that a sandbox shows, what it must mask there and what else it needs. */
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { FolderScan } from './folder-scan.ts';
import { RecentScans } from './recent-scans.ts';
import { fewMasks, foldersAbove, outermost } from './sandbox-masks.ts';
import { isWithin, type SandboxToolMounts } from './sandbox-tool-mounts.ts';

export interface Survey {
  /** What the system's folders link to in `/var/lib`, such as dictionaries. The rest of it belongs to servers. */
  readonly data: readonly string[];
  readonly masks: readonly string[];
}

const dataFolder = '/var/lib';

const toolFoldersOf = ({ mounts }: SandboxToolMounts): readonly string[] =>
  mounts.flatMap(([path, mount]) => (mount === 'shown' ? [path] : []));

export class Surveyor {
  readonly #scans = new RecentScans();
  readonly #data = new WeakMap<FolderScan, Promise<readonly string[]>>();
  /** Kept, because every task asks. */
  #last: { readonly sources: readonly object[]; readonly tools: string; readonly survey: Survey } | undefined;

  /** Throws a FailureError. */
  async survey(system: readonly string[], tools: SandboxToolMounts): Promise<Survey> {
    const toolFolders = toolFoldersOf(tools);
    const [ofSystem, ofTools] = await Promise.all([this.#scanAll(system), this.#scanAll(toolFolders)]);
    const linked = await Promise.all(ofSystem.map((scan) => this.#data.getOrInsertComputed(scan, linkedData)));
    const data = outermost(linked.flat()).filter((path) => !system.some((folder) => isWithin(path, folder)));
    const scans = [...ofSystem, ...ofTools, ...(await this.#scanAll(data))];
    const sources = [tools, ...scans];
    const last = this.#last;
    if (last?.sources.length === sources.length && sources.every((it, at) => it === last.sources[at]))
      return last.survey;
    const paths = scans.flatMap(({ privatePaths }) => privatePaths).filter((path) => !tools.isMasked(path));
    const survey = { data, masks: fewMasks(paths, [...system, ...toolFolders, ...data]) };
    this.#last = { sources, tools: toolFolders.join('\0'), survey };
    return survey;
  }

  /** The last survey of these tools, however old. It is renewed in the background if that is due. Throws a FailureError. */
  async latest(system: readonly string[], tools: SandboxToolMounts): Promise<Survey> {
    const next = this.survey(system, tools);
    if (this.#last?.tools !== toolFoldersOf(tools).join('\0')) return next;
    // A failure shows when a task needs the survey.
    next.catch(() => undefined);
    return this.#last.survey;
  }

  #scanAll(folders: readonly string[]): Promise<readonly FolderScan[]> {
    return Promise.all(folders.map((folder) => this.#scans.of(folder)));
  }
}

/** Several targets in one folder are shown with one mount. */
async function linkedData({ dataLinks }: FolderScan): Promise<readonly string[]> {
  const targets = new Set((await Promise.all(dataLinks.map(publicTarget))).flat());
  return [...Map.groupBy(targets, (path) => dirname(path))].flatMap(([folder, paths]) =>
    paths.length > 1 && folder !== dataFolder ? [folder] : paths,
  );
}

/** Nothing if the link is broken, or leads through a folder that other users may not enter. */
async function publicTarget(link: string): Promise<readonly string[]> {
  try {
    const target = await realpath(link);
    const folders = foldersAbove(target);
    if (!folders.includes(dataFolder)) return [];
    const modes = await Promise.all(folders.map(async (folder) => (await stat(folder)).mode));
    return modes.every((mode) => (mode & 0o001) !== 0) ? [target] : [];
  } catch {
    return [];
  }
}
