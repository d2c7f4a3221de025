/** Mistakes that come from pasting a job file, or from habits of other tools. */
import { usageError } from '../../../shared/domain/failure.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { unusedShellSyntax } from './parse-command.ts';
import type { JobFileEntry, LineLocator } from './yaml-entries.ts';

const noBreakSpace = /[\u00a0\u2007\u202f]/;

/** The first line outside comments and descriptions that matches; 0 if there is none. */
const lineWith = (text: string, pattern: RegExp): number =>
  text.split(/\r\n?|\n/).findIndex((line) => pattern.test(line.replace(/(^| )#.*|\b(about|title|label): .*/, ''))) + 1;

/** Replaces the error about a text that has a Markdown fence, or a no-break space where YAML needs a plain one. */
export function blamePasting(text: string, place: LineLocator, error: unknown): never {
  const fence = lineWith(text, /^\uFEFF? ?(```|~~~)/);
  if (fence > 0) throw usageError(msg('jobFile.markdownFence', { place: place(fence) }), msg('jobFile.removeFence'));
  const space = lineWith(text, new RegExp(`(^ *|[:,-] *)${noBreakSpace.source}|${noBreakSpace.source}$`));
  if (space > 0) throw usageError(msg('jobFile.noBreakSpace', { place: place(space) }), msg('jobFile.usePlainSpaces'));
  throw error;
}

export function likelyMistakes(text: string, entries: readonly JobFileEntry[], place: LineLocator): Text[] {
  const steps = entries.find(({ key }) => key === 'steps')?.entries ?? [];
  const operators = [...entries, ...steps.flatMap((step) => step.entries)].flatMap(({ key, value, line }) => {
    if (key !== 'command' || typeof value !== 'string') return [];
    const operator = unusedShellSyntax(value);
    const command = quoteShellCommand(['sh', '-c', value.trim()]);
    return operator === undefined ? [] : msg('jobFile.needsShell', { place: place(line), operator, command });
  });
  const space = lineWith(text, noBreakSpace);
  return space === 0
    ? operators
    : [sentences(msg('jobFile.noBreakSpace', { place: place(space) }), msg('jobFile.usePlainSpaces')), ...operators];
}
