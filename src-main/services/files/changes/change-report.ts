import type { LeftReason } from '../../../formats/change-log.ts';
import type { Step } from '../writer/steps.ts';

export interface DoneChange {
  readonly name: string;
  readonly action: 'create' | 'replace' | 'delete' | 'rename';
  readonly isFolder: boolean;
  readonly newName?: string;
}

export interface LeftPath {
  readonly name: string;
  readonly reason: LeftReason;
  /** Other paths that explain the reason, such as the results that are missing. */
  readonly causes?: readonly string[];
}

const causesMax = 5;

/** The changes that a run of `apply` or `undo` has made, and the paths that it has left unchanged, each with the reason. */
export class ChangeReport {
  done: DoneChange[] = [];
  readonly left: LeftPath[] = [];

  addDone(step: Step): void {
    const { name } = step;
    switch (step.type) {
      case 'rename':
      case 'respell':
        this.done.push({ name, action: 'rename', isFolder: false, newName: step.newName });
        return;
      case 'delete':
        this.done.push({ name, action: 'delete', isFolder: step.expected.version?.type === 'folder' });
        return;
      case 'append':
        this.done.push({ name, action: 'replace', isFolder: false });
        return;
      default:
        this.done.push({ name, action: step.type, isFolder: step.to.type === 'folder' });
    }
  }

  /** Records that a path is left unchanged. */
  leave(name: string, reason: LeftReason, causes?: readonly string[]): void {
    this.left.push({ name, reason, ...(causes && { causes: causes.slice(0, causesMax) }) });
  }

  /** Lists each change under the name that `nameFor` returns, or drops it if that is null. */
  rename(nameFor: (name: string) => string | null): void {
    this.done = this.done.flatMap((change) => {
      const name = nameFor(change.name);
      if (name === change.name) return change;
      return name === null ? [] : { ...change, name };
    });
  }

  /** Removes these paths from `left`. */
  forget(names: ReadonlySet<string>): void {
    const others = this.left.filter(({ name }) => !names.has(name));
    this.left.length = 0;
    for (const path of others) this.left.push(path);
  }
}
