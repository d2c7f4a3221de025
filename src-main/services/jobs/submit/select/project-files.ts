import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/tasks.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import type { IgnorePatterns } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { nullIfOutOfReach } from '../../../common/file-failure.ts';
import { asIgnorePattern } from '../../../files/inputs/exclusions.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { gitFoldersOf } from '../../../files/inputs/ignore-rules.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { parentsOf, scanTree, toEntries, tooManyFiles } from '../../../files/workspaces/scan-tree.ts';

/** The repository that contains `cwd`, or else that folder. Throws `bad-input` if that would send a whole home folder. */
export async function findProjectRoot(cwd: string): Promise<string> {
  const home = await realFolder(homedir());
  const holdsHome = (folder: string): boolean =>
    folder === home || folder === dirname(folder) || pathWithin(folder, home) !== null;
  if (holdsHome(await realFolder(cwd)))
    throw usageError(msg('submit.notAProject', { folder: cwd }), msg('submit.changeToProject'));
  for (let folder = cwd; !holdsHome(await realFolder(folder)); folder = dirname(folder))
    if (existsSync(join(folder, '.git'))) return folder;
  return cwd;
}

/** The files of a project as git sees them, and the ignore patterns that a worker will not find among them. */
export async function selectProjectFiles(
  { store, runTool }: { readonly store: ContentStore; readonly runTool: RunTool },
  { cwd, exclude = [] }: Pick<CheckedSubmission, 'cwd' | 'exclude'>,
): Promise<{
  readonly entries: readonly SelectedEntry[];
  readonly ignore: IgnorePatterns;
  readonly ignored: readonly string[];
}> {
  // Without git or a repository, the ignore files alone decide.
  const git = async (...args: string[]): Promise<string> => {
    const result = existsSync(join(cwd, '.git'))
      ? await runTool(['git', ...args], { cwd, signal: AbortSignal.timeout(60_000) })
      : null;
    return result?.ok === true ? result.value : '';
  };
  const usual = join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'git', 'ignore');
  const [listed, ...ignoreFiles] = await Promise.all([
    git('ls-files', '-z', '--recurse-submodules'),
    git('config', '--path', '--default', usual, 'core.excludesFile'),
    git('rev-parse', '--git-path', 'info/exclude'),
  ]);
  const [everywhere = [], own = []] = await Promise.all(
    ignoreFiles.map((path) => readPatterns(resolve(cwd, path.trim()))),
  );
  const files = new Set(listed.split('\0'));
  const folders = parentsOf(files);
  const scan = (ignore: IgnorePatterns) =>
    scanTree(cwd, {
      statReader: store.statReader,
      ignore,
      override: (path) => (files.has(path) || folders.has(path) ? 'tracked' : undefined),
    });
  const outer = { exclude: exclude.map((pattern) => asIgnorePattern(pattern, cwd)), git: [...everywhere, ...own] };
  const first = await scan(outer);
  const nested = await Promise.all(
    [...first.ignored.keys()]
      .flatMap((path) => /^(.+)\/\.git$/.exec(path)?.[1] ?? [])
      .map(async (path) => ({
        path,
        git: [...everywhere, ...(await readPatterns(join(gitFoldersOf(join(cwd, path)).common, 'info', 'exclude')))],
      })),
  );
  const ignore = nested.length === 0 ? outer : { ...outer, nested };
  const { found, ignored } = nested.length === 0 ? first : await scan(ignore);
  if (found.size > tasksPerJobMax) throw tooManyFiles();
  return { entries: await toEntries(cwd, found), ignore, ignored: [...ignored.keys()] };
}

const readPatterns = async (file: string): Promise<string[]> =>
  ((await readFile(file, 'utf8').catch(nullIfOutOfReach(file))) ?? '')
    .split(/\r?\n/)
    .filter((line) => /^[^#]/.test(line));
