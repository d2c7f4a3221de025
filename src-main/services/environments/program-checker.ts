import type { NodeId } from '../../../shared/domain/ids.ts';
import { formatProgramUse, type ProgramUse } from '../../../shared/domain/program-use.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ExecutableResolver } from '../../ports/executable-lookup.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { ProgramRegistry, RunCheck } from '../programs/program-registry.ts';

/** Forms ask again with every change. */
const cacheMs = 20_000;
const checkTimeoutMs = 8_000;

export interface ProgramCheckerOptions {
  readonly programs: ProgramRegistry;
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly programPath: ExecutableResolver;
  readonly runTool: RunTool;
  /** Whether this machine accepts the submitter's tasks. Other machines are not told what is installed. */
  readonly accepts: (submitter: NodeId) => boolean;
  readonly clock: Clock;
}

/** Finds out whether the programs that machines have installed are suitable for a job. */
export class ProgramChecker {
  readonly #options: ProgramCheckerOptions;
  /** By command. There are only a few. */
  readonly #outputs = new Map<string, { readonly at: number; readonly output: Promise<string | null> }>();

  constructor(options: ProgramCheckerOptions) {
    this.#options = options;
    options.rpc.serve(requests.checkPrograms, async ({ uses }, { peer }) =>
      options.accepts(peer) ? { missing: await this.missingHere(uses.map(options.programs.parseUse)) } : null,
    );
  }

  /** What each machine lacks, as `ffmpeg` or `ffmpeg[libx264]`. Machines that do not answer are left out. */
  async missingOn(nodes: readonly NodeId[], uses: readonly ProgramUse[]): Promise<ReadonlyMap<NodeId, string[]>> {
    const { self, rpc } = this.#options;
    const others = nodes.filter((node) => node !== self);
    const [answers, own] = await Promise.all([
      rpc.askAll(requests.checkPrograms, others, { uses: uses.map(formatProgramUse) }),
      nodes.includes(self) ? this.missingHere(uses) : null,
    ]);
    const missing = new Map([...answers].map(([node, answer]) => [node, answer.missing]));
    return own === null ? missing : missing.set(self, own);
  }

  async missingHere(uses: readonly ProgramUse[]): Promise<string[]> {
    const missing: string[] = [];
    for (const use of uses) {
      const isInstalled = (await this.#pathOf(use.program)) !== null;
      const features = isInstalled ? await this.#options.programs.missingFeatures(use, this.#run) : [];
      if (!isInstalled || features.length > 0) missing.push(formatProgramUse({ ...use, features }));
    }
    return missing;
  }

  async #pathOf(program: string): Promise<string | null> {
    const name =
      (process.platform === 'win32' && this.#options.programs.installationOf(program)?.nameOnWindows) || program;
    return (await this.#options.programPath(name, process.env['PATH'] ?? '')).file;
  }

  readonly #run: RunCheck = ([program = '', ...args]) => {
    const [key, at] = [[program, ...args].join(' '), this.#options.clock.now()];
    const known = this.#outputs.get(key);
    if (known !== undefined && at - known.at < cacheMs) return known.output;
    const output = this.#pathOf(program).then(async (path) => {
      const signal = AbortSignal.timeout(checkTimeoutMs);
      const result = await this.#options.runTool([path ?? program, ...args], { signal });
      // A busy machine is not an unsuitable one, so it gives no answer.
      signal.throwIfAborted();
      return result.ok ? result.value : null;
    });
    this.#outputs.set(key, { at, output });
    return output;
  };
}
