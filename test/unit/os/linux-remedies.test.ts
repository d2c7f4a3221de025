import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { installRemedy, mountRemedy, namespaceRemedy } from '../../../src-main/os/linux-remedies.ts';

it.each([
  ['ID=linuxmint\nID_LIKE="ubuntu debian"', 'Install the package passt: sudo apt install passt'],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'Install the package passt: sudo dnf install passt'],
  ['NAME="Arch Linux"\nID=arch', 'Install the package passt: sudo pacman -S passt'],
  ['ID="opensuse-leap"\nID_LIKE="suse opensuse"', 'Install the package passt: sudo zypper install passt'],
  ['ID=nixos', 'Install the package passt.'],
])('tells a user of %j how to install a package', (osRelease, remedy) => {
  expect(english(installRemedy('passt', osRelease))).toBe(remedy);
});

it('offers a rule for mounts only where AppArmor has a profile for fusermount3', () => {
  using profiles = mkdtempDisposableSync(join(tmpdir(), 'skein-profiles-'));
  expect(mountRemedy('/tmp/views', profiles.path)).toBeNull();
  writeFileSync(join(profiles.path, 'fusermount3'), '');
  expect(english(mountRemedy('/tmp/views', profiles.path) ?? '')).toContain(
    `echo 'mount fstype=fuse.skein -> /tmp/views/*/, umount /tmp/views/*/,' | sudo tee -a ${profiles.path}/local/fusermount3`,
  );
});

it.each([
  ['1', 'unconfined', true],
  ['1', 'skein (unconfined)', false],
  ['0', 'unconfined', false],
])('with the restriction of namespaces at %s and the label %j, offers a profile: %s', (setting, label, isOffered) => {
  using proc = mkdtempDisposableSync(join(tmpdir(), 'skein-proc-'));
  for (const folder of ['sys/kernel', 'self/attr']) mkdirSync(join(proc.path, folder), { recursive: true });
  writeFileSync(join(proc.path, 'sys/kernel/apparmor_restrict_unprivileged_userns'), `${setting}\n`);
  writeFileSync(join(proc.path, 'self/attr/current'), `${label}\n`);
  expect(namespaceRemedy(proc.path) !== null).toBe(isOffered);
});
