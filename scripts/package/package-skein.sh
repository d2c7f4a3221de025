#!/bin/sh
# Starts Skein with the bundled Node. This file may be invoked through a symlink on the PATH.
self=$0
[ -L "$self" ] && self=$(readlink -f "$self")
exec "${self%/*}/lib/node" "${self%/*}/lib/out/cli/main.cjs" "$@"
