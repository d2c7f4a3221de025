import {
  formatPackageNames,
  platformOf,
  specOn,
  systemNameOf,
  type JobEnvironment,
} from '../../../shared/domain/environment.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { missingLocales } from '../../../shared/domain/locale.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import {
  describeUnmetRequirements,
  parseRequirement,
  executableRequirements,
  hasRequiredVram,
} from '../../../shared/domain/job-requirements.ts';
import { byteAmount, toSizeOption } from '../../../shared/domain/byte-sizes.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg, msgToStore } from '../../../shared/language/msg.ts';
import { executableNameOf, type Job, type Task } from './job.ts';
import type { WorkerChooser, WorkerAllocation, Worker } from './worker-choosers.ts';
import { memoryForTasks } from './task-resources.ts';

/**
 * Returns the job's requirements that a machine does not meet, as clauses about the machine. Executables are not
 * checked here; workers report those when assigned a task.
 */
export function unmetJobRequirements(spec: JobSpec, attributes: MachineAttributes | null | undefined): readonly Text[] {
  const { needs = [], cores = 0, memoryBytes = 0, gpus = 0, environment, needsView = false } = spec;
  const isPlain = cores === 0 && memoryBytes === 0 && gpus === 0 && environment === undefined && !needsView;
  if (isPlain && (needs.length === 0 || needs.length === executableRequirements(needs).length)) return [];
  if (attributes === null || attributes === undefined) return [msg('placement.attributesUnknown')];
  const unmet = [...describeUnmetRequirements(needs, attributes)];
  if (attributes.cores < cores) unmet.push(msg('placement.tooFewCores', { cores: attributes.cores, needed: cores }));
  const memory = memoryForTasks(attributes);
  if (memory < memoryBytes)
    unmet.push(msg('placement.tooLittleMemory', { memory: byteAmount(memory), needed: toSizeOption(memoryBytes) }));
  const count = (attributes.vram ?? []).filter((bytes) => hasRequiredVram(needs, bytes)).length;
  if (count < gpus) unmet.push(msg('placement.tooFewGpus', { count, needed: gpus }));
  if (environment !== undefined && !environment.platforms.includes(platformOf(attributes) ?? ''))
    unmet.push(
      msg('packages.lacksBuild', { names: formatPackageNames(environment.packages), system: systemNameOf(attributes) }),
    );
  if (needsView && attributes.hasView !== true) unmet.push(msg('placement.lacksView'));
  return unmet;
}

/** Returns the spec without the requirements that `unmetJobRequirements` checks. */
export const withoutRequirements = (spec: JobSpec): JobSpec => ({
  ...spec,
  needs: undefined,
  cores: undefined,
  memoryBytes: undefined,
  gpus: undefined,
  environment: undefined,
  needsView: undefined,
});

/** The job's environment, unless the machine needs none or is known to have installed it. */
export function pendingEnvironment(
  { spec, tallies }: Pick<Job, 'spec' | 'tallies'>,
  node: NodeId,
): JobEnvironment | undefined {
  const { environment } = specOn(spec, node);
  return environment?.readyOn.includes(node) === true || (tallies.get(node)?.done ?? 0) > 0 ? undefined : environment;
}

/** The executables that a job needs, formatted for messages: the declared ones and the one that it runs. */
export function requiredExecutables(spec: JobSpec): readonly string[] {
  const declared = executableRequirements(spec.needs ?? []);
  const own = executableNameOf(spec);
  const needs = declared.map(
    ({ program, wanted }) => `${program}${wanted === null ? '' : wanted.sign + wanted.version}`,
  );
  return declared.some(({ program }) => program === own) ? needs : [own, ...needs];
}

/** Describes a machine that lacks at least one of the job's executables. */
export function describeMissingExecutables(spec: JobSpec): string {
  const programs = requiredExecutables(spec);
  return programs.length === 1
    ? msgToStore('stored.lacksProgram', { program: programs.join('') })
    : msgToStore('stored.lacksOneOf', { programs: programs.join(', ') });
}

/** Whether the worker matches one of the job's `prefer` entries. */
export const isPreferredWorker = (
  { prefer }: JobSpec,
  { node, facts: attributes }: Pick<Worker, 'node' | 'facts'>,
): boolean => prefer?.some((preference) => preference === node || matchesPreference(preference, attributes)) === true;

/**
 * Groups workers from the job's first choice to its last, without empty groups. Unless it is preferred, the submitter is the last choice for
 * a single command in a project, which its user has asked to run elsewhere. Among equals, those that have the job's locale come first.
 */
export function byPreference(
  { spec, submitter, taskCount }: Job,
  candidates: readonly WorkerAllocation[],
): readonly (readonly WorkerAllocation[])[] {
  const isForOthers = spec.workspace !== undefined && taskCount === 1;
  const { preferred, other, last } = Object.groupBy(candidates, ({ worker }) => {
    if (isPreferredWorker(spec, worker)) return 'preferred';
    return isForOthers && worker.node === submitter ? 'last' : 'other';
  });
  const groups = [preferred, other, last].filter((group) => group !== undefined);
  return spec.locales === undefined ? groups : groups.flatMap((group) => byLocale(spec, group));
}

function byLocale(spec: JobSpec, candidates: readonly WorkerAllocation[]): readonly (readonly WorkerAllocation[])[] {
  const { having, lacking } = Object.groupBy(candidates, ({ worker }) =>
    missingLocales(spec, worker.facts).length === 0 ? 'having' : 'lacking',
  );
  return [having, lacking].filter((group) => group !== undefined);
}

function matchesPreference(preference: string, attributes: Worker['facts']): boolean {
  const need = parseRequirement(preference);
  // Machines do not publish their executables, so those cannot be matched. A machine id also parses as an executable.
  if (!need.ok || need.value.type === 'program' || attributes === null || attributes === undefined) return false;
  return describeUnmetRequirements([preference], attributes).length === 0;
}

/** Chooses among the job's preferred machines while they have capacity, then among the others. */
export class PreferredFirstChooser implements WorkerChooser {
  readonly #preferred: WorkerChooser;
  readonly #others: WorkerChooser;

  constructor(preferred: WorkerChooser, others: WorkerChooser) {
    this.#preferred = preferred;
    this.#others = others;
  }

  choose(avoided: ReadonlySet<NodeId>, roundRobinFrom: number, task: Task): WorkerAllocation | null {
    return this.#preferred.choose(avoided, roundRobinFrom, task) ?? this.#others.choose(avoided, roundRobinFrom, task);
  }

  isExhausted(): boolean {
    return this.#preferred.isExhausted() && this.#others.isExhausted();
  }
}
