import { registerHooks } from 'node:module';
import { mutants } from './mutants.ts';

const root = new URL('../../../', import.meta.url);

/** An exact snippet of a source file, and its replacement in this process. */
export interface SourceRewrite {
  /** Relative to the repository root. */
  readonly file: string;
  readonly original: string;
  readonly mutated: string;
}

/** Rewrites sources as they are loaded. Throws if a snippet does not occur exactly once. */
export function rewriteSources(rewrites: readonly SourceRewrite[]): void {
  const byUrl = new Map<string, SourceRewrite[]>();
  for (const rewrite of rewrites) {
    const url = new URL(rewrite.file, root).href;
    byUrl.set(url, [...(byUrl.get(url) ?? []), rewrite]);
  }
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context);
      const wanted = byUrl.get(url);
      if (wanted === undefined || loaded.source === undefined || loaded.source === null) return loaded;
      const source = typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source);
      return { ...loaded, source: wanted.reduce(replaceOnce, source) };
    },
  });
}

function replaceOnce(source: string, { file, original, mutated }: SourceRewrite): string {
  const parts = source.split(original);
  if (parts.length !== 2) throw new Error(`${file} has this piece ${parts.length - 1} times, not once: ${original}`);
  return parts.join(mutated);
}

/** Returns a mutant's rewrites, or null if there is no mutant of that name. */
export function mutantNamed(name: string): readonly SourceRewrite[] | null {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant === undefined) return null;
  return [mutant, ...(mutant.also ?? [])];
}

const limit = (name: string, shipped: string, small: number): SourceRewrite => ({
  file: 'src-main/core/machine/limits.ts',
  original: `export const ${name} = ${shipped};`,
  mutated: `export const ${name} = ${small};`,
});

/**
 * Limits small enough to be reached in a few simulated minutes, so that windows fill and snapshots are taken and sent
 * in chunks. The real limits would take days of simulated time.
 */
export const smallLimits: readonly SourceRewrite[] = [
  limit('slotsInFlightMax', '1_024', 16),
  limit('entriesPerMessageMax', '256', 8),
  limit('snapshotChunkCharsMax', '256 * 1_024', 20_000),
  limit('entriesPerSnapshot', '30_000', 300),
  limit('entriesKeptBehindSnapshot', '5_000', 100),
  limit('entriesPerCheckpoint', '1_000', 50),
  limit('recordsPerCheckpoint', '2_000', 100),
];
