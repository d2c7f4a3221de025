import { constants, statfsSync } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import { attrOut, entryOut, fileTypes, noBody, openOut, statfsOut, writeOut } from '../kernel/replies.ts';
import type { FileOperation, KernelRequest, NodeId } from '../kernel/requests.ts';
import type { Access } from './access.ts';
import type { ContentOperations } from './content-operations.ts';
import type { FolderHandles } from './folder-handles.ts';
import type { NameOperations, Place } from './name-operations.ts';
import type { NameResolver } from './name-resolver.ts';
import type { FileNode, FolderNode, ViewNode } from './nodes.ts';
import { Refusal } from './outcomes.ts';
import { programName } from './processes.ts';
import type { ReadLog } from './read-log.ts';
import type { Tree } from './tree.ts';

export interface FileSystemParts {
  readonly view: number;
  readonly scratch: string;
  readonly tree: Tree;
  readonly resolver: NameResolver;
  readonly names: NameOperations;
  readonly contents: ContentOperations;
  readonly handles: FolderHandles;
  readonly access: Access;
  readonly log: ReadLog;
}

/** These use a descriptor whose opening was checked, or show no more than the kernel's cache, which every process shares. */
const uncheckedOperations = new Set<FileOperation['type']>(['getattr', 'statfs', 'read', 'write', 'releasedir']);

/** Answers the kernel's requests about one view. */
export class FileSystem {
  readonly #parts: FileSystemParts;

  constructor(parts: FileSystemParts) {
    this.#parts = parts;
  }

  /** Returns the body of the reply, or throws as `outcomes.ts` describes. */
  perform(request: KernelRequest<FileOperation>): Buffer {
    const { operation, pid } = request;
    const node = this.#node(request);
    if (uncheckedOperations.has(operation.type) || this.#parts.access.admits(pid))
      return this.#perform(node, operation, () => programName(pid));
    // After a refused lookup the kernel would drop the cached name, and with it the task's working folder.
    const known = operation.type === 'lookup' ? asFolder(node).entries.get(operation.name) : undefined;
    if (known === undefined) throw new Refusal('EACCES');
    return this.#entry(known.node);
  }

  #perform(node: ViewNode, operation: FileOperation, program: () => string): Buffer {
    const { tree, resolver, names, contents, handles, log } = this.#parts;
    switch (operation.type) {
      case 'lookup':
        return this.#entry(names.lookUp(placeIn(node, operation.name)));
      case 'getattr':
        return attrOut(node);
      case 'setattr':
        contents.setAttributes(node, operation.change, program);
        return attrOut(node);
      case 'readlink':
        if (node.type !== 'link') throw new Refusal('EINVAL');
        resolver.confirm(node);
        log.read(node);
        return Buffer.from(toFsPath(node.target));
      case 'symlink':
        return this.#entry(
          names.create(placeIn(node, operation.name), { type: 'link', target: operation.target }, 0o777),
        );
      case 'mknod':
        return this.#entry(
          names.create(placeIn(node, operation.name), { type: typeOf(operation.mode) }, operation.mode),
        );
      case 'mkdir':
        return this.#entry(names.create(placeIn(node, operation.name), { type: 'folder' }, operation.mode));
      case 'create': {
        const file = names.create(placeIn(node, operation.name), { type: 'file' }, operation.mode);
        contents.created(asFile(file), operation.flags);
        return this.#opened(file);
      }
      case 'tmpfile':
        return this.#opened(tree.create({ type: 'file' }, operation.mode & 0o7777));
      case 'link': {
        const existing = this.#node(operation.existing);
        names.link(placeIn(node, operation.name), existing);
        return this.#entry(existing);
      }
      case 'unlink':
      case 'rmdir':
        names.remove(placeIn(node, operation.name), program);
        return noBody;
      case 'rename': {
        const to = placeIn(this.#node(operation.toFolder), operation.toName);
        names.rename(placeIn(node, operation.name), to, operation.flags, program);
        return noBody;
      }
      case 'open':
        contents.open(asFile(node), operation.flags, program);
        return openOut();
      case 'read':
        return contents.read(asFile(node), operation.start, operation.length);
      case 'write':
        contents.write(asFile(node), operation.start, operation.data, operation.flags);
        return writeOut(operation.data.length);
      case 'fallocate':
        if (operation.flags !== 0) throw new Refusal('EOPNOTSUPP');
        if (operation.end > node.stat.bytes) contents.resize(asFile(node), operation.end);
        return noBody;
      case 'opendir':
        // Programs also open a folder only to change into it or to sync it, so it is not listed yet.
        return openOut(handles.open());
      case 'readdirplus':
        resolver.list(asFolder(node), program);
        if (node.given !== null) log.add('listed', node.given.origins[0].path);
        return handles.read(operation.handle, asFolder(node), operation.position, operation.length);
      case 'releasedir':
        handles.release(operation.handle);
        return noBody;
      case 'statfs':
        return statfsOut(statfsSync(this.#parts.scratch));
    }
  }

  #node({ view, node: id }: NodeId): ViewNode {
    if (view !== this.#parts.view) throw new Refusal('EXDEV');
    const node = this.#parts.tree.node(id);
    if (node === undefined) throw new Refusal('ESTALE');
    return node;
  }

  #entry(node: ViewNode | null): Buffer {
    if (node !== null) node.lookups++;
    return entryOut(this.#parts.view, node);
  }

  #opened(node: ViewNode): Buffer {
    return Buffer.concat([this.#entry(node), openOut()]);
  }
}

function asFolder(node: ViewNode): FolderNode {
  if (node.type !== 'folder') throw new Refusal('ENOTDIR');
  return node;
}

function asFile(node: ViewNode): FileNode {
  if (node.type !== 'file') throw new Refusal('EINVAL');
  return node;
}

const placeIn = (node: ViewNode, name: string): Place => ({ folder: asFolder(node), name });

function typeOf(mode: number): 'file' | 'pipe' | 'socket' {
  const type = (['file', 'pipe', 'socket'] as const).find((each) => fileTypes[each] === (mode & constants.S_IFMT));
  if (type === undefined) throw new Refusal('EPERM');
  return type;
}
