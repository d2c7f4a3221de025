#!/bin/sh
# Starts Skein with the bundled Node. This file may be invoked through a symlink on the PATH.
self=$0
[ -L "$self" ] && self=$(readlink -f "$self")
lib=${self%/*}/lib

# On macOS, unpacked files inherit the quarantine of a downloaded archive, and Gatekeeper then refuses the add-ons, which are not
# notarised. The copy inside the desktop app is approved together with the app, which other programs may not change.
case ${OSTYPE-}:$lib in
  *.app/Contents/*) ;;
  darwin*)
    if /usr/bin/xattr -p com.apple.quarantine "$lib/node" >/dev/null 2>&1; then
      /usr/bin/xattr -dr com.apple.quarantine "$lib" >/dev/null 2>&1
    fi
    ;;
esac

exec "$lib/node" "$lib/out/cli/main.cjs" "$@"
