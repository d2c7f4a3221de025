/**
 * The planning step for `--with`: adds the requested packages, their variables and a set-up command for pip. The
 * packages are solved and downloaded later, in `check/job-environment.ts`.
 */
import { createHash } from 'node:crypto';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { packageSpecsMax, type JobEnvironment } from '../../../../../shared/domain/environment.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { expandPlaceholders } from '../../../common/placeholders.ts';
import type { PackageRequest } from '../../../environments/package-request.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { PipFiles } from '../select/pip-files.ts';
import { checkSpecSize, valuesOfItem, type SubmissionPlan } from './submission-plan.ts';
import { platforms as allPlatforms } from '../../../../../shared/domain/environment.ts';

/** Throws a FailureError. */
export async function withPackages(
  store: ContentStore,
  plan: SubmissionPlan,
  submission: CheckedSubmission,
  request: PackageRequest,
): Promise<SubmissionPlan> {
  const pip = new PipFiles(store, submission);
  const installCommand = await pip.select(request.pip);
  const addedEntries = new Map(pip.entries.map((entry) => [entry.path, entry]));
  for (const { path } of plan.shared) addedEntries.delete(path);
  const variables = Object.entries(request.variables).map(
    ([name, value]) => [name, escapePlaceholders(value, plan)] as const,
  );
  const spec = {
    ...plan.spec,
    env: { ...Object.fromEntries(variables), ...plan.spec.env },
    environment: { ...unsolvedEnvironment(abridged(request.specs)), platforms: request.platforms },
    ...(installCommand !== undefined && { setup: inSequence(installCommand, plan.spec.setup) }),
  };
  checkSpecSize(spec);
  const usesGpu = spec.gpus !== undefined || spec.needs?.some((need) => /^(gpu|vram)\b/i.test(need)) === true;
  return {
    ...plan,
    spec,
    packages: { ...request, pipFiles: pip.installed },
    shared: [...plan.shared, ...addedEntries.values()],
    inputBytes: [...addedEntries.values()].reduce(
      (sum, entry) => sum + (entry.type === 'file' ? entry.bytes : 0),
      plan.inputBytes,
    ),
    remarks: [...(usesGpu ? [msg('packages.noCuda')] : []), ...request.remarks, ...pip.remarks, ...plan.remarks],
  };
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
function escapePlaceholders(value: string, { items: [first], long }: SubmissionPlan): string {
  const task = first === undefined ? (taskItemAt({ items: [], long }, 0) ?? { index: 0 }) : valuesOfItem(first);
  return value.replace(/(?<!\$)\{[^{}]*\}/g, (text) => (expandPlaceholders(text, task) === text ? text : `{${text}}`));
}

/** The environment of a job that is not solved yet, as if every platform had a build. */
export const unsolvedEnvironment = (packages: readonly string[]): JobEnvironment => ({
  packages,
  platforms: allPlatforms,
  bytes: 0,
  readyOn: [],
});
