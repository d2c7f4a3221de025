import { fillCommand, type CmdJoining } from '../../common/fill-command.ts';
import { expandPlaceholders, isPathPlaceholder, type PlaceholderValues } from '../../common/placeholders.ts';
import { wrapNonUtf8Arguments } from './non-utf8-arguments.ts';

/**
 * The command of one task as it is started: placeholders are replaced, and quoted where a shell will parse them. Throws `bad-input`
 * for a value that cannot be quoted where it stands.
 */
export function taskCommand(
  argv: readonly string[],
  values: PlaceholderValues,
  platform: NodeJS.Platform = process.platform,
): readonly string[] {
  return wrapNonUtf8Arguments(quotedCommand(argv, values, platform === 'win32' ? 'always' : 'never'), platform);
}

/** The task's command with placeholders replaced and quoted, before it is adapted to a platform. */
export const quotedCommand = (
  argv: readonly string[],
  values: PlaceholderValues,
  joinsCmd: CmdJoining,
): readonly string[] =>
  fillCommand(
    (mark) =>
      argv.map((word) =>
        expandPlaceholders(word, values, (text, name) => mark({ text, isPath: isPathPlaceholder(name, values) })),
      ),
    joinsCmd,
  );
