import { constants } from 'node:fs';
import { transferBytesMax, type AttributeChange } from '../kernel/requests.ts';
import { isRemote, type ContentLoader } from './content-loader.ts';
import { costs, type MemoryBudget } from './memory-budget.ts';
import { nowNs, type FileNode, type ViewNode } from './nodes.ts';
import { Refusal } from './outcomes.ts';
import type { ReadLog } from './read-log.ts';
import type { Tree } from './tree.ts';

const { O_APPEND, O_EXCL, O_TRUNC, O_WRONLY } = constants;
const O_ACCMODE = 3;

/** Beyond this many gaps in a file, a write first fetches its surroundings, so that it makes no further gap. */
const gapsMax = 4_096;

/** A reply is written before the next request is handled. */
const output = Buffer.alloc(transferBytesMax);

/** Opening, reading and writing files, and changing attributes. */
export class ContentOperations {
  readonly #tree: Tree;
  readonly #loader: ContentLoader;
  readonly #log: ReadLog;
  readonly #budget: MemoryBudget;

  constructor(tree: Tree, loader: ContentLoader, log: ReadLog, budget: MemoryBudget) {
    this.#tree = tree;
    this.#loader = loader;
    this.#log = log;
    this.#budget = budget;
  }

  created(file: FileNode, flags: number): void {
    file.mayContinue = (flags & (O_TRUNC | O_EXCL)) === 0;
  }

  open(file: FileNode, flags: number, program: () => string): void {
    const isReading = (flags & O_ACCMODE) !== O_WRONLY && (flags & O_TRUNC) === 0 && file.change !== 'replaced';
    if (file.remote?.consent === 'unknown') file.remote.program = program();
    if (isReading && isRemote(file) && !this.#loader.open(file)) throw this.#deny(file);
    if (isReading) this.#log.read(file);
    if (flags & O_TRUNC) this.resize(file, 0);
  }

  read(file: FileNode, start: number, length: number): Buffer {
    const bytes = output.subarray(0, Math.max(0, Math.min(length, file.stat.bytes - start)));
    if (bytes.length === 0) return bytes;
    if (isRemote(file)) this.#loader.load(file, start, start + bytes.length);
    file.local.read(bytes, start);
    return bytes;
  }

  write(file: FileNode, start: number, data: Buffer, flags: number): void {
    const end = start + data.length;
    if (isRemote(file) && file.remote.missing.ranges.length > gapsMax) this.#loader.load(file, start, end);
    withinSizeLimit(end, () => file.local.write(data, start));
    this.#overwritten(file, start, end);
    file.stat.bytes = Math.max(file.stat.bytes, end);
    this.#changed(file, flags & O_APPEND && start >= (file.given?.bytes ?? 0) ? 'appended' : 'edited');
  }

  resize(file: FileNode, bytes: number): void {
    if (bytes > 0 && bytes === file.stat.bytes) return this.#changed(file, file.change);
    withinSizeLimit(bytes, () => file.local.resize(bytes));
    this.#overwritten(file, bytes, Infinity);
    file.stat.bytes = bytes;
    this.#changed(file, bytes === 0 ? 'replaced' : 'edited');
  }

  setAttributes(node: ViewNode, { mode, bytes, accessedNs, modifiedNs }: AttributeChange, program: () => string): void {
    if (bytes !== null && node.type === 'file') {
      if (node.remote?.consent === 'unknown') node.remote.program = program();
      this.resize(node, bytes);
    }
    const { stat } = node;
    if (mode !== null) stat.mode = mode & 0o7777;
    if (accessedNs !== null) stat.accessedNs = accessedNs === 'now' ? nowNs() : accessedNs;
    if (modifiedNs !== null) stat.modifiedNs = modifiedNs === 'now' ? nowNs() : modifiedNs;
    if (modifiedNs !== null && node.type === 'folder') node.isRedated = true;
    this.#tree.touch(node);
  }

  /**
   * After ESTALE the kernel looks the path up again, and so learns that the file does not exist. A file that the task has already
   * changed cannot vanish, since the change would be lost.
   */
  #deny(file: FileNode): Refusal {
    if (this.#tree.touched.has(file)) return new Refusal('EACCES');
    this.#tree.hide(file);
    return new Refusal('ESTALE');
  }

  #overwritten({ remote }: FileNode, start: number, end: number): void {
    if (remote === null) return;
    const gaps = remote.missing.ranges.length;
    remote.missing.remove(start, end);
    if (remote.missing.ranges.length > gaps) this.#budget.take(costs.range);
  }

  #changed(file: FileNode, change: FileNode['change']): void {
    if (changeOrder.indexOf(change) > changeOrder.indexOf(file.change)) file.change = change;
    this.#tree.touch(file);
    file.stat.modifiedNs = file.stat.changedNs;
  }
}

/** A file's change is the last of these that has happened to it. */
const changeOrder: readonly FileNode['change'][] = ['none', 'appended', 'edited', 'replaced'];

/** A file that is too large is the task's own fault, unlike a full disk. */
function withinSizeLimit(bytes: number, change: () => void): void {
  if (bytes > Number.MAX_SAFE_INTEGER) throw new Refusal('EFBIG');
  try {
    change();
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'EFBIG' ? new Refusal('EFBIG') : error;
  }
}
