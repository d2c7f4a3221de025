/**
 * Gets a job's environment variables to its workers and to nobody else. The log has only their names. Their values are in
 * the manifest, encrypted for the machines that the job may run on, so that tasks also start while the submitter is away.
 */
import type { Surroundings } from '../../../../shared/contract/submission.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { jobId, type NodeId } from '../../../../shared/domain/ids.ts';
import { definedVariables, isHiddenValue, withHiddenValues } from '../../../../shared/domain/job-variables.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import type { JobManifest, JobSpec } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { variableValuesSchema, type VariableValues } from '../../../formats/job-variables.ts';
import { requests } from '../../../formats/requests.ts';
import type { KeyAgreement } from '../../../ports/key-agreement.ts';
import type { LoginEnvironment } from '../../../ports/login-environment.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import { identityOf } from '../../files/ledger/runs.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import type { Replica } from '../../replica/replica.ts';
import { localeAsVariables } from './caller-locale.ts';
import { decryptFrom, encryptFor } from './variable-cipher.ts';

interface JobVariablesOptions {
  readonly identity: KeyAgreement & { readonly id: NodeId };
  readonly membership: Pick<MembershipSet, 'members'>;
  readonly replica: Pick<Replica, 'state'>;
  readonly manifests: Pick<ManifestStore, 'read'>;
  readonly records: Pick<SubmissionRecords, 'read'>;
  readonly login: Pick<LoginEnvironment, 'all'>;
  readonly rpc: PeerRpc;
  readonly connected: () => readonly NodeId[];
}

const noValues: VariableValues = { env: {}, inherited: [], optionalEnv: {} };

/** A job's specification as the log gets it. */
export const specForLog = (spec: JobSpec): JobSpec => ({
  ...spec,
  env: withHiddenValues(spec.env, identityOf(spec).command),
});

export class JobVariables {
  readonly #options: JobVariablesOptions;
  /** What other machines have told this one, which was not a member yet when these jobs were submitted. */
  readonly #received = new WeakMap<JobSpec, VariableValues>();
  readonly #ofLogin = new WeakMap<JobSpec, Readonly<Record<string, string>>>();

  constructor(options: JobVariablesOptions) {
    this.#options = options;
    options.rpc.serve(requests.jobVariables, async (request, { peer }) => {
      const job = options.replica.state().tasks.job(jobId(request.job));
      const manifest = job?.where.has(peer) === true ? await options.manifests.read(job.manifest) : null;
      return { values: job && manifest && this.read(job.submitter, manifest) };
    });
  }

  /** The fields of a new job's manifest that carry its variables, time zone and locale. */
  forManifest(
    spec: JobSpec,
    surroundings: Surroundings | undefined,
  ): Pick<JobManifest, 'variables' | 'timeZone' | 'locale'> {
    const { env = {}, timeZone, locale } = surroundings ?? {};
    const optionalEnv = {
      ...(locale && localeAsVariables(locale, this.#options.replica)),
      ...surroundings?.optionalEnv,
    };
    if (Object.keys({ ...spec.env, ...optionalEnv }).length === 0) return { timeZone, locale };
    const inherited = Object.keys(env).filter((name) => spec.env[name] === env[name]);
    const values: VariableValues = { env: spec.env, inherited, optionalEnv };
    return {
      timeZone,
      locale,
      variables: encryptFor(this.#readersOf(spec), JSON.stringify(values), this.#options.identity),
    };
  }

  /** The values in a manifest; null if they were not encrypted for this machine. */
  read(submitter: NodeId, { variables }: JobManifest): VariableValues | null {
    if (variables === undefined) return noValues;
    const text = decryptFrom(submitter, variables, this.#options.identity);
    return text === null ? null : (variableValuesSchema.safeParse(parseJson(text)).data ?? null);
  }

  /** The values for an attempt on this machine. Throws a FailureError if they cannot be had now. */
  async forAttempt(work: AttemptWork, manifest: JobManifest, signal: AbortSignal): Promise<VariableValues> {
    const { spec, submitter } = work;
    const values =
      this.#received.get(spec) ?? this.read(submitter, manifest) ?? (await this.#ask(work, manifest, signal));
    // The owner's rules have judged the job by what the log says, so the manifest only fills in hidden values.
    const env = Object.entries(spec.env).map(([name, logged]): [string, string] => {
      const value = isHiddenValue(logged) ? values.env[name] : logged;
      if (value === undefined) throw failureError('corrupt', msg('run.variablesUnavailable'));
      return [name, value];
    });
    return { ...values, env: Object.fromEntries(env) };
  }

  /** What a task of this machine's own job gets of the login environment. The values are never stored. Throws a FailureError. */
  async ofLogin({ spec, submitter, key }: AttemptWork): Promise<Readonly<Record<string, string>>> {
    const { identity, replica, records, login } = this.#options;
    const job = submitter === identity.id ? replica.state().tasks.job(key.job) : undefined;
    const known = this.#ofLogin.get(spec);
    if (known !== undefined || !job) return known ?? {};
    const names = (await records.read(job.manifest))?.loginNames ?? [];
    const all = names.length === 0 ? {} : await login.all();
    const variables = definedVariables(Object.fromEntries(names.map((name) => [name, all[name]])));
    this.#ofLogin.set(spec, variables);
    return variables;
  }

  #readersOf({ on, among, notOn = [] }: JobSpec): readonly NodeId[] {
    const { identity, membership } = this.#options;
    const workers = membership.members().flatMap(({ id, role }) => (role === 'observer' ? [] : id));
    const allowed = (on === null ? (among ?? workers) : [on]).filter((node) => !notOn.includes(node));
    return [...new Set([identity.id, ...allowed])];
  }

  /** Asks the submitter or, while that is away, the other readers. They answer once their log shows this machine's attempt. */
  async #ask(
    { key, submitter, spec }: AttemptWork,
    { variables }: JobManifest,
    signal: AbortSignal,
  ): Promise<VariableValues> {
    const { rpc, connected } = this.#options;
    const values = await rpc.retry(requests.jobVariables, signal, async () => {
      const readers = connected().filter((node) => variables?.keys[node] !== undefined);
      const asked = readers.includes(submitter) ? [submitter] : readers;
      const answers = await rpc.askAll(requests.jobVariables, asked, { job: key.job });
      return [...answers.values()].find((answer) => answer.values !== null)?.values ?? null;
    });
    if (values === null) throw failureError('peer-unreachable', msg('run.variablesUnavailable'));
    this.#received.set(spec, values);
    return values;
  }
}
