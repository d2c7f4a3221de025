/** A file that a command moves to a folder outside the one that was sent lands on the worker, and merely looks deleted. */
import { homedir } from 'node:os';
import { isAbsolute, parse, resolve, sep } from 'node:path';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { statIfPresent } from '../../../files/paths/existence.ts';
import { candidatePaths, expandWords, tokenizeWithTargets } from '../guess/command-tokenizer.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

const homeVariable = /^(~|\$HOME|\$\{HOME\}|%USERPROFILE%|\$env:USERPROFILE)(?=$|[\\/])/i;
/** The usual places of other disks, on whichever system the worker runs. */
const otherDisk = /^(\/(mnt|media|Volumes)\/|[A-Za-z]:[\\/]|\\\\\w)/;
/** The tasks of a long list are taken to name the same folders. */
const itemsMax = 100;

/** The first such folder that the command or its variables name, or a path in it. */
export async function outsideFolderOf({ spec, items, sources }: SubmissionPlan): Promise<string | undefined> {
  const words = tokenizeWithTargets(spec.argv).filter(({ role }) => role !== 'program');
  const values = Object.values(spec.env).map((text) => ({ text, role: 'argument' }) as const);
  const expanded = items
    .slice(0, itemsMax)
    .flatMap(({ index, line, named }) => expandWords(words, { index, line: line ?? undefined, named }));
  const workdir = resolve(sources.cwd, spec.workdir ?? '.');
  for (const text of new Set([...words, ...expanded, ...values].flatMap(candidatePaths)))
    if (await isOutsideFolder(text, workdir, sources.cwd)) return text;
  return undefined;
}

async function isOutsideFolder(text: string, workdir: string, sent: string): Promise<boolean> {
  const expanded = text.replace(homeVariable, () => homedir());
  if (!isAbsolute(expanded) && !/(^|[\\/])\.\.([\\/]|$)/.test(expanded)) return otherDisk.test(text);
  const path = resolve(workdir, expanded);
  const isInside = path === sent || pathWithin(sent, path) !== null;
  // On the worker, an absolute path does not lead to the copy of the folder.
  if (isInside && !isAbsolute(expanded)) return false;
  const statOf = (at: string) => statIfPresent(at).catch(() => null);
  const found = await statOf(path);
  const { root } = parse(path);
  if (found !== null) return found.isDirectory() && path !== root;
  // A pattern such as `/^#/d` begins with a slash too.
  const [top = ''] = path.slice(root.length).split(sep);
  return otherDisk.test(text) || (await statOf(root + top))?.isDirectory() === true;
}
