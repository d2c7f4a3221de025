/** Adds a newline unless the text ends with one. */
export const endedWithNewline = (text: string): string => (text.endsWith('\n') ? text : `${text}\n`);

/** What a command reads of a queue's or mailbox's message. A line is stored without its newline, and `while read` would skip it. */
export const asStandardInput = ({
  body,
  isLine,
}: {
  readonly body: string;
  readonly isLine?: boolean | undefined;
}): string => (isLine === true ? endedWithNewline(body) : body);
