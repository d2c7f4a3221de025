import { isAbsolute } from 'node:path';
import { usageError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';

/** Throws `bad-input` for a caller's relative path, which the node would look up in its own folder instead of the caller's. */
export function requireAbsolute(path: string | undefined): void {
  if (path !== undefined && !isAbsolute(path))
    throw usageError(msg('files.notAbsolute', { input: path }), msg('jobFile.giveFullPath'));
}
