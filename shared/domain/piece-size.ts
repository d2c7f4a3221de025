import { parseByteSize } from './byte-sizes.ts';
import { parseDuration } from './duration.ts';
import { usageError } from './failure.ts';
import { msg } from '../language/msg.ts';

export interface PieceSize {
  readonly unit: 'bytes' | 'lines' | 'pages' | 'seconds';
  readonly amount: number;
}

/** Parses `30s`, `5min`, `100M`, `10000lines` or `20pages`. A bare `m` means megabytes. Throws `bad-input`. */
export function parsePieceSize(text: string): PieceSize {
  const [, count = '', word = ''] = /^(\d[\d_,]*) *(line|row|page)s?$/i.exec(text.trim()) ?? [];
  const size: PieceSize =
    word !== ''
      ? { unit: /page/i.test(word) ? 'pages' : 'lines', amount: Number(count.replace(/\D/g, '')) }
      : /\d *(s|sec|min|h|(second|minute|hour)s?)$/i.test(text.trim())
        ? { unit: 'seconds', amount: parseDuration(text, 'split') / 1_000 }
        : { unit: 'bytes', amount: /[a-z]/i.test(text) ? (parseByteSize(text) ?? 0) : 0 };
  if (size.amount > 0) return size;
  throw usageError(msg('split.invalidSize', { text }), msg('split.sizeExamples'));
}
