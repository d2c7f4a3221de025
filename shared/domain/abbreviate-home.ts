/** Writes a path in the home folder as `~/notes`. A Windows path stays as it is, since its users do not know that sign. */
export function abbreviateHome(path: string, home: string): string {
  const isInHome = home.startsWith('/') && home !== '/' && `${path}/`.startsWith(`${home}/`);
  return isInHome ? `~${path.slice(home.length)}` : path;
}
