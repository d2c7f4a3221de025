#!/bin/sh
# boot.sh ROOT: boots the Debian tree in ROOT as a container with its own processes, network and services, until it
# powers off. Run as root in a private mount namespace (unshare --mount).
set -e
root=$1
if [ "$2" = inside ]; then
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  mount -t sysfs -o ro sys "$root/sys"
  mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
  mount -t tmpfs run "$root/run"
  cd "$root"
  exec env -i container=skein PATH=/usr/local/bin:/usr/sbin:/usr/bin chroot . /lib/systemd/systemd --system
fi
# A cgroup subtree for the container, which sees no other cgroups.
groups=$(mktemp -d)
mount -t cgroup2 cgroup2 "$groups"
mkdir "$groups/skein-install-$$"
echo $$ >"$groups/skein-install-$$/cgroup.procs"
unshare --mount --pid --fork --kill-child --cgroup --net --uts --ipc "$0" "$root" inside || true
echo $$ >"$groups/cgroup.procs"
find "$groups/skein-install-$$" -depth -type d -exec rmdir {} +
umount "$groups"
rmdir "$groups"
