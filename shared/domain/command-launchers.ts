/** The state machine's results depend on this list, so a change to it needs a new feature level. */
const launchers = new Set(
  [
    'sh ash bash csh dash fish ksh tcsh zsh busybox cmd powershell pwsh wscript cscript osascript',
    'python py ipython pypy perl ruby php lua node deno bun java tclsh guile julia octave matlab r rscript jupyter',
    'env xargs find parallel nice nohup setsid stdbuf timeout time watch script screen tmux sudo doas su expect strace gdb',
    'make cmake ninja git npm npx pnpm yarn pip uv uvx cargo go gradle mvn docker podman systemd-run skein',
    'awk gawk mawk sed ed ex vi vim nvim emacs less man tar zip rsync scp ssh sqlite3 psql mysql',
    'blender gimp inkscape open start',
  ].flatMap((line) => line.split(' ')),
);

/**
 * Whether an executable is known to run arbitrary commands, so that allowing it allows anything. The list is not
 * complete.
 */
export function isCommandLauncher(program: string): boolean {
  const [name = ''] = program.toLowerCase().split(/[\\/]/).slice(-1);
  return launchers.has(name.replace(/\.(exe|com|cmd|bat|ps1)$/, '').replace(/[\d.]+$/, '')) || launchers.has(name);
}
