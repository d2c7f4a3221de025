/**
 * `node scripts/package/draft-release.ts TAG FOLDER`: drafts a GitHub release, or updates the draft after a failed job was run again. FOLDER
 * has a folder such as `desktop-macos-arm64` from each job that passed. This runs without `npm install`.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const platforms = ['linux-x64', 'linux-arm64', 'macos-arm64', 'macos-x64', 'windows-x64'];
const kinds = [
  { job: 'desktop', title: 'The desktop app', command: 'npm run package' },
  { job: 'headless', title: 'The headless package', command: 'npm run package -- --headless' },
];

/** Runs GitHub's command line and returns its output. Throws if it fails. */
type Gh = (args: readonly string[]) => string;

/** Returns a sentence about each missing package. */
export function draftRelease(tag: string, folder: string, gh: Gh): readonly string[] {
  const files: string[] = [];
  const missing: string[] = [];
  for (const { job, title, command } of kinds)
    for (const platform of platforms) {
      const found = globSync(`${job}-${platform}/*.{AppImage,deb,dmg,exe,tar.gz,zip}`, { cwd: folder });
      files.push(...found.toSorted().map((file) => join(folder, file)));
      if (found.length === 0)
        missing.push(
          `${title} for ${platform} is missing: its build or test failed. \`${command}\` builds it in a clone.`,
        );
    }
  if (files.length === 0) throw new Error('no package passed its test, so there is nothing to release');

  const sums = join(folder, 'SHA256SUMS');
  const sumOf = (file: string): string => createHash('sha256').update(readFileSync(file)).digest('hex');
  writeFileSync(sums, files.map((file) => `${sumOf(file)}  ${basename(file)}\n`).join(''));
  const notes = join(folder, 'notes.md');
  writeFileSync(notes, [...missing.map((line) => `**${line}**`), latestChanges()].join('\n\n'));

  const releases = JSON.parse(gh(['release', 'list', '--json', 'tagName,isDraft'])) as readonly {
    readonly tagName: string;
    readonly isDraft: boolean;
  }[];
  const existing = releases.find(({ tagName }) => tagName === tag);
  if (existing === undefined) {
    gh(['release', 'create', tag, '--draft', '--title', tag, '--notes-file', notes, ...files, sums]);
  } else {
    if (!existing.isDraft) throw new Error(`${tag} is already published, and was not changed`);
    gh(['release', 'upload', tag, '--clobber', ...files, sums]);
    gh(['release', 'edit', tag, '--tag', tag, '--draft', '--notes-file', notes]);
  }
  return missing;
}

const latestChanges = (): string =>
  readFileSync(join(import.meta.dirname, '../..', 'CHANGELOG.md'), 'utf8').split(/^(?=## )/m)[1] ?? '';

if (process.argv[1] === import.meta.filename) {
  const [tag, folder] = process.argv.slice(2);
  if (tag === undefined || folder === undefined) throw new Error('give the tag and the folder of the packages');
  const missing = draftRelease(tag, folder, (args) => execFileSync('gh', args, { encoding: 'utf8' }));
  for (const line of missing) process.stdout.write(`::warning::${line}\n`);
}
