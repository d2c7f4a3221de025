/** The system calls of the view server that Node does not expose. The layouts are those of 64-bit Linux. */
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { bindWithKoffi, type Koffi } from '../../../os/koffi.ts';
import { AT_FDCWD, O_CLOEXEC, O_NONBLOCK, toCPath } from '../../../os/libc.ts';
import { splitTime } from './replies.ts';

const MS_NOSUID = 2;
const MS_NODEV = 4;
const MS_NOATIME = 1_024;
const MNT_DETACH = 2;
const UMOUNT_NOFOLLOW = 8;
const AF_UNIX = 1;
const SOCK_STREAM = 1;
const SCM_RIGHTS = 1;
const MSG_DONTWAIT = 0x40;
const MSG_CMSG_CLOEXEC = 0x40_00_00_00;
const F_SETFL = 4;
const AT_SYMLINK_NOFOLLOW = 0x1_00;

export type SystemCalls = ReturnType<typeof bindCalls>;

/** Null if koffi is not installed. */
export const loadSystemCalls = (): SystemCalls | null => bindWithKoffi(bindCalls);

/** Each call throws an error with a `code`, as those of `node:fs` do. */
function bindCalls(koffi: Koffi) {
  const libc = koffi.load(null);
  const mount = libc.func('int mount(const char *, void *, const char *, unsigned long, const char *)');
  const umount2 = libc.func('int umount2(void *, int)');
  const socketpair = libc.func('int socketpair(int, int, int, void *)');
  const recvmsg = libc.func('long recvmsg(int, void *, int)');
  const fcntl = libc.func('int fcntl(int, int, long)');
  const read = libc.func('long read(int, void *, size_t)');
  const utimensat = libc.func('int utimensat(int, void *, void *, int)');

  function check(name: string, result: number): number {
    if (result >= 0) return result;
    const code = getSystemErrorName(-koffi.errno());
    throw Object.assign(new Error(`${code}: ${name}`), { code });
  }

  return {
    mount(source: string, path: string, type: string, options: string): void {
      check('mount', mount(source, toCPath(path), type, MS_NOSUID | MS_NODEV | MS_NOATIME, options));
    },

    detachMount(path: string): void {
      check('umount2', umount2(toCPath(path), MNT_DETACH | UMOUNT_NOFOLLOW));
    },

    socketPair(): readonly [number, number] {
      const ends = Buffer.alloc(8);
      check('socketpair', socketpair(AF_UNIX, SOCK_STREAM | O_CLOEXEC, 0, ends));
      return [ends.readInt32LE(0), ends.readInt32LE(4)];
    },

    /** Takes a descriptor that has been sent over the socket; see unix(7). A child that inherited it would keep a dead mount hanging. */
    receiveDescriptor(socket: number): number {
      // A `struct msghdr`, followed by what it points to: an `iovec`, a `cmsghdr` with the descriptor, and one byte of data.
      const at = { vector: 56, control: 72, data: 96 };
      const message = Buffer.alloc(at.data + 1);
      const base = koffi.address(message);
      message.writeBigUInt64LE(base + BigInt(at.vector), 16);
      message.writeUInt32LE(1, 24);
      message.writeBigUInt64LE(base + BigInt(at.control), 32);
      message.writeUInt32LE(at.data - at.control, 40);
      message.writeBigUInt64LE(base + BigInt(at.data), at.vector);
      message.writeUInt32LE(1, at.vector + 8);
      check('recvmsg', recvmsg(socket, message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC));
      if (message.readInt32LE(at.control + 12) !== SCM_RIGHTS) throw new Error('recvmsg: no descriptor');
      return message.readInt32LE(at.control + 16);
    },

    /** Makes the descriptor non-blocking, and calls `onReadable` whenever it has data or an error. Returns a function that stops this. */
    watch(descriptor: number, onReadable: () => void): () => void {
      check('fcntl', fcntl(descriptor, F_SETFL, O_NONBLOCK));
      // koffi calls back outside Node's callback scope, where promises would make no progress.
      const poll = koffi.node.poll(descriptor, { readable: true }, () => void setImmediate(onReadable));
      return () => poll.close();
    },

    /** Returns 0 if there is nothing to read. `readSync` would build an exception each time. */
    readAvailable(descriptor: number, into: Buffer): number {
      const length = read(descriptor, into, into.length);
      return length < 0 && koffi.errno() === constants.errno.EAGAIN ? 0 : check('read', length);
    },

    /** Unlike `lutimesSync`, it keeps nanoseconds and times before 1970. */
    setTimes(path: string, accessedNs: bigint, modifiedNs: bigint): void {
      const times = BigInt64Array.of(...splitTime(accessedNs), ...splitTime(modifiedNs));
      check('utimensat', utimensat(AT_FDCWD, toCPath(path), times, AT_SYMLINK_NOFOLLOW));
    },
  };
}
