import { sharedMemoryMin } from '../../../shared/domain/accept-limits.ts';
import { parseByteSize, toSizeOption } from '../../../shared/domain/byte-sizes.ts';

/** The form's text for the cores and memory that other members' tasks may use; empty for no limit. */
export interface SharingLimitInputs {
  cores: string;
  memory: string;
}

export const toSharingLimitInputs = (cores: number | null, memoryBytes: number | null): SharingLimitInputs => ({
  cores: cores === null ? '' : String(cores),
  memory: memoryBytes === null ? '' : toSizeOption(memoryBytes),
});

/** Returns null for no limit, and undefined if the text is not a valid number of cores. */
export function parseCoresInput({ cores }: SharingLimitInputs): number | null | undefined {
  const text = cores.trim();
  if (text === '') return null;
  return /^[1-9]\d{0,2}$/.test(text) ? Number(text) : undefined;
}

export const parseMemoryInput = ({ memory }: SharingLimitInputs): number | null | undefined =>
  parseSizeInput(memory, sharedMemoryMin);

/** Returns null for no limit, and undefined if the text is not a size or is below `least`. */
export function parseSizeInput(text: string, least: number): number | null | undefined {
  if (text.trim() === '') return null;
  const bytes = parseByteSize(text);
  return bytes === null || bytes < least ? undefined : bytes;
}
