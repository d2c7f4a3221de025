import type { SavedJob } from '../../../shared/contract/job-files.ts';

/** Few enough suggestions to take in at a glance. */
const shownMax = 3;

/** Groups of file extensions: a tool that accepts one usually accepts the others. */
const extensionFamilies: readonly ReadonlySet<string>[] = [
  'jpg jpeg png webp avif gif bmp tif tiff heic heif',
  'mp4 m4v mov mkv webm avi mpg mpeg mts wmv',
  'mp3 flac wav ogg opus m4a aac aiff',
].map((endings) => new Set(endings.split(' ')));

const extensionOf = (name: string): string => /\.([^./\\]+)$/.exec(name)?.[1]?.toLowerCase() ?? '';

/**
 * The saved jobs that accept all of these files. Exact extension matches come first, and users' jobs before built-in
 * ones.
 */
export function suggestSavedJobs(jobs: readonly SavedJob[], names: readonly string[]): readonly SavedJob[] {
  const found = new Set(names.map(extensionOf));
  if (found.size === 0 || found.has('')) return [];
  const fits = ({ endings = [] }: SavedJob): number => {
    if ([...found].every((ending) => endings.includes(ending))) return 2;
    const kinds = extensionFamilies.filter((kind) => endings.some((ending) => kind.has(ending)));
    return [...found].every((ending) => kinds.some((kind) => kind.has(ending))) ? 1 : 0;
  };
  return jobs
    .map((job) => ({ job, rank: 2 * fits(job) + (job.by === null ? 0 : 1) }))
    .filter(({ rank }) => rank > 1)
    .toSorted((one, other) => other.rank - one.rank)
    .slice(0, shownMax)
    .map(({ job }) => job);
}
