/**
 * Flushes the whole file system that contains a folder, which for hundreds of small files is ten times faster than
 * flushing each. Returns false if that is unsupported, or slow because of other writers; each file must then be flushed
 * individually.
 */
export type FlushFileSystem = (folder: string) => Promise<boolean>;
