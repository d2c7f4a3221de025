/**
 * Converts file modes between Windows and POSIX machines. Windows has no permission bits: Node reports 0666 for every
 * file and folder, or 0444 for read-only ones. On a POSIX system such a folder cannot be entered, and such a file is
 * writable by everyone.
 */
import { open } from 'node:fs/promises';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../../shared/domain/task.ts';
import type { SwarmState } from '../../../core/state-machine/state.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { filesOf } from '../../../formats/staged-entries.ts';

const writable = 0o666;
const readOnly = 0o444;
/** `#!`, ELF and 64-bit Mach-O. */
const executableMagic = ['#!', '\x7fELF', '\xcf\xfa\xed\xfe'];
export const magicBytes = 4;

/** Whether a file that starts with these bytes is a script or an executable. */
export const isExecutableHead = (head: Buffer): boolean =>
  executableMagic.some((magic) => head.toString('latin1').startsWith(magic));

/** Released versions on Windows send their modes as Node reports them, so the receiver has to convert them. */
export const runsWindows = (
  { sessions, inventory }: Pick<SwarmState, 'sessions' | 'inventory'>,
  node: NodeId,
): boolean => (sessions.ofNode(node)?.capacity.os ?? inventory.attributesOf(node)?.os) === 'win32';

/** The POSIX mode for one that Windows reported. Other modes stay, so converting twice changes nothing. */
export function posixMode(mode: number, kind: 'folder' | 'executable' | 'data'): number {
  if (mode !== writable && mode !== readOnly) return mode;
  // On a folder, the read-only attribute only tells Explorer that it is customised.
  if (kind === 'folder') return 0o755;
  return (mode & 0o644) | (kind === 'executable' ? 0o111 : 0);
}

/** Entries from Windows with POSIX modes. Scripts and executables are recognised by their first bytes, which must be in the store. */
export async function withPosixModes(
  entries: readonly StagedEntry[],
  store: Pick<ContentStore, 'pathOf'>,
): Promise<readonly StagedEntry[]> {
  const hasWindowsMode = (entry: StagedEntry): boolean =>
    entry.type !== 'link' && [writable, readOnly].includes(entry.mode);
  const unconverted = entries.filter(hasWindowsMode);
  if (unconverted.length === 0) return entries;
  const executables = await executablesAmong(filesOf(unconverted), store);
  return entries.map((entry) => {
    if (entry.type === 'link') return entry;
    if (entry.type === 'folder') return { ...entry, mode: posixMode(entry.mode, 'folder') };
    return { ...entry, mode: posixMode(entry.mode, executables.has(entry) ? 'executable' : 'data') };
  });
}

async function executablesAmong(
  files: readonly StagedFile[],
  store: Pick<ContentStore, 'pathOf'>,
): Promise<ReadonlySet<StagedFile>> {
  const found = new Set<StagedFile>();
  const head = Buffer.alloc(magicBytes);
  // Small files share a blob, which is opened once for all of them.
  for (const [hash, filesInBlob] of Map.groupBy(files, (file) => file.hash)) {
    const path = await store.pathOf(hash);
    // A missing blob is reported later, when the file is written.
    await using blob = path === null ? null : await open(path).catch(() => null);
    if (blob === null) continue;
    for (const file of filesInBlob) {
      const { bytesRead } = await blob.read(head, 0, Math.min(magicBytes, file.bytes), file.at);
      if (isExecutableHead(head.subarray(0, bytesRead))) found.add(file);
    }
  }
  return found;
}

/**
 * Restores the modes that a task's inputs came with, which Windows does not store. Without them, every input would
 * count as changed.
 */
export function restoreInputModes<Entry extends Pick<StagedEntry, 'type' | 'path'>>(
  inputs: readonly StagedEntry[],
  found: readonly Entry[],
): readonly Entry[] {
  const byPath = new Map(inputs.map((input) => [input.path, input]));
  return found.map((entry) => {
    const input = byPath.get(entry.path);
    return input?.type === entry.type && input.type !== 'link' ? { ...entry, mode: input.mode } : entry;
  });
}
