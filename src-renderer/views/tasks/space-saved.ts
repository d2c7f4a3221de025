import type { SkeinClient } from '../../../shared/contract/client.ts';
import { isPresent } from '../../state/job-result-list.svelte.ts';

export interface SizeChange {
  /** The size of the input files whose results are still there, and that of their results. */
  readonly before: number;
  readonly after: number;
}

export async function readSizeChange(
  byInput: SkeinClient['results']['byInput'],
  selector: string,
  fileCount: number,
): Promise<SizeChange> {
  const change = { before: 0, after: 0 };
  for (let from = 0; from < fileCount;) {
    const { files } = await byInput({ selector, from });
    if (files.length === 0) break;
    from += files.length;
    for (const { bytes, results } of files) {
      const present = results.filter(isPresent);
      if (present.length > 0) change.before += bytes;
      for (const result of present) change.after += result.bytes;
    }
  }
  return change;
}
