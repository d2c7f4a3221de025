/** Placeholders need no quotes, but other braces do: some shells expand `{a,b}` and `{1..3}`. */
const needsNoQuotes = /^(?:[\w@%+=:,./-]|\{\w*\})+$/;

/** Quotes one argument for a POSIX shell, so that users can read and paste it. */
export const quoteShellArgument = (word: string): string =>
  needsNoQuotes.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

export const quoteShellCommand = (argv: readonly string[]): string => argv.map(quoteShellArgument).join(' ');
