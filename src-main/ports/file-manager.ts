/** The desktop's file manager. */
export interface FileManager {
  /** Opens a window with this folder. Resolves with false if the file manager could not be started. */
  show(folder: string): Promise<boolean>;
}
