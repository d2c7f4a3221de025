import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { commandGroup } from '../command-group.ts';

const onlyThisProcess = `process:${randomUUID()}`;

/**
 * The service group of the programs with the same script, arguments and `caller`, which is the file that makes the offer.
 * That file counts because the script may be only a launcher. Code without a file, as at the prompt, matches no other.
 */
export function programGroup(caller = ''): string {
  const [, script = '', ...args] = process.argv;
  const callerSource = sourceOf(caller);
  if (process.execArgv.some((flag) => /^(-e|-p|-pe|--eval|--print)(=|$)/.test(flag)))
    return commandGroup([callerSource ?? '', ...process.execArgv, script, ...args]);

  const scriptSource = sourceOf(script);
  if (scriptSource === null || callerSource === null) return onlyThisProcess;
  return commandGroup([callerSource, scriptSource, basename(script), ...args]);
}

/** A module's text, without what differs between machines: its line endings and `#!` line. Null if it has no file. */
function sourceOf(location: string): string | null {
  try {
    const path = location.startsWith('file:') ? fileURLToPath(location) : location;
    // Node also runs a folder, or a script named without its extension.
    const text = readFileSync(createRequire(path).resolve(path), 'utf8');
    return text.replaceAll('\r\n', '\n').replace(/^#!.*\n/, '');
  } catch {
    return null;
  }
}
