import { accessSync, closeSync, constants, existsSync, mkdirSync, openSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { installRemedy, mountRemedy } from '../../../os/linux-remedies.ts';
import { listMounts } from '../../../os/mount-points.ts';
import type { ViewFlaw } from '../../../ports/file-view.ts';
import type { RunTool } from '../../../ports/helper-process.ts';
import { transferBytesMax } from './requests.ts';
import type { SystemCalls } from './system-calls.ts';

const devicePath = '/dev/fuse';
const name = 'skein';
/** The kernel checks modes by itself. Without `allow_other`, it also keeps other users out. */
const options = `default_permissions,max_read=${transferBytesMax}`;

const absent = (reason: Text, remedy: Text): ViewFlaw => ({ reason, remedy, isAbsent: true });

const containerOptions = ['--device=/dev/fuse', '--cap-add=SYS_ADMIN', '--security-opt=apparmor=unconfined'];
const containerRemedy = (): Text => msg('fuse.containerRemedy', { options: containerOptions.join(' ') });

/**
 * Mounts and unmounts: root with mount(2), and other users through the set-uid program fusermount3. What is mounted is read from the
 * kernel's table, since a `stat` of the mount would wait for this very process.
 */
export class MountPoint {
  readonly path: string;
  readonly #calls: SystemCalls;
  readonly #runTool: RunTool;
  readonly #isRoot = process.geteuid?.() === 0;
  /** The device number of this process's mount. */
  #own: string | undefined;

  constructor(path: string, calls: SystemCalls, runTool: RunTool) {
    this.path = join(realpathSync.native(dirname(path)), basename(path));
    this.#calls = calls;
    this.#runTool = runTool;
  }

  get isMounted(): boolean {
    return this.#own !== undefined && this.#mounted().at(-1) === this.#own;
  }

  /** Replaces what a killed server has left. Returns the descriptor of the connection. */
  async mount(): Promise<number | ViewFlaw> {
    for (let stale = this.#mounted().length; stale > 0; stale--) await this.#detach();
    if (!existsSync(devicePath)) return absent(msg('fuse.noDevice'), containerRemedy());
    try {
      accessSync(devicePath, constants.R_OK | constants.W_OK);
    } catch {
      return absent(msg('fuse.deviceForbidden'), msg('fuse.allowDevice'));
    }
    mkdirSync(this.path, { recursive: true, mode: 0o700 });
    const mounted = this.#isRoot ? this.#mountDirectly() : await this.#mountThroughTool();
    if (typeof mounted === 'number') this.#own = this.#mounted().at(-1);
    return mounted;
  }

  /** Leaves the mount of a newer server alone. */
  async unmount(): Promise<void> {
    if (this.isMounted) await this.#detach();
  }

  #mounted(): string[] {
    const mounts = listMounts() ?? [];
    return mounts.filter(({ path, type }) => path === this.path && type === `fuse.${name}`).map(({ device }) => device);
  }

  async #detach(): Promise<void> {
    if (this.#isRoot) this.#calls.detachMount(this.path);
    else await this.#runTool(['fusermount3', '-u', '-z', '--', this.path], {});
  }

  #mountDirectly(): number | ViewFlaw {
    let descriptor: number | undefined;
    try {
      descriptor = openSync(devicePath, 'r+');
      const connection = `fd=${descriptor},rootmode=40000,user_id=0,group_id=${process.getegid?.() ?? 0}`;
      this.#calls.mount(name, this.path, `fuse.${name}`, `${connection},${options}`);
      return descriptor;
    } catch (error) {
      if (descriptor !== undefined) closeSync(descriptor);
      return absent(msg('fuse.mountRefused', { detail: (error as Error).message }), containerRemedy());
    }
  }

  /** fusermount3 opens the device, mounts it, and sends the descriptor back over a socket. */
  async #mountThroughTool(): Promise<number | ViewFlaw> {
    const [ours, theirs] = this.#calls.socketPair();
    try {
      const argv = ['fusermount3', '-o', `${options},noatime,fsname=${name},subtype=${name}`, '--', this.path];
      const outcome = await this.#runTool(argv, { env: { _FUSE_COMMFD: '3' }, descriptor: theirs });
      switch (outcome.type) {
        case 'succeeded':
          return this.#calls.receiveDescriptor(ours);
        case 'missing':
          return absent(msg('fuse.noFusermount'), installRemedy('fuse3'));
        case 'failed':
          return absent(
            msg('fuse.mountRefused', { detail: outcome.detail }),
            mountRemedy(dirname(this.path)) ?? containerRemedy(),
          );
        case 'timed-out':
          return { reason: msg('fuse.testUnfinished'), isAbsent: false };
      }
    } finally {
      closeSync(ours);
      closeSync(theirs);
    }
  }
}
