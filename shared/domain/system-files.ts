/** Finder's and Explorer's view settings, thumbnails and folder icons, and the lock files of Microsoft Office. */
const systemFilePath = /(^|\/)(\.DS_Store|Thumbs\.db|desktop\.ini|Icon\r|~\$[^/]+)$/i;

/** Whether the system writes a file of this name by itself, when a user merely looks at a folder or a document. */
export const isSystemFile = (path: string): boolean => systemFilePath.test(path);
