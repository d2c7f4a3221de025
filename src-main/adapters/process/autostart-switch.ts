import { execFile } from 'node:child_process';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { storedText } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { AutostartSetting } from '../../ports/autostart.ts';

/** The system's service manager may be slow to respond. */
const timeoutMs = 60_000;

interface ServiceStatus {
  readonly on: boolean;
}

/**
 * Turns start-at-login on and off by running `skein service` in a child process, since the CLI knows each platform's
 * mechanism and the calls can be slow.
 */
export function createAutostartSwitch(home: string, commandLine: string): AutostartSetting {
  const runServiceCommand = (...serviceArgs: readonly string[]): Promise<ServiceStatus> =>
    new Promise((resolve, reject) => {
      const args = [commandLine, '--home', home, '--json', 'service', ...serviceArgs];
      execFile(process.execPath, args, { timeout: timeoutMs, windowsHide: true }, (error, stdout, stderr) => {
        if (error === null) resolve(JSON.parse(stdout) as ServiceStatus);
        else reject(parseFailure(stderr));
      });
    });
  return {
    isOn: () => runServiceCommand('status').then(({ on }) => on, noAnswer),
    setEnabled: async (on) => {
      await runServiceCommand(...(on ? ['on', '--next-login'] : ['off']));
    },
  };
}

const noAnswer = (): null => null;

function parseFailure(stderr: string): FailureError {
  try {
    const { message, hint } = (JSON.parse(stderr) as { error: { message: string; hint: string } }).error;
    return failureError('internal', storedText(message), storedText(hint));
  } catch {
    return failureError('internal', msg('run.systemSilent'), msg('run.tryServiceOn'));
  }
}
