import { appendFile, mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { SandboxChoice, SandboxState } from '../../../../shared/contract/sandbox.ts';
import { fail, FailureError, ok } from '../../../../shared/domain/failure.ts';
import type { SkeinServices } from '../../../api/services.ts';
import type { ProcessExit, ProcessRunner } from '../../../ports/process-runner.ts';
import type { ProgramVersion } from '../../../ports/program-version.ts';
import type { Sandbox } from '../../../ports/sandbox.ts';
import { readSmallFile, writeFileAtomically } from '../../../swarm/atomic-file.ts';
import { parseJson } from '../../common/node-record.ts';
import { removeTree } from '../../common/remove-folder.ts';
import { succeeds } from '../../common/succeeds.ts';
import { isRecord } from '../../common/stream-messages.ts';
import type { AttemptFolder } from '../../files/attempt-folder.ts';

const fileBytesMax = 1_024;
/** Longer error output may be split into several files, of which the first must not grow. */
const annotatedBytesMax = 1_024 * 1_024;

/** What is not said stays. */
type SandboxWish = { readonly [Name in keyof SandboxChoice]?: boolean | undefined };

/** The owner's word on whether the work of others runs in a sandbox, kept in `sandbox.json`. */
export class Confinement {
  readonly #path: string;
  readonly #sandbox: Sandbox;
  #choice: SandboxChoice;
  /** As the last trial found it; without a sandbox nobody has asked. */
  #flaw: string | null = null;

  private constructor(path: string, sandbox: Sandbox, choice: SandboxChoice) {
    this.#path = path;
    this.#sandbox = sandbox;
    this.#choice = choice;
  }

  /** Throws a FailureError of the disk. */
  static async open(home: string, sandbox: Sandbox): Promise<Confinement> {
    const path = join(home, 'sandbox.json');
    const found = await readSmallFile(path, fileBytesMax);
    if (!found.ok) throw new FailureError(found.failure);
    const confinement = new Confinement(path, sandbox, choiceIn(found.value));
    if (confinement.isOn) await confinement.state();
    return confinement;
  }

  get isOn(): boolean {
    return this.#choice.on;
  }

  /** Why the work of others does not run here now; null when it may. */
  refusal(): string | null {
    return this.#choice.on && this.#flaw !== null
      ? `the sandbox that its owner wants does not work: ${this.#flaw}`
      : null;
  }

  async state(): Promise<SandboxState> {
    this.#flaw = await this.#sandbox.flaw();
    return { ...this.#choice, flaw: this.#flaw };
  }

  /** In force for what begins from now on, and on disk when it resolves. Throws a FailureError. */
  async set({ on, network }: SandboxWish): Promise<SandboxState> {
    const next = { on: on ?? this.#choice.on, network: network ?? this.#choice.network };
    const { flaw } = await this.state();
    if (next.on && flaw !== null) throw new FailureError(fail('precondition-failed', flaw).failure);
    const written = await writeFileAtomically(this.#path, `${JSON.stringify(next)}\n`);
    if (!written.ok) throw new FailureError(written.failure);
    this.#choice = next;
    return { ...next, flaw };
  }

  /** A program that is asked for its version runs outside: only one of the machine's own may, not a file that a job has written. */
  versions(versionOf: ProgramVersion): ProgramVersion {
    return (program) => (this.isOn && /[\\/]/.test(program) ? Promise.resolve(null) : versionOf(program));
  }

  /** Starts programs inside, with `folder` as all that they may write to. */
  within(runner: ProcessRunner, folder: AttemptFolder): Pick<ProcessRunner, 'start'> {
    return {
      start: async (request) => {
        const temporary = join(folder.root, 'tmp');
        await mkdir(temporary, { recursive: true, mode: 0o700 });
        await writeFile(folder.progress, '', { flag: 'a' });
        const place = { temporary, files: [folder.progress], hidden: dirname(this.#path) };
        const started = await runner.start(await this.#sandbox.confine(request, place, this.#choice.network));
        // What cannot be removed now goes with the folder of the task, and is no reason to lose its result.
        const tidied = (): Promise<boolean> => succeeds(removeTree(temporary));
        if (!started.ok) {
          await tidied();
          return started;
        }
        const exit = started.value.exit.then(async (how) => {
          await Promise.all([tidied(), succeeds(mentionSandbox(how, request.stderrPath))]);
          return how;
        });
        return ok({ ...started.value, exit });
      },
    };
  }
}

/** A program that misses an interpreter, a library or a file cannot know that the sandbox hides it, so its error output says so. */
async function mentionSandbox(exit: ProcessExit, stderrPath: string): Promise<void> {
  if (exit.type !== 'exited' || exit.exitCode === 0) return;
  const { size } = await stat(stderrPath);
  if (size === 0 || size > annotatedBytesMax) return;
  // Summaries of a job quote the last line that is not indented: after other failures that stays the program's own.
  const note =
    exit.exitCode === 126 || exit.exitCode === 127
      ? 'skein: a program could not be found or started in the sandbox of this machine, which hides most files of its owner'
      : '  skein: this task ran in the sandbox of this machine, which hides most files of its owner';
  await appendFile(stderrPath, `${note}\n`);
}

export const createSandboxService = (confinement: Confinement): SkeinServices['sandbox'] => ({
  get: () => confinement.state(),
  set: (wish) => confinement.set(wish),
});

/** A damaged file means the most careful choice. */
function choiceIn(bytes: Uint8Array | null): SandboxChoice {
  if (bytes === null) return { on: false, network: false };
  const value = parseJson(Buffer.from(bytes).toString('utf8'));
  const isNo = isRecord(value) && value['on'] === false;
  return { on: !isNo, network: isRecord(value) && value['network'] === true };
}
