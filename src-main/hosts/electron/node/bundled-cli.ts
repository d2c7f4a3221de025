import { execFile } from 'node:child_process';
import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import { t } from '../../../../shared/language/i18n.ts';
import { rootFolder } from '../../working-folder.ts';
import { headlessPackage } from '../setup/installation.ts';
import { userEnvironment } from './user-environment.ts';

const timeoutMs = 90_000;

/** The bundled `skein` command. The app starts and stops the node with it, exactly as a terminal would. */
export class BundledCli {
  readonly #home: string;
  #environment: Promise<NodeJS.ProcessEnv> | null = null;

  constructor(home: string) {
    this.#home = home;
  }

  environment(): Promise<NodeJS.ProcessEnv> {
    return (this.#environment ??= userEnvironment(process.env));
  }

  /** Returns the command's JSON output, or throws its error. */
  async run(...args: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
    const [{ command }, env] = await Promise.all([headlessPackage(), this.environment()]);
    const [program, ...first] = command;
    const options = { env, cwd: rootFolder(), timeout: timeoutMs, windowsHide: true };
    const output = await new Promise<string>((resolve, reject) => {
      execFile(program, [...first, '--home', this.#home, '--json', ...args], options, (error, stdout, stderr) =>
        error === null ? resolve(stdout) : reject(parseCliError(stderr, error)),
      );
    });
    return JSON.parse(output) as Record<string, unknown>;
  }
}

function parseCliError(stderr: string, cause: Error): FailureError {
  try {
    const { message, hint = '' } = (JSON.parse(stderr) as { error: { message: string; hint?: string } }).error;
    return failureError('not-running', message, hint);
  } catch {
    return failureError('not-running', cause.message, t('desktop.installSkeinAgain'));
  }
}
