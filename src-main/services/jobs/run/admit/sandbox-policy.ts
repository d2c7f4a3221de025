import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { HostedTask } from '../../../../../shared/contract/peers.ts';
import type { SandboxConfig, SandboxState } from '../../../../../shared/contract/sandbox.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { acceptsNobody } from '../../../../../shared/domain/member.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SkeinServices } from '../../../../api/service-interfaces.ts';
import type { OwnerPolicy } from '../../../../formats/owner-policy.ts';
import { records } from '../../../../formats/records.ts';
import type { FixedEntry } from '../../../../ports/file-view.ts';
import type { OtherNetwork, PortTarget } from '../../../../ports/local-sockets.ts';
import type { ProcessRunner } from '../../../../ports/process-runner.ts';
import type { OwnNetwork, Sandbox, UnusableProgram } from '../../../../ports/sandbox.ts';
import { StoredRecord } from '../../../../store/record.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import { KeyedMutex } from '../../../common/concurrency.ts';
import { sandboxedRunner, type NetworkAccess } from './sandboxed-runner.ts';

/** A partial update: omitted fields keep their value. */
type SandboxUpdate = { readonly [Name in keyof SandboxConfig]?: boolean | undefined };

/** Set-ups, packages and ports need the network. */
const defaultConfig: SandboxConfig = { on: true, network: true };

function networkAccessOf(config: SandboxConfig | null): NetworkAccess {
  if (config?.network !== true) return 'none';
  return config.sharesNetwork === true ? 'shared' : 'own';
}

export type TaskRights = Pick<HostedTask, 'sandboxed' | 'network'>;

/** Grows as the rights get fewer. */
export const strictnessOf = ({ sandboxed, network }: TaskRights): number =>
  sandboxed ? { shared: 1, own: 2, none: 3 }[network] : 0;

interface Owner {
  readonly self: NodeId;
  readonly policy: () => Pick<OwnerPolicy, 'accepts' | 'fullRights'>;
}

/** Decides whose tasks run in a sandbox. The setting is stored in `sandbox.json`, and the exceptions in the owner's policy. */
export class SandboxPolicy {
  readonly #file: StoredRecord<SandboxConfig>;
  readonly #sandbox: Sandbox;
  readonly #owner: Owner;
  readonly #writes = new KeyedMutex();
  /** By the root of its attempt's folder, the network of each running process. */
  readonly #networks = new Map<string, OwnNetwork>();
  /** Null until the owner has chosen, or a new yes has turned the sandbox on. */
  #config: SandboxConfig | null;
  /** Why the sandbox failed its last test; null if it works or has not been tested. */
  #problem: string | null = null;
  /** Whether a yes brings the sandbox. Once the owner may have been told so, no failed test takes that back. */
  #isPromised = false;
  #isRetesting = false;

  private constructor(file: StoredRecord<SandboxConfig>, sandbox: Sandbox, owner: Owner, config: SandboxConfig | null) {
    this.#file = file;
    this.#sandbox = sandbox;
    this.#owner = owner;
    this.#config = config;
  }

  /** Loads the setting. Throws a FailureError if the file cannot be read. */
  static async open(home: string, sandbox: Sandbox, owner: Owner): Promise<SandboxPolicy> {
    const file = new StoredRecord(records.sandbox, home);
    const policy = new SandboxPolicy(file, sandbox, owner, (await file.read()) ?? null);
    if (policy.isOn) await policy.#test();
    if (policy.isOn) sandbox.prepare();
    return policy;
  }

  /** For display. Ask `appliesTo` about a task. */
  get isOn(): boolean {
    return this.#config?.on === true;
  }

  /** Whether this submitter's tasks run in the sandbox. If not, they have the full rights of this machine's user. */
  appliesTo(submitter: NodeId): boolean {
    const { self, policy } = this.#owner;
    return this.isOn && submitter !== self && !policy().fullRights.includes(submitter);
  }

  allowsNetwork(submitter: NodeId): boolean {
    return !this.appliesTo(submitter) || this.#config?.network === true;
  }

  /** The rights with which a task of this submitter would start now. */
  rightsFor(submitter: NodeId): TaskRights {
    const sandboxed = this.appliesTo(submitter);
    return { sandboxed, network: sandboxed ? networkAccessOf(this.#config) : 'shared' };
  }

  /** Why this submitter's tasks cannot run here now; null if they can. A refusal repeats the test, as its cause may have passed. */
  refusal(submitter: NodeId): Text | null {
    const problem = this.#problem;
    if (problem === null || !this.appliesTo(submitter)) return null;
    void this.#retest();
    return msg('run.sandboxBroken', { problem });
  }

  async #retest(): Promise<void> {
    if (this.#isRetesting) return;
    this.#isRetesting = true;
    // A test that cannot start leaves the last result in place.
    await this.#test().catch(() => undefined);
    this.#isRetesting = false;
  }

  /**
   * Version probes run outside the sandbox, so only executables on the PATH are allowed, not a file that a job may have
   * written.
   */
  mayProbeVersion(submitter: NodeId, program: string): boolean {
    return !this.appliesTo(submitter) || !/[\\/]/.test(program);
  }

  /** Tests the sandbox, and returns the setting with the result. Before the first yes, that is the setting which it will bring. */
  async state(): Promise<SandboxState> {
    return this.#withNetworkFlaw(await this.#test());
  }

  async #withNetworkFlaw(state: SandboxState): Promise<SandboxState> {
    if (!state.on || state.flaw !== null || networkAccessOf(state) !== 'own') return state;
    using network = await this.#lendNetwork(null, false);
    const { flaw, pastaNeed } = network;
    return { ...state, ...(flaw !== null && { networkFlaw: flaw }), ...(pastaNeed !== null && { pastaNeed }) };
  }

  /** Where `pasta` is, once the owner has had it downloaded. */
  get pastaPath(): string {
    return join(dirname(this.#file.path), 'pasta');
  }

  #lendNetwork(user: NodeId | null, isClosed: boolean): Promise<OwnNetwork> {
    return this.#sandbox.lendNetwork({
      user,
      isClosed,
      downloadedPasta: existsSync(this.pastaPath) ? this.pastaPath : null,
    });
  }

