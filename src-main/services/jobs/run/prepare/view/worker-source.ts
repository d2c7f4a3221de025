import type { ListedEntry, ViewSource } from '../../../../../ports/view-source.ts';
import { childOf } from '../../../../files/view/view-paths.ts';
import type { OwnPlaces } from './own-places.ts';

/**
 * Wraps a source so that the paths which `places` hides count as missing, without a request to the submitter. While `isConnected` is
 * false, no folder is listed ahead of need, so that the task does not wait for it.
 */
export function withoutOwnPlaces(source: ViewSource, places: OwnPlaces, isConnected: () => boolean): ViewSource {
  return {
    lacks: (path) => places.hides(path) || source.lacks?.(path) === true,
    lookUp: (path, signal) => source.lookUp(path, signal),
    list: async (path, program, signal) => {
      if (places.hides(path)) return [];
      return isAmongSettings(path) ? 'denied' : withoutHidden(path, await source.list(path, program, signal));
    },
    listAhead: async (path, signal) =>
      places.hides(path) || isAmongSettings(path) || !isConnected()
        ? null
        : withoutHidden(path, await source.listAhead(path, signal)),
    open: (file, program, signal) => source.open(file, program, signal),
    read: (file, start, length, signal) => source.read(file, start, length, signal),
    readAhead: (files, signal) => source.readAhead(files, signal),
  };

  /** The submitter lists no such folder, although it may offer files in it. */
  function isAmongSettings(path: string): boolean {
    return places.isMixed(path) && places.placeOf(path) === 'cache';
  }

  function withoutHidden<Other extends string | null>(folder: string, listing: readonly ListedEntry[] | Other) {
    if (listing === null || typeof listing === 'string') return listing;
    return listing.filter(({ name }) => !places.hides(childOf(folder, name)));
  }
}
