import { statSync } from 'node:fs';
import { formatStamp, stampOfStats, type StampForm } from '../../shared/domain/file-stamp.ts';

/** The stamp of one of Skein's program files; empty if it is missing or unreadable, as during an update. */
export function readStamp(path: string, form: StampForm): string {
  try {
    return formatStamp(stampOfStats(statSync(path)), form);
  } catch {
    return '';
  }
}
