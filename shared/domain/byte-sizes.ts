import { amount, english, type Message } from '../language/message.ts';
const letters = ['K', 'M', 'G', 'T'];

/**
 * Parses “20G”, “500 MB”, “1.5 GiB” or “1,5 GiB” into bytes; null if invalid. A bare letter or “iB” means powers of
 * 1,024, as in `du`; “B” means powers of 1,000. “1,500 MB” is rejected, because the comma may be a decimal or a
 * thousands separator.
 */
export function parseByteSize(text: string): number | null {
  const [, amount = '', letter = '', suffix = ''] =
    /^(\d+(?:\.\d+|,\d\d?)?) ?([KMGT])(B|iB)?$/i.exec(text.trim()) ?? [];
  if (text.trim() === '0') return 0;
  if (amount === '') return null;
  const step = suffix.toLowerCase() === 'b' ? 1_000 : 1_024;
  return Math.round(Number(amount.replace(',', '.')) * step ** (letters.indexOf(letter.toUpperCase()) + 1));
}

/**
 * Returns the shortest text that `parseByteSize` reads as exactly this size: “4G”, “1.5G”, “500MB”. If there is none,
 * rounds up to whole KiB.
 */
export function toSizeOption(bytes: number): string {
  const sizes = [1_024, 1_000].flatMap((step) =>
    letters.map((letter, at) => {
      const amount = Math.round((100 * bytes) / step ** (at + 1)) / 100;
      return `${amount}${letter}${step === 1_000 ? 'B' : ''}`;
    }),
  );
  const exact = sizes.filter((size) => parseByteSize(size) === bytes).sort((one, other) => one.length - other.length);
  return exact[0] ?? `${Math.ceil(bytes / 1_024)}K`;
}

/** Formats a size for display: “512 B”, “2.0 KiB”, “13.4 MiB”. */
export function byteAmount(bytes: number): Message {
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  if (bytes < 1_024) return amount(bytes, 'B');
  let value = bytes / 1_024;
  let unitIndex = 0;
  while (value >= 1_024 && unitIndex < units.length - 1) {
    value /= 1_024;
    unitIndex += 1;
  }
  return amount(value.toFixed(1), units[unitIndex] ?? '');
}

export const formatIecSize = (bytes: number): string => english(byteAmount(bytes));
