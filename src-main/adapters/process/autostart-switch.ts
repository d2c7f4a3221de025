import { execFile } from 'node:child_process';
import type { AutostartOutcome } from '../../../shared/domain/autostart.ts';
import { failureError, toFailure, type FailureError } from '../../../shared/domain/failure.ts';
import { english, storedText } from '../../../shared/language/message.ts';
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
  let ensuring: Promise<AutostartOutcome> | null = null;
  const runServiceCommand = <Answer = ServiceStatus>(...serviceArgs: readonly string[]): Promise<Answer> =>
    new Promise((resolve, reject) => {
      const args = [commandLine, '--home', home, '--json', 'service', ...serviceArgs];
      execFile(process.execPath, args, { timeout: timeoutMs, windowsHide: true }, (error, stdout, stderr) => {
        if (error === null) resolve(JSON.parse(stdout) as Answer);
        else reject(parseFailure(stderr));
      });
    });
  return {
    isOn: () => runServiceCommand('status').then(({ on }) => on, noAnswer),
    setEnabled: async (on) => {
      await runServiceCommand(...(on ? ['on', '--next-login'] : ['off']));
    },
    ensure: async () => {
      if (process.env['SKEIN_AUTOSTART'] === 'manual') return null;
      return (ensuring ??= runServiceCommand<AutostartOutcome>('on', '--unless-set')
        .catch((error: unknown) => ({ type: 'failed', reason: english(toFailure(error).message) }) as const)
        .finally(() => (ensuring = null)));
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
