import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { formatCountOf } from '../terminal/format.ts';

/** The rows of `show` about the files that tasks have fetched beyond the named ones, and those that were kept from them. */
export function fetchedFileFields({ fetched, withheld }: JobDetail): [string, string][] {
  const fields: [string, string][] = [];
  if (fetched !== undefined) {
    const { paths, count, bytes } = fetched;
    const total = `${formatCountOf(count, 'further file')}, ${formatIecSize(bytes)}`;
    fields.push(...rows('fetched', [total, ...paths, ...rest(count - paths.length)]));
  }
  if (withheld !== undefined) {
    const lines = withheld.files.map(({ path, reason }) => `${path}: ${reason}`);
    fields.push(...rows('not sent', [...lines, ...rest(withheld.count - lines.length)]));
  }
  return fields;
}

const rest = (count: number): string[] => (count > 0 ? [`and ${count} more`] : []);

const rows = (name: string, lines: readonly string[]): [string, string][] =>
  lines.map((line, at) => [at === 0 ? name : '', line]);
