/** What a user of this Linux system must do to get what the sandbox and the views need. */
import { existsSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { quoteShellArgument } from '../../shared/domain/shell-quote.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import { readKernelFile } from './kernel-files.ts';

/** Each has the same name in all of the distributions below. */
type SystemPackage = 'bubblewrap' | 'fuse3' | 'passt';

/** By the `ID` of a distribution, which its derivatives list in `ID_LIKE`. See os-release(5). */
const installCommands = new Map([
  ['debian', 'apt install'],
  ['ubuntu', 'apt install'],
  ['fedora', 'dnf install'],
  ['arch', 'pacman -S'],
  ['suse', 'zypper install'],
]);

export function installRemedy(name: SystemPackage, osRelease = readKernelFile('/etc/os-release')): Text {
  const { ID = '', ID_LIKE = '' } = parseEnv(osRelease);
  const [install] = [ID, ...ID_LIKE.split(' ')].flatMap((id) => installCommands.get(id) ?? []);
  return install === undefined
    ? msg('machine.installPackage', { name })
    : msg('machine.installPackageWith', { name, command: `sudo ${install} ${name}` });
}

/** The first line of a file with profiles. Older versions of AppArmor refuse it, and need no profile. */
export const appArmorPreamble = 'abi <abi/4.0>,';

/**
 * Lets an executable, and the programs that it starts, create user namespaces. A profile for bubblewrap itself would collide with
 * those of the system and of other vendors.
 */
export const appArmorProfile = (name: string, executable: string): string =>
  `profile ${name} "${executable.replaceAll(/["\\*?[\]{}^]/g, '\\$&')}" flags=(unconfined) { userns, }`;

/** How to let this node create user namespaces where AppArmor restricts them, as on Ubuntu 24.04; null elsewhere. */
export function namespaceRemedy(proc = '/proc'): Text | null {
  if (readKernelFile(`${proc}/sys/kernel/apparmor_restrict_unprivileged_userns`).trim() !== '1') return null;
  // The node has such a profile already. Of two profiles for one executable, AppArmor attaches neither.
  if (readKernelFile(`${proc}/self/attr/current`).includes('(unconfined)')) return null;
  const name = 'skein-local';
  const file = `/etc/apparmor.d/${name}`;
  const profile = quoteShellArgument(`${appArmorPreamble} ${appArmorProfile(name, process.execPath)}`);
  return msg('machine.allowNamespaces', {
    command: `echo ${profile} | sudo tee ${file} && sudo apparmor_parser --replace ${file}`,
  });
}

/** How to let fusermount3 mount in `folder` where AppArmor limits its places and options, as since Ubuntu 25.04; null elsewhere. */
export function mountRemedy(folder: string, profiles = '/etc/apparmor.d'): Text | null {
  const profile = `${profiles}/fusermount3`;
  if (!existsSync(profile)) return null;
  const rules = quoteShellArgument(`mount fstype=fuse.skein -> ${folder}/*/, umount ${folder}/*/,`);
  return msg('fuse.allowInAppArmor', {
    command: `echo ${rules} | sudo tee -a ${profiles}/local/fusermount3 && sudo apparmor_parser --replace ${profile}`,
  });
}
