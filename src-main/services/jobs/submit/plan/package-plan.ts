/**
 * Plans `--with`: the requested packages, their variables, and a set-up command for pip. The packages are solved and downloaded
 * later, in `check/job-environment.ts`.
 */
import { createHash } from 'node:crypto';
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import {
  packageSpecsMax,
  platforms as allPlatforms,
  type JobEnvironment,
} from '../../../../../shared/domain/environment.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { FileStatReader } from '../../../../ports/file-stats.ts';
import { expandPlaceholders, type PlaceholderValues } from '../../../common/placeholders.ts';
import { readPackageRequest, type PackageRequest } from '../../../environments/package-request.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { JobFolder } from '../resolve/job-folder.ts';
import { checkSpecSize } from '../resolve/job-spec.ts';
import { PipFiles } from '../select/pip-files.ts';

export interface PackagePlan extends PackageRequest {
  readonly installCommand: string | undefined;
  /** What pip needs on a worker. */
  readonly entries: readonly SelectedEntry[];
  /** The files whose change makes pip run again. */
  readonly pipFiles: readonly SelectedFile[];
}

/** Null for a job without `--with`. Throws a FailureError. */
export async function planPackages(
  statReader: FileStatReader,
  submission: ResolvedSubmission,
  folder: JobFolder,
): Promise<PackagePlan | null> {
  const request = await readPackageRequest(submission.with ?? [], folder.root);
  if (request === null) return null;
  const pip = new PipFiles(statReader, submission, folder);
  const installCommand = await pip.select(request.pip);
  const { gpus, needs = '' } = submission;
  const usesGpu = gpus !== undefined || /(^|,)\s*(gpu|vram)\b/i.test(needs);
  const remarks: Text[] = [...(usesGpu ? [msg('packages.noCuda')] : []), ...request.remarks, ...pip.remarks];
  return { ...request, installCommand, entries: pip.entries, pipFiles: pip.installed, remarks };
}

/** The job's whole set-up command: pip's, and then the user's. */
export const setupWith = (packages: PackagePlan | null, setup: string | undefined): string | undefined =>
  packages?.installCommand === undefined ? setup : inSequence(packages.installCommand, setup);

/** Adds the packages and their variables. `task` shows which placeholders the job has. Throws `limit-reached`. */
export function specWithPackages(spec: JobSpec, packages: PackagePlan | null, task: PlaceholderValues): JobSpec {
  if (packages === null) return spec;
  const variables = Object.entries(packages.variables).map(
    ([name, value]) => [name, escapePlaceholders(value, task)] as const,
  );
  const completed = {
    ...spec,
    env: { ...Object.fromEntries(variables), ...spec.env },
    environment: { ...unsolvedEnvironment(abridged(packages.specs)), platforms: packages.platforms },
  };
  checkSpecSize(completed);
  return completed;
}

/**
 * Joins two commands so that the second runs if the first succeeds, in both sh and cmd.exe. The closing parenthesis
 * gets its own line where a comment or a here-document in sh could swallow it.
 */
function inSequence(first: string, second: string | undefined): string {
  if (second === undefined) return first;
  const padding = /\s#|\n/.test(second) ? '\n' : ' ';
  return `${first} && ( ${second}${padding})`;
}

/**
 * Shortens a list of packages, such as a whole exported environment, to fit into a log entry. A digest replaces the end
 * of the list, so that different environments still differ.
 */
function abridged(specs: readonly string[]): readonly string[] {
  if (specs.length <= packageSpecsMax) return specs;
  const rest = specs.slice(packageSpecsMax - 1);
  const digest = createHash('sha256').update(rest.join('\n')).digest('hex').slice(0, 16);
  return [...specs.slice(0, packageSpecsMax - 1), `and-${rest.length}-more=${digest}`];
}

/** Escapes the text in braces that a worker would otherwise replace as a placeholder. */
function escapePlaceholders(value: string, task: PlaceholderValues): string {
  return value.replace(/(?<!\$)\{[^{}]*\}/g, (text) => (expandPlaceholders(text, task) === text ? text : `{${text}}`));
}

/** The environment of a job that is not solved yet, as if every platform had a build. */
export const unsolvedEnvironment = (packages: readonly string[]): JobEnvironment => ({
  packages,
  platforms: allPlatforms,
  bytes: 0,
  readyOn: [],
});
