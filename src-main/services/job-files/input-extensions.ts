import type { TemplateField } from '../../../shared/contract/job-files.ts';
import type { JobFileEntry } from './yaml-entries.ts';
import { entryAsStrings } from './entry-values.ts';

const key = 'each-file';

/** A job's `each-file` patterns. For a workflow, the first step with `each-file` counts. */
export function inputPatternsOf(entries: readonly JobFileEntry[]): readonly string[] {
  const steps = entries.find((entry) => entry.key === 'steps')?.entries ?? [];
  return [entries, ...steps.map((step) => step.entries)]
    .flatMap((section) => section.find((entry) => entry.key === key) ?? [])
    .slice(0, 1)
    .flatMap(entryAsStrings);
}

/** The file extensions that the patterns match, with fields at their defaults. */
export function inputExtensionsOf(patterns: readonly string[], templateFields: readonly TemplateField[]): string[] {
  const defaults = new Map(templateFields.map(({ name, value }) => [name, value ?? '']));
  const filled = patterns.map((pattern) =>
    pattern.replace(/\{([\p{L}\p{N}_-]+)\}/gu, (whole, name: string) => defaults.get(name) ?? whole),
  );
  return [...new Set(filled.flatMap(extensionsIn))];
}

/** Returns `jpg` and `png` for `*.{jpg,png}`, and nothing for a pattern that matches any extension. */
function extensionsIn(pattern: string): readonly string[] {
  const [, several, one] = /\.(?:\{([\p{L}\p{N},]+)\}|([\p{L}\p{N}]+))$/u.exec(pattern) ?? [];
  return (several?.split(',') ?? (one === undefined ? [] : [one])).map((extension) => extension.toLowerCase());
}
