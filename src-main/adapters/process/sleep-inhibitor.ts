import { spawn } from 'node:child_process';

/**
 * Desktops run their own idle timers, so they are asked first. The logind lock is `idle`, because a `sleep` lock can also
 * block a suspend that the user asks for. kde-inhibit is not relied on to pass its standard input on.
 */
const linux = `
why='Running tasks or transferring files'
gnome-session-inhibit --inhibit suspend --app-id Skein --reason "$why" cat 2>/dev/null && exit
[ "$XDG_CURRENT_DESKTOP" = KDE ] && kde-inhibit --power -- sh -c 'cat <&3' 3<&0 2>/dev/null && exit
exec systemd-inhibit --what=idle --mode=block --who=Skein --why="$why" cat`;

/** 2147483649 is ES_CONTINUOUS | ES_SYSTEM_REQUIRED; PowerShell would read the hexadecimal form as negative. */
const windows = [
  `$power = Add-Type -PassThru -Name Power -MemberDefinition '[DllImport("kernel32.dll")] public static extern uint SetThreadExecutionState(uint flags);'`,
  'if ($power::SetThreadExecutionState(2147483649) -eq 0) { exit 1 }',
  '[void][Console]::In.ReadToEnd()',
].join('; ');

const commands: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ['caffeinate', '-i', 'cat'],
  win32: ['powershell.exe', '-NoProfile', '-NonInteractive', '-InputFormat', 'None', '-Command', windows],
};

/**
 * Prevents idle sleep until the returned function is called. A child process holds the inhibitor until its standard input
 * closes, which also happens when this process is killed.
 */
export function inhibitIdleSleep(onFailure: (reason: string) => void): () => void {
  const [command = '', ...args] = commands[process.platform] ?? ['sh', '-c', linux];
  const child = spawn(command, args, { stdio: ['pipe', 'ignore', 'pipe'], windowsHide: true });
  let reason = '';
  child.on('error', (error) => (reason = error.message));
  child.on('close', (code) => {
    if (code !== 0) onFailure(reason.trim());
  });
  child.stderr.on('data', (chunk: Buffer) => (reason = (reason + chunk.toString()).slice(-500)));
  child.stdin.on('error', () => undefined);
  return () => void child.stdin.end();
}
