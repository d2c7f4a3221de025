import { parseByteSize } from '../../../shared/domain/byte-sizes.ts';
import { usage } from './cli-context.ts';

/** Parses a size such as "20G", "500 MB" or "1.5 GiB" into bytes. Throws `bad-input`. */
export function parseSizeArgument(text: string): number {
  const bytes = parseByteSize(text);
  if (bytes === null) throw usage(`“${text}” is not a valid size`, 'Give a size such as 20G, 500 MB or 1.5 GiB.');
  return bytes;
}
