/** Bindings for the functions of macOS's C library, libSystem, that Node does not expose. */
import { getSystemErrorMessage, getSystemErrorName } from 'node:util';
import { bindWithKoffi, type Koffi } from './koffi.ts';

/** From `copyfile.h`. */
export const COPYFILE_ACL = 1;
export const COPYFILE_XATTR = 4;
/** `_DELETE_OK` in `sys/unistd.h`. */
export const DELETE_OK = 1 << 12;

/** The functions that return nothing throw a system error, as those of `node:fs` do. */
export interface LibSystem {
  access(path: Buffer, mode: number): void;
  acl_copy_ext(into: Buffer, list: number, bytes: number): void;
  acl_free(list: number): void;
  /** The address of the file's access list; 0 if it has none. */
  acl_get_file(path: Buffer, type: number): number;
  fcopyfile(from: number, to: number, state: null, flags: number): void;
  /** Unlike Node's `fsync`, this does not flush the drive's cache. */
  fsync(file: number): void;
  /** The length of the attribute's value; -1 if the file has none. */
  getxattr(path: Buffer, name: string, value: null, bytes: number, position: number, options: number): number;
}

let loaded: LibSystem | null | undefined;

/** Null on other systems, and where koffi cannot be loaded. */
export function libSystem(): LibSystem | null {
  if (loaded === undefined) loaded = process.platform === 'darwin' ? bindWithKoffi(bindAll) : null;
  return loaded;
}

function bindAll(koffi: Koffi): LibSystem {
  const library = koffi.load('/usr/lib/libSystem.B.dylib');
  const bind = (name: string, parameters: string) => {
    const call = library.func(`int ${name}(${parameters})`);
    return (...values: readonly unknown[]): void => {
      if (call(...values) < 0) throw systemError(name, koffi.errno());
    };
  };
  return {
    access: bind('access', 'void *path, int mode'),
    acl_copy_ext: bind('acl_copy_ext', 'void *into, uintptr_t list, intptr_t bytes'),
    acl_free: bind('acl_free', 'uintptr_t list'),
    acl_get_file: library.func('uintptr_t acl_get_file(void *path, int type)'),
    fcopyfile: bind('fcopyfile', 'int from, int to, void *state, uint32_t flags'),
    fsync: bind('fsync', 'int fd'),
    getxattr: library.func(
      'intptr_t getxattr(void *path, const char *name, void *value, size_t bytes, uint32_t position, int options)',
    ),
  };
}

function systemError(syscall: string, errno: number): Error {
  const code = getSystemErrorName(-errno);
  return Object.assign(new Error(`${code}: ${getSystemErrorMessage(-errno)}, ${syscall}`), { code, syscall });
}
