import { win32 } from 'node:path';
import { isMap, isScalar, isSeq, type Document, type YAMLMap } from 'yaml';
import { usageError } from '../../../shared/domain/failure.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { parseYaml } from '../common/yaml-document.ts';
import { lineLocatorFor, parseJobFileEntries } from './yaml-entries.ts';

const pathKeys = ['each-file', 'each-line', 'each-row', 'input', 'watch', 'into', 'output', 'stdout'];

/** By the rules of any system, since another machine may have written the path. */
const isAbsolute = (path: string): boolean => win32.isAbsolute(path);

/**
 * Removes an absolute `cwd` from a job file and its steps, and makes the paths within that folder relative, so that the job
 * runs in whichever folder it is read for. Throws `bad-input`.
 */
export function withoutFixedFolder(text: string, name?: string): string {
  const document = parse(text, name);
  const jobs = jobsIn(document);
  const folders = jobs.map((job) => absoluteFolderOf(job));
  if (folders.every((folder) => folder === undefined)) return text;
  for (const [at, job] of jobs.entries()) {
    const folder = job.has('cwd') ? folders[at] : folders[0];
    if (folder === undefined) continue;
    job.delete('cwd');
    for (const key of pathKeys) {
      const paths = pathsOf(job, key);
      const relative = paths.map((path) => relativeTo(folder, path));
      if (relative.some((path, index) => path !== paths[index]))
        job.set(key, document.createNode(isSeq(job.get(key)) ? relative : relative[0]));
    }
  }
  return print(document);
}

/**
 * Returns a job file without the paths of this machine, and what to tell its author. Throws `bad-input` if the job needs
 * files outside its folder.
 */
export function portableJobFile(source: string): { readonly text: string; readonly warnings: Text[] } {
  const text = withoutFixedFolder(source);
  const document = parse(text);
  const resultFolders = new Set<string>();
  for (const job of jobsIn(document)) {
    const folder = pathsOf(job, 'into').find(isAbsolute);
    if (folder !== undefined) {
      resultFolders.add(folder);
      job.delete('into');
    }
    const path = pathKeys.flatMap((key) => pathsOf(job, key)).find(isAbsolute);
    if (path !== undefined) throw usageError(msg('jobFile.pathOutsideFolder', { path }), msg('jobFile.moveIntoFolder'));
  }
  return {
    text: resultFolders.size === 0 ? text : print(document),
    warnings: [...resultFolders].map((folder) => msg('jobFile.resultsFolderNotSaved', { folder })),
  };
}

function parse(text: string, name?: string): Document {
  // This reports a mistake with its line.
  parseJobFileEntries(text, lineLocatorFor(name));
  return parseYaml(text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n'), { schema: 'failsafe' });
}

const print = (document: Document): string => document.toString({ lineWidth: 0, nullStr: '' });

/** The top level, and then the steps. */
function jobsIn(document: Document): YAMLMap[] {
  const steps = document.get('steps');
  return [document.contents, ...(isMap(steps) ? steps.items.map(({ value }) => value) : [])].filter((job) =>
    isMap(job),
  );
}

const absoluteFolderOf = (job: YAMLMap): string | undefined => pathsOf(job, 'cwd').find(isAbsolute);

/** A list under `each-line`, or a text of several lines, is the data itself. */
function pathsOf(job: YAMLMap, key: string): string[] {
  const node = job.get(key, true);
  const items: unknown[] = isSeq(node) && key !== 'each-line' ? node.items : [node];
  return items.flatMap((item) =>
    isScalar(item) && typeof item.value === 'string' && !item.value.includes('\n') ? item.value : [],
  );
}

/** Leaves a path outside the folder as it is. Patterns keep their spelling, which `path.relative` would change. */
function relativeTo(folder: string, path: string): string {
  const prefix = folder.replace(/[\\/]+$/, '');
  const rest = path.slice(prefix.length);
  if (!path.startsWith(prefix) || !/^(?:[\\/]|$)/.test(rest)) return path;
  return rest.replace(/^[\\/]+/, '') || '.';
}
