import type { HostedTask } from '../../../../../shared/contract/peers.ts';
import {
  mayProbeVersion,
  restrictsCommands,
  setsNoEnv,
  whyLimited,
  whyDeclined,
  type AcceptLimits,
  type TaskInputSummary,
} from '../../../../../shared/domain/accept-limits.ts';
import { specOn } from '../../../../../shared/domain/environment.ts';
import { isCommandHidden } from '../../../../../shared/domain/hidden-command.ts';
import type { NodeId, SwarmId } from '../../../../../shared/domain/ids.ts';
import type { AcceptPolicy, Role } from '../../../../../shared/domain/member.ts';
import type { Unavailability } from '../../../../../shared/domain/sharing-conditions.ts';
import type { JobManifest, TaskItem, JobSpec } from '../../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ExecutableResolver } from '../../../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe } from '../../../../ports/executable-version.ts';
import type { ProcessRunner, SharedResourceLimits } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { placeholderValuesIn } from '../../../common/placeholders.ts';
import { unavailableMessage } from '../../../common/unavailability.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import type { MachineViews } from '../../../files/view/machine-views.ts';
import type { FilePlaceholder } from '../../../programs/planning.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { Replica } from '../../../replica/replica.ts';
import { JobSignatures } from '../../log/job-signature.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, rejected } from '../attempt/attempt-outcomes.ts';
import { rootPathsOf } from '../attempt/root-paths.ts';
import { enforcePolicy } from './enforce-policy.ts';
import { installedOnlyRunner } from './installed-only-runner.ts';
import { isOutdatedJob } from './outdated-jobs.ts';
import { strictnessOf, type SandboxPolicy, type TaskRights } from './sandbox-policy.ts';
import type { VariableValues } from '../../../../formats/job-variables.ts';

export interface AdmissionOptions {
  readonly self: NodeId;
  readonly swarm: SwarmId;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly programs: ProgramRegistry;
  readonly runner: ProcessRunner;
  readonly sandboxPolicy: Pick<
    SandboxPolicy,
    | 'appliesTo'
    | 'allowsNetwork'
    | 'rightsFor'
    | 'lacksNetwork'
    | 'refusal'
    | 'mayProbeVersion'
    | 'blocks'
    | 'freePaths'
    | 'mountPoints'
    | 'portOf'
    | 'wrapRunner'
  >;
  readonly machineViews: Pick<MachineViews, 'isAvailable' | 'driverFor'>;
  readonly programPath: ExecutableResolver;
  readonly versionOf: ExecutableVersionProbe;
  /** The machine owner's current policy. */
  readonly policy: () => { readonly accepts: AcceptPolicy; readonly limits: AcceptLimits; readonly slots: number };
  /** Why this machine was unavailable for other members' tasks at the last check; null if it was available. */
  readonly unavailability: () => Unavailability | null;
  /** Like `rest`, but checks afresh. */
  readonly checkAvailability: () => Promise<Unavailability | null>;
  /** The submitter's current role; null if it is no longer a member. */
  readonly roleOf: (node: NodeId) => Role | null;
}

/** The submitter-controlled inputs of one task, which the worker checks against its owner's policy. */
const taskParameters = (
  { argv, interactive }: Pick<JobSpec, 'argv' | 'interactive'>,
  { shared, stdin }: JobManifest,
  item: TaskItem,
  placeholders: readonly FilePlaceholder[],
): TaskInputSummary => ({
  values: argv
    .flatMap((within) => placeholderValuesIn(within, item).map((text) => ({ text, within })))
    .filter(
      ({ text, within }) =>
        !placeholders.some(({ name, values }) => within.includes(`{${name}}`) && values.includes(text)),
    ),
  isBatch: item.more !== undefined,
  hasInput: stdin !== undefined || interactive !== undefined,
  hasLinks: [shared, item.inputs].some((entries) => entries.some(({ type }) => type === 'link')),
});

