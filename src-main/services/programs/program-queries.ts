import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { formatProgramUse, type ProgramUse } from '../../../shared/domain/program-use.ts';
import { requests } from '../../formats/requests.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { ProgramInventory } from './program-inventory.ts';
import type { ProgramRegistry } from './program-registry.ts';

/** The most machines asked about one job's executables. On the others, the tasks find out when they start. */
const askedMachinesMax = 64;

export interface ProgramAnswer {
  readonly has: boolean | null;
  readonly version: string | null;
}

export interface ProgramQueriesOptions {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly programs: ProgramRegistry;
  readonly inventory: Pick<ProgramInventory, 'hasProgram' | 'versionOf' | 'missing'>;
  readonly connected: () => readonly NodeId[];
  /** Whether this machine accepts the submitter's tasks. Other machines are not told what is installed. */
  readonly accepts: (submitter: NodeId) => boolean;
  /** Whether this machine may start the executable for the submitter, even just to read its version. */
  readonly mayStart: (program: string, submitter: NodeId) => boolean;
  readonly isSandboxed: (submitter: NodeId) => boolean;
  /** Whether an installed executable cannot start in the submitter's sandbox. */
  readonly isBlocked: (program: string, submitter: NodeId) => Promise<boolean>;
}

/** Reads the inventories of machines, and answers from this one's. Machines that are offline, time out or refuse are left out. */
export class ProgramQueries {
  readonly #options: ProgramQueriesOptions;

  constructor(options: ProgramQueriesOptions) {
    this.#options = options;
    const { rpc, programs, accepts, mayStart, isSandboxed } = options;
    rpc.serve(requests.findProgram, async ({ program }, { peer }) =>
      accepts(peer) ? { has: await this.#has(program, peer) } : null,
    );
    rpc.serve(requests.programVersion, ({ program }, { peer }) =>
      accepts(peer) && mayStart(program, peer) ? this.#version(program, peer) : null,
    );
    rpc.serve(requests.checkSandbox, async (_, { peer }) =>
      accepts(peer) ? { isSandboxed: isSandboxed(peer) } : null,
    );
    rpc.serve(requests.checkPrograms, async ({ uses }, { peer }) =>
      accepts(peer) ? { missing: await this.#missing(uses.map(programs.parseUse), peer) } : null,
    );
  }

  /** Whether each machine has the executable. */
  ask(program: string, nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, boolean>> {
    return this.#collect(
      this.#reachable(nodes),
      () => this.#has(program),
      async (node) => (await this.#options.rpc.ask(requests.findProgram, node, { program })).has,
    );
  }

  /** `version` is null if the executable does not report one. */
  askVersions(program: string, nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, ProgramAnswer>> {
    return this.#collect(
      this.#reachable(nodes),
      () => this.#version(program),
      (node) => this.#options.rpc.ask(requests.programVersion, node, { program, version: true }),
    );
  }

  /** What each machine lacks, as `ffmpeg` or `ffmpeg[libx264]`. */
  askMissing(uses: readonly ProgramUse[], nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, string[]>> {
    const { rpc, inventory } = this.#options;
    return this.#collect(
      nodes,
      () => inventory.missing(uses),
      async (node) => (await rpc.ask(requests.checkPrograms, node, { uses: uses.map(formatProgramUse) })).missing,
    );
  }

  /** Whether each machine runs this one's programs in a sandbox. */
  askSandboxed(nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, boolean>> {
    return this.#collect(
      this.#reachable(nodes),
      async () => false,
      async (node) => (await this.#options.rpc.ask(requests.checkSandbox, node, {})).isSandboxed,
    );
  }

  async #collect<Answer>(
    nodes: readonly NodeId[],
    here: () => Promise<Answer>,
    there: (node: NodeId) => Promise<Answer>,
  ): Promise<ReadonlyMap<NodeId, Answer>> {
    const answers = await Promise.all(
      nodes.map(async (node) => {
        const answer = await (node === this.#options.self ? here() : there(node).catch(fallbackOnFailure(null)));
        return answer === null ? [] : [[node, answer] as const];
      }),
    );
    return new Map(answers.flat());
  }

  #reachable(nodes: readonly NodeId[]): readonly NodeId[] {
    const { self, connected } = this.#options;
    const here = new Set([self, ...connected()]);
    return nodes.filter((node) => here.has(node)).slice(0, askedMachinesMax);
  }

  async #has(program: string, submitter = this.#options.self): Promise<boolean> {
    const { inventory, isBlocked } = this.#options;
    return (await inventory.hasProgram(program, process.env['PATH'])) && !(await isBlocked(program, submitter));
  }

  async #missing(uses: readonly ProgramUse[], submitter: NodeId): Promise<string[]> {
    const { inventory, isBlocked } = this.#options;
    const blocked = await Promise.all(uses.map(({ program }) => isBlocked(program, submitter)));
    const unusable = uses.filter((_, at) => blocked[at]).map(({ program }) => program);
    return [...unusable, ...(await inventory.missing(uses.filter((_, at) => !blocked[at])))];
  }

  async #version(program: string, submitter?: NodeId): Promise<{ has: boolean; version: string | null }> {
    const has = await this.#has(program, submitter);
    return { has, version: has ? await this.#options.inventory.versionOf(program) : null };
  }
}
