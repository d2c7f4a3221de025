import { accessSync, constants } from 'node:fs';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';

export function hasFuse(): boolean {
  try {
    accessSync('/dev/fuse', constants.R_OK | constants.W_OK);
    return process.platform === 'linux' && (process.getuid?.() === 0 || findSystemTool('fusermount3') !== null);
  } catch {
    return false;
  }
}
