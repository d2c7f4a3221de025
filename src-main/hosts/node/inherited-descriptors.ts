/**
 * Keeps the open files and sockets of whatever started Skein away from the node and its tasks. Node does this only in
 * part (`uv_disable_stdio_inheritance`): on Linux it stops at the first unused descriptor above 15, and on Windows it
 * knows only the C runtime's handles. On macOS it spawns with `POSIX_SPAWN_CLOEXEC_DEFAULT`, which passes on nothing.
 */
import { closeSync, readdirSync, readFileSync } from 'node:fs';
import { O_CLOEXEC } from '../../os/libc.ts';
import { stopHandleInheritance } from '../../windows/handle-inheritance.ts';

/**
 * For the start of the node process. The standard streams stay open, and so do the low descriptors that Node has
 * marked. No task gets those, and a node that the command line has started has none.
 */
export function dropInheritedDescriptors(): void {
  stopHandleInheritance();
  if (process.platform !== 'linux') return;
  for (const fd of readdirSync('/proc/self/fdinfo').map(Number)) if (fd > 2 && isInherited(fd)) closeSync(fd);
}

/** Node opens all its own descriptors with close-on-exec. */
function isInherited(fd: number): boolean {
  try {
    const flags = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))?.[1];
    return flags !== undefined && (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
  } catch (error) {
    // The listing includes the descriptor that it was read through.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
