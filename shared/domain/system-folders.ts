/** The thumbnails, snapshots and recycle bins of a NAS or of Windows, as the recipes list them under `exclude`. */
export const systemFolders: readonly string[] = [
  '@eaDir/',
  '#recycle/',
  '#snapshot/',
  '$RECYCLE.BIN/',
  '$Recycle.Bin/',
];
