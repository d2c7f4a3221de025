/** What only git knows about the files that it ignores. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../shared/contract/submission.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import { readIgnoreFile, type GitRules, type TrackedTree } from './ignore-rules.ts';
import { parseGlob } from './input-patterns.ts';
import { composed } from '../../../os/composed-names.ts';

const timeoutMs = 60_000;

const configFolder = (): string => join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'git');

/** The rules that can be known without running git. Throws a FailureError for an unreadable file. */
export function rulesWithoutGit(): GitRules {
  const settings = [join(configFolder(), 'config'), join(homedir(), '.gitconfig')].flatMap(readIgnoreFile);
  const path = settings.flatMap((line) => /^\s*excludesfile\s*=\s*"?(.*?)"?\s*$/i.exec(line)?.[1] ?? []).at(-1);
  const global = readIgnoreFile(path?.replace(/^~/, homedir) ?? join(configFolder(), 'ignore'));
  return { global, repositories: new Map(), warnings: [], digest: global.join('\n') };
}

/** Asks git about the repositories that contain these absolute paths. Throws a FailureError for an unreadable file. */
export async function readGitRules(runTool: RunTool, paths: readonly string[]): Promise<GitRules> {
  const { global } = rulesWithoutGit();
  const repositories = new Map<string, { global: readonly string[]; readonly tracked: TrackedTree }>();
  const warnings: Text[] = [];
  const digest = createHash('sha256').update(global.join('\n'));
  for (const cwd of repositoriesOf(paths)) {
    const git = (...args: string[]) => runTool(['git', ...args], { cwd, signal: AbortSignal.timeout(timeoutMs) });
    const [listed, file] = await Promise.all([
      git('ls-files', '-z', '--recurse-submodules'),
      git('config', '--path', '--default', join(configFolder(), 'ignore'), 'core.excludesFile'),
    ]);
    if (!listed.ok) warnings.push(msg('files.gitFailed', { folder: cwd, reason: listed.failure.message }));
    const patterns = file.ok ? readIgnoreFile(resolve(cwd, file.value.trim())) : global;
    const paths = listed.ok ? listed.value : '';
    digest.update(JSON.stringify([cwd, patterns])).update(paths);
    let tree: TrackedTree | undefined;
    repositories.set(cwd, {
      global: patterns,
      // A project whose files are all known needs no tree.
      get tracked() {
        return (tree ??= treeOf(composed(paths).split('\0')));
      },
    });
  }
  return { global, repositories, warnings, digest: digest.digest('hex') };
}

/** The rules for `--gitignore`; undefined without it. */
export async function gitRulesFor(
  runTool: RunTool,
  { gitignore, cwd, inputs, each }: Pick<CheckedSubmission, 'gitignore' | 'cwd' | 'inputs' | 'each'>,
): Promise<GitRules | undefined> {
  if (gitignore !== true) return undefined;
  const paths = ['.', ...inputs, ...(each.type === 'files' ? each.globs.map((glob) => parseGlob(glob).start) : [])];
  return readGitRules(
    runTool,
    paths.map((path) => resolve(cwd, path)),
  );
}

function repositoriesOf(paths: readonly string[]): readonly string[] {
  const visited = new Set(paths);
  const roots = new Array<string>();
  for (const folder of visited)
    if (existsSync(join(folder, '.git'))) roots.push(folder);
    else visited.add(dirname(folder));
  return roots;
}

function treeOf(paths: readonly string[]): TrackedTree {
  const root: TrackedTree = new Map();
  for (const path of paths) {
    let tree = root;
    for (const name of path.split('/')) {
      const below: TrackedTree = tree.get(name) ?? new Map();
      tree.set(name, below);
      tree = below;
    }
  }
  return root;
}
