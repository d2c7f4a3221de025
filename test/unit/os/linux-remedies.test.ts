import { expect, it } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { installRemedy } from '../../../src-main/os/linux-remedies.ts';

it.each([
  ['ID=linuxmint\nID_LIKE="ubuntu debian"', 'Install the package passt: sudo apt install passt'],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'Install the package passt: sudo dnf install passt'],
  ['NAME="Arch Linux"\nID=arch', 'Install the package passt: sudo pacman -S passt'],
  ['ID="opensuse-leap"\nID_LIKE="suse opensuse"', 'Install the package passt: sudo zypper install passt'],
  ['ID=nixos', 'Install the package passt.'],
])('tells a user of %j how to install a package', (osRelease, remedy) => {
  expect(english(installRemedy('passt', osRelease))).toBe(remedy);
});
