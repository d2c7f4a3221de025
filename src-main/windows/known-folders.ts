import { readRegistry } from './registry.ts';

const key = 'Software\\Microsoft\\Windows\\CurrentVersion\\Explorer\\User Shell Folders';
/** The values for Desktop, Documents and Downloads. */
const names = ['Desktop', 'Personal', '{374DE290-123F-4565-9164-39C4925E467B}'];

/** Where Desktop, Documents and Downloads are, also if OneDrive or a policy has redirected them. Empty on other systems. */
export const knownFolders = (): string[] => names.flatMap((name) => readRegistry('user', key, name) ?? []);