  async #test(): Promise<SandboxState> {
    const found = await this.#sandbox.flaw();
    this.#problem = found?.reason ?? null;
    this.#isPromised ||= found?.isAbsent !== true;
    const isPending = this.#isPromised && acceptsNobody(this.#owner.policy().accepts);
    return { ...(this.#config ?? (isPending ? defaultConfig : { on: false, network: false })), flaw: this.#problem };
  }

  /** Changes the setting for tasks that start from now on, and resolves when it is on disk. Throws a FailureError. */
  set({ on, network, sharesNetwork }: SandboxUpdate): Promise<SandboxState> {
    return this.#writes.run(this.#file.path, async () => {
      const { flaw, ...current } = await this.#test();
      const isShared = network !== false && (sharesNetwork ?? current.sharesNetwork) === true;
      const next = {
        on: on ?? current.on,
        network: isShared || (network ?? current.network),
        ...(isShared && { sharesNetwork: true }),
      };
      if (next.on && flaw !== null) throw failureError('precondition-failed', flaw);
      await this.#store(next);
      return this.#withNetworkFlaw({ ...next, flaw });
    });
  }

  /** Turns the sandbox on unless the system has none or the owner has set it. Returns whether it did. Throws a FailureError. */
  turnOnByDefault(): Promise<boolean> {
    return this.#writes.run(this.#file.path, async () => {
      if (this.#config !== null) return false;
      await this.#test();
      if (!this.#isPromised) return false;
      await this.#store(defaultConfig);
      return true;
    });
  }

  async #store(config: SandboxConfig): Promise<void> {
    await this.#file.write(config);
    this.#config = config;
    if (config.on) this.#sandbox.prepare();
  }

  /** Whether an installed program counts as missing for this submitter, because it cannot start in the sandbox. */
  async blocks(submitter: NodeId, program: string, path = process.env['PATH'] ?? ''): Promise<boolean> {
    return this.appliesTo(submitter) && this.#sandbox.blocks(program, path);
  }

  get unusablePrograms(): readonly UnusableProgram[] {
    return this.isOn ? this.#sandbox.unusablePrograms() : [];
  }

  /** Those of a submitter's paths at which the sandbox can show a task's folder. `workspaces` may lie outside Skein's home. */
  freePaths(wanted: readonly string[], workspaces: string): Promise<readonly string[]> {
    return this.#sandbox.freePaths(wanted, [dirname(this.#file.path), workspaces]);
  }

  /** By absolute path, what a root of the sandbox must have. Whatever else is mounted lies in Skein's home, or is in the request. */
  async mountPoints(): Promise<ReadonlyMap<string, FixedEntry>> {
    const home = dirname(this.#file.path);
    const spellings = [home, await realFolder(home)].map((path) => [path, { type: 'folder' }] as const);
    return new Map([...(await this.#sandbox.mountPoints()), ...spellings]);
  }

  /** Whether a running task was meant to have a network of its own, and this machine could not provide it. */
  lacksNetwork({ root }: Pick<AttemptFolder, 'root'>): boolean {
    const network = this.#networks.get(root);
    return network !== undefined && network.flaw !== null;
  }

  /** Where a task that gets its runner now will listen. In a network of its own, nothing answers while it does not run. */
  portOf(submitter: NodeId, { root }: Pick<AttemptFolder, 'root'>, port: number): PortTarget {
    if (!this.appliesTo(submitter) || networkAccessOf(this.#config) === 'shared') return { port };
    const connect: OtherNetwork['connect'] = (...address) =>
      this.#networks.get(root)?.connect(...address) ?? Promise.reject(new Error('the task does not run'));
    return { port, network: { connect } };
  }

  /** Returns a runner that starts a submitter's processes in the sandbox, with write access to `folder` only. */
  wrapRunner(
    runner: ProcessRunner,
    folder: Pick<AttemptFolder, 'root' | 'progress'>,
    submitter: NodeId,
  ): Pick<ProcessRunner, 'start'> {
    const setting = {
      lendNetwork: (isClosed: boolean) => this.#lendNetwork(submitter, isClosed),
      sandbox: this.#sandbox,
      hidden: dirname(this.#file.path),
      network: networkAccessOf(this.#config),
      networks: this.#networks,
    };
    return sandboxedRunner(runner, folder, setting);
  }
}

/** `downloadPasta` gets the path at which to place it. */
export const createSandboxService = (
  policy: SandboxPolicy,
  downloadPasta: (to: string, signal: AbortSignal) => Promise<void>,
): SkeinServices['sandbox'] => ({
  get: () => policy.state(),
  set: async ({ download, ...update }, { signal }) => {
    if (download !== true) return policy.set(update);
    await downloadPasta(policy.pastaPath, signal);
    // A download alone is no choice for or against the sandbox.
    return Object.values(update).some((value) => value !== undefined) ? policy.set(update) : policy.state();
  },
});
