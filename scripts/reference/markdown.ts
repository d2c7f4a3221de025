/** Markdown building blocks. Prettier aligns the tables afterwards. */

/** Escapes plain text, such as a help text, so that Markdown shows it unchanged. */
export const plain = (text: string): string => text.replace(/[\\`*_<[$~]/g, '\\$&').replace(/\s+/g, ' ');

export const code = (text: string): string => `\`${text}\``;

export const textBlock = (text: string): string => `\`\`\`text\n${text}\n\`\`\``;

/** Joins paragraphs, headings and tables, skipping empty ones. */
export const blocks = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

/** Returns an empty string if there are no rows. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  return [header, header.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}

/** A two-column table of names, shown as code, and their descriptions. */
export const definitions = (header: readonly [string, string], entries: Readonly<Record<string, string>>): string =>
  table(
    header,
    Object.entries(entries).map(([name, description]) => [code(name), description]),
  );
