/** Remembers which of the installed programs that other members ask for can start in the sandbox. */
import { basename, delimiter, isAbsolute } from 'node:path';
import type { UnusableProgram } from '../../ports/sandbox.ts';
import { programPath } from './executable-search.ts';
import { programObstacle } from './sandbox-programs.ts';

/** An obstacle is looked at again sooner, since the owner may be removing it. */
const reuseMs = { usable: 60_000, unusable: 5_000 };
const programsMax = 256;

interface Look {
  readonly obstacle: ReturnType<typeof programObstacle>;
  expiresAt: number;
}

export class UsablePrograms {
  readonly #looks = new Map<string, Look>();
  readonly #unusable = new Map<string, UnusableProgram>();

  get unusable(): readonly UnusableProgram[] {
    return [...this.#unusable.values()];
  }

  async isBlocked(program: string, path: string): Promise<boolean> {
    const name = basename(program);
    // A relative folder may lead to the job's own files.
    if (!isAbsolute(program) && (name !== program || !path.split(delimiter).every(isAbsolute))) return false;
    const { file } = await programPath(name, process.env['PATH'] ?? '');
    const ofTask = isAbsolute(program) ? program : (await programPath(name, path)).file;
    return file !== null && file === ofTask && (await this.#lookAt(name).obstacle) !== null;
  }

  #lookAt(program: string): Look {
    const last = this.#looks.get(program);
    if (last !== undefined && performance.now() < last.expiresAt) return last;
    const look = { obstacle: programObstacle(program), expiresAt: Infinity };
    this.#looks.set(program, look);
    const [oldest = program] = this.#looks.keys();
    if (this.#looks.size > programsMax) {
      this.#looks.delete(oldest);
      this.#unusable.delete(oldest);
    }
    void look.obstacle.then(
      (obstacle) => {
        look.expiresAt = performance.now() + (obstacle === null ? reuseMs.usable : reuseMs.unusable);
        if (obstacle === null) this.#unusable.delete(program);
        else this.#unusable.set(program, { program, ...obstacle });
      },
      () => this.#looks.delete(program),
    );
    return look;
  }
}
