/** Bindings for the Linux libc functions that Node does not expose. */
import { toFsPath } from './fs-path.ts';
import { bindWithKoffi, type Koffi, type NativeCall } from './koffi.ts';

const prototypes = {
  posix_spawn: 'void *pid, const char *path, void *actions, void *attributes, const char **argv, const char **env',
  posix_spawn_file_actions_init: 'void *actions',
  posix_spawn_file_actions_addchdir_np: 'void *actions, const char *path',
  posix_spawn_file_actions_addopen: 'void *actions, int fd, const char *path, int flags, int mode',
  posix_spawn_file_actions_adddup2: 'void *actions, int from, int to',
  posix_spawn_file_actions_destroy: 'void *actions',
  posix_spawnattr_init: 'void *attributes',
  posix_spawnattr_setflags: 'void *attributes, short flags',
  posix_spawnattr_setsigdefault: 'void *attributes, void *signals',
  posix_spawnattr_setsigmask: 'void *attributes, void *signals',
  sigfillset: 'void *signals',
  pipe2: 'void *ends, int flags',
  close: 'int fd',
  read: 'int fd, void *bytes, size_t count',
  inotify_init1: 'int flags',
  inotify_add_watch: 'int fd, void *path, uint32_t mask',
  inotify_rm_watch: 'int fd, int watch',
  fcntl: 'int fd, int command, long value',
  ioctl: 'int fd, unsigned long request, void *answer',
  waitpid: 'int pid, void *status, int options',
  prctl: 'int option, long a, long b, long c, long d',
  setpriority: 'int which, unsigned int who, int priority',
  llistxattr: 'void *path, void *names, size_t bytes',
  lgetxattr: 'void *path, void *name, void *value, size_t bytes',
  lsetxattr: 'void *path, void *name, void *value, size_t bytes, int flags',
  renameat2: 'int fromFolder, void *from, int toFolder, void *to, unsigned int flags',
} as const;

export type Libc = Readonly<Record<keyof typeof prototypes, NativeCall>>;

/** Constants from the glibc and musl headers, for the architectures that Skein supports. */
export const O_CLOEXEC = 0o2_000_000;
export const O_NONBLOCK = 0o4_000;
export const IN_CLOSE_NOWRITE = 0x10;
export const IN_OPEN = 0x20;
export const IN_MOVED_FROM = 0x40;
export const IN_MOVED_TO = 0x80;
export const IN_ALL_EVENTS = 0xf_ff;
export const IN_Q_OVERFLOW = 0x40_00;
export const IN_DONT_FOLLOW = 0x2_00_00_00;
export const IN_MASK_CREATE = 0x10_00_00_00;
export const IN_ONESHOT = 0x80_00_00_00;
export const F_RDLCK = 0;
export const F_SETSIG = 10;
export const F_SETLEASE = 1_024;
export const POSIX_SPAWN_SETSIGDEF = 0x04;
export const POSIX_SPAWN_SETSIGMASK = 0x08;
export const POSIX_SPAWN_SETSID = 0x80;
export const FIONREAD = 0x54_1b;
export const WNOHANG = 1;
export const WNOTHREAD = 0x20_00_00_00;
export const PR_SET_CHILD_SUBREAPER = 36;
export const PRIO_PGRP = 1;
export const AT_FDCWD = -100;
export const RENAME_NOREPLACE = 1;
export const RENAME_EXCHANGE = 2;
/** A buffer size larger than any libc structure used here. */
export const structureBytes = 1_024;

/** Returns null on other platforms, or if the optional koffi package is not installed. */
export function loadLibc(): Libc | null {
  if (process.platform !== 'linux') return null;
  return bindWithKoffi((koffi) => {
    const library = koffi.load(null);
    const calls = Object.entries(prototypes).map(([name, values]) => [name, bind(library, name, values)]);
    return Object.fromEntries(calls) as Libc;
  });
}

function bind(library: ReturnType<Koffi['load']>, name: string, values: string): unknown {
  try {
    return library.func(`int ${name}(${values})`);
  } catch (error) {
    // musl has had it only since 1.2.6. Its callers cope with a failure, since not every file system supports it either.
    if (name === 'renameat2') return () => -1;
    throw error;
  }
}

let shared: Libc | null | undefined;

/** `loadLibc`, once for each thread. */
export function sharedLibc(): Libc | null {
  if (shared === undefined) shared = loadLibc();
  return shared;
}

export const toCPath = (path: string): Buffer => Buffer.concat([Buffer.from(toFsPath(path)), Buffer.of(0)]);
