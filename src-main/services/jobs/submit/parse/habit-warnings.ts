import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';

/** Warns of GNU Parallel's syntax, which Skein passes to the command as it is. */
export function habitWarnings(argv: readonly string[]): readonly Text[] {
  if (argv.some((word) => /\bparallel(\s|$)/.test(word))) return [];
  const numbers = [...new Set(placeholdersIn(argv))].filter((name) => name === '#' || name === '%');
  const separator = argv.find((word) => /^:{3,4}\+?$/.test(word));
  return [
    ...numbers.map((name) => msg('submit.noSuchCounter', { typed: `{${name}}`, placeholder: '{index}' })),
    ...(separator === undefined ? [] : [msg('submit.noArgumentLists', { separator, placeholder: '{x}' })]),
  ];
}