/** Applies the owner's rules to an attempt: when it arrives, before its command starts, and while that runs. */
export class Admission {
  readonly #options: AdmissionOptions;
  readonly #signatures: JobSignatures;
  readonly #grantedRights = new WeakMap<AttemptWork, TaskRights>();

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#signatures = new JobSignatures(options.swarm, () => options.replica.state().tasks.jobs());
  }

  /** How the attempt ends if it is refused; otherwise null. */
  refuseOnArrival(work: AttemptWork): AttemptEnd | null {
    if (isCommandHidden(work.spec)) return broken(msg('run.commandUnavailable'), true);
    return rejectedIf(this.#rejectionReason(work)) ?? this.#unavailable(work, this.#options.unavailability());
  }

  /** The assigner may have had older attributes of this machine. */
  async refuseWithoutView({ spec, submitter }: AttemptWork): Promise<AttemptEnd | null> {
    const { self, policy, machineViews } = this.#options;
    if (spec.needsView !== true) return null;
    const isAllowed = submitter === self || !restrictsCommands(policy().limits);
    return isAllowed && (await machineViews.isAvailable()) ? null : rejected(msg('fuse.needed'));
  }

  /** Records the rights that the attempt keeps until it ends. Call it in the same step in which its runner is chosen. */
  grantRights(work: AttemptWork): TaskRights {
    const rights = this.#options.sandboxPolicy.rightsFor(work.submitter);
    this.#grantedRights.set(work, rights);
    return rights;
  }

  /** How an attempt runs, whatever the rules are now; null until it has been granted its rights. */
  describe(work: AttemptWork): HostedTask | null {
    const rights = this.#grantedRights.get(work);
    if (rights === undefined) return null;
    const isAllowed = this.#whyNoLongerAllowed(work) === null && !this.#hasExcessRights(work);
    return { job: work.key.job, index: work.key.index, ...rights, isAllowed };
  }

  /**
   * Checks the rules again just before the command starts. Waiting for files, a lock or a slot may have taken hours,
   * and only now are the task's own placeholder values known.
   */
  async refuseBeforeStart(work: AttemptWork, manifest: JobManifest, item: TaskItem): Promise<AttemptEnd | null> {
    const { self, programs, checkAvailability } = this.#options;
    if (work.submitter === self) return rejectedIf(this.#rejectionReason(work));
    const given = taskParameters(work.spec, manifest, item, programs.placeholders);
    const reason =
      this.#rejectionReason(work, given) ??
      this.#whyNoRootPaths(work.spec, manifest, item) ??
      this.#whyOutdated(work, manifest);
    return rejectedIf(reason) ?? this.#unavailable(work, await checkAvailability()) ?? this.#tightened(work);
  }

  /** Hands back an attempt that was prepared with more rights than its submitter has now. */
  #tightened(work: AttemptWork): AttemptEnd | null {
    if (!this.#hasExcessRights(work)) return null;
    return { outcome: { type: 'returned', reason: english(msg('run.rulesTightened')) }, outputs: null };
  }

  #hasExcessRights(work: AttemptWork): boolean {
    const granted = this.#grantedRights.get(work);
    const current = this.#options.sandboxPolicy.rightsFor(work.submitter);
    return granted !== undefined && strictnessOf(current) > strictnessOf(granted);
  }

  /** Whether the submitter may turn a path into one in the task's folder. It could replace a script that the owner has approved. */
  mayMapRoots({ submitter }: AttemptWork): boolean {
    return submitter === this.#options.self || !restrictsCommands(this.#options.policy().limits);
  }

  #whyNoRootPaths({ argv }: JobSpec, manifest: JobManifest, item: TaskItem): Text | null {
    if (!restrictsCommands(this.#options.policy().limits)) return null;
    const words = argv.flatMap((word) => [word, ...placeholderValuesIn(word, item)]);
    return words.some((word) => rootPathsOf(manifest).occursIn(word)) ? msg('run.rootPathNotAllowed') : null;
  }

  #whyOutdated({ spec, submitter }: AttemptWork, manifest: JobManifest): Text | null {
    const version = this.#options.replica.state().levels.versionOf(submitter);
    return isOutdatedJob(spec, manifest, version) ? msg('run.submitterOutdated') : null;
  }

  /** Calls `leave` if the rules change against a running task. Returns a function that stops watching. */
  enforce(work: AttemptWork, leave: (why: Text) => void): () => void {
    return enforcePolicy(work, this.#options, () => this.#whyNoLongerAllowed(work), leave);
  }

  #whyNoLongerAllowed(work: AttemptWork): Text | null {
    // A paused machine has no slots, but lets its tasks go on.
    return this.#rejectionReason(work, undefined, { ...this.#options.policy(), slots: 1 });
  }

  /** Reading a version starts the executable, so the owner's limits apply. */
  async versionFor({ submitter }: AttemptWork, program: string): Promise<string | null> {
    const { self, policy, sandboxPolicy, versionOf } = this.#options;
    const isAllowed = submitter === self || mayProbeVersion(policy().limits, submitter, program);
    return isAllowed && sandboxPolicy.mayProbeVersion(submitter, program) ? versionOf(program) : null;
  }

  /** An owner who restricts commands has agreed at most to the variables that the log names. */
  allowedVariables({ submitter }: AttemptWork, values: VariableValues): VariableValues {
    const { self, policy } = this.#options;
    return submitter !== self && restrictsCommands(policy().limits) ? { ...values, optionalEnv: {} } : values;
  }

  /** The runner for other members' processes, with the owner's limits and the sandbox applied. */
  runnerForOthers(
    { spec, submitter }: AttemptWork,
    folder: Pick<AttemptFolder, 'root' | 'progress'>,
  ): Pick<ProcessRunner, 'start'> {
    const { policy, runner, sandboxPolicy, programPath } = this.#options;
    const { limits } = policy();
    const shared = withSharingLimits(
      sandboxPolicy.appliesTo(submitter) ? sandboxPolicy.wrapRunner(runner, folder, submitter) : runner,
      limits,
    );
    // A job that sets its own variables only gets here if the owner approved everything it does.
    return restrictsCommands(limits) && setsNoEnv({ spec }) ? installedOnlyRunner(shared, programPath) : shared;
  }

  /** Why this machine rejects a task under the current policy and membership; null if it accepts it. */
  #rejectionReason(work: AttemptWork, given?: TaskInputSummary, policy = this.#options.policy()): Text | null {
    const { roleOf, self, sandboxPolicy } = this.#options;
    const submitter = { id: work.submitter, role: roleOf(work.submitter) };
    const signed = { ...work, spec: work.loggedSpec ?? work.spec };
    const refusal = this.#signatures.refusalOf(signed, work.key.job) ?? policyRejectionReason(policy, submitter, self);
    if (refusal !== null) return refusal;
    if (work.submitter === self) return null;
    if (work.spec.realHome === true && sandboxPolicy.appliesTo(work.submitter)) return msg('run.noRealHome');

    // Outside a network of the task's own, a port could lead to any of the owner's programs.
    const opensPort = work.spec.port !== undefined;
    if (opensPort && (!sandboxPolicy.allowsNetwork(work.submitter) || restrictsCommands(policy.limits)))
      return msg('run.portNotAllowed');
    return (
      whyLimited(policy.limits, { ...work, spec: specOn(work.spec, self), given }) ??
      whyDeclined(policy.limits, work) ??
      sandboxPolicy.refusal(work.submitter)
    );
  }

  /** Refuses another member's task while this machine is unavailable. The owner's own tasks always run. */
  #unavailable({ submitter }: AttemptWork, reason: Unavailability | null): AttemptEnd | null {
    const { self, clock } = this.#options;
    return reason === null || submitter === self ? null : broken(unavailableMessage(reason, clock.wall()), true);
  }
}

const rejectedIf = (reason: Text | null): AttemptEnd | null => (reason === null ? null : rejected(reason));

/** Limits other members' processes to the shared part of this machine, whatever their jobs declare. */
const withSharingLimits = (
  runner: Pick<ProcessRunner, 'start'>,
  { cores, memoryBytes }: SharedResourceLimits,
): Pick<ProcessRunner, 'start'> => ({
  start: (request) => runner.start({ ...request, part: { cores, memoryBytes } }),
});

/** Why a machine's policy rejects a submitter's tasks; null if it accepts them. */
export function policyRejectionReason(
  policy: { readonly accepts: AcceptPolicy; readonly slots: number },
  submitter: { readonly id: NodeId; readonly role: Role | null },
  self: NodeId,
): Text | null {
  if (policy.slots === 0) return msg('run.ownerRunsNothing');
  if (submitter.role === null) return msg('run.submitterNoMember');
  if (submitter.role === 'observer') return msg('run.submitterIsObserver');
  if (submitter.id === self || policy.accepts.from === 'everyone') return null;
  if (policy.accepts.from === 'listed' && policy.accepts.members.includes(submitter.id)) return null;
  return msg('run.submitterNotAccepted');
}
