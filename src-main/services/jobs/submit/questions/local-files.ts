/** Looks at the files that a question is about, without reading a large folder to its end. */
import { join, sep } from 'node:path';
import type { QuestionItem, Subject } from '../../../../../shared/contract/questions.ts';
import { subjectLabel } from '../../../../../shared/contract/subjects.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { FileStat, FileStatReader } from '../../../../ports/file-stats.ts';
import { isBelow } from '../../../files/inputs/folder-walk.ts';
import type { IgnoreRules } from '../../../files/inputs/ignore-rules.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';

const countedFilesMax = 20_000;
export const examplesMax = 3;

/** A file or link, by its path in the folder. */
export type LocalFile = readonly [path: string, stat: FileStat];

export class LocalFiles {
  readonly #root: string;
  readonly #statReader: FileStatReader;
  readonly #rules: Map<string, IgnoreRules>;

  /** `rules` are those at the top of `root`. */
  constructor(root: string, rules: IgnoreRules, statReader: FileStatReader) {
    this.#root = root;
    this.#statReader = statReader;
    this.#rules = new Map([['', rules]]);
  }

  /** The files among these entries and below them that the rules include, the nearest first. */
  async *among(entries: Iterable<LocalFile>): AsyncGenerator<LocalFile> {
    const folders: string[] = [];
    for (const entry of entries)
      if (entry[1].type === 'folder') folders.push(entry[0]);
      else if (entry[1].type !== 'other') yield entry;
    yield* this.below(folders);
  }

  /** If the entry is a link that leads out of the folder, returns it with the stat of its target. Otherwise null. */
  async followOutward([path, { type }]: LocalFile): Promise<LocalFile | null> {
    const target = type === 'link' ? await realPath(join(this.#root, path)).catch(() => null) : null;
    if (target === null || isBelow(target, await realFolder(this.#root), sep)) return null;
    const [stat] = await this.#statReader.stat([target]);
    return stat ? [path, stat] : null;
  }

  /** Like `among`, for folders. The top one is the empty path. */
  async *below(folders: readonly string[]): AsyncGenerator<LocalFile> {
    const queue = [...folders];
    for (const folder of queue) {
      // If a folder that cannot be read is to travel, sending it reports that.
      const listing = await this.#statReader.list(join(this.#root, folder), Number.MAX_SAFE_INTEGER).catch(() => null);
      if (listing === null) continue;
      const rules = this.#rulesIn(folder, listing.names);
      for (const [index, name] of listing.names.entries()) {
        const stat = listing.entryStats[index];
        if (!stat || stat.type === 'other' || rules.verdictOn(name, stat.type === 'folder').excludedBy !== null)
          continue;
        const path = folder === '' ? name : `${folder}/${name}`;
        if (stat.type === 'folder') queue.push(path);
        else yield [path, stat];
      }
    }
  }

  #rulesIn(folder: string, listing?: readonly string[]): IgnoreRules {
    const slash = folder.lastIndexOf('/');
    const rules =
      this.#rules.get(folder) ??
      this.#rulesIn(folder.slice(0, Math.max(slash, 0))).enter(
        folder.slice(slash + 1),
        join(this.#root, folder),
        listing,
      );
    this.#rules.set(folder, rules);
    return rules;
  }
}

/** Counts files for a question. The first ones serve as examples. */
export async function itemOf(
  subject: Subject,
  found: AsyncIterable<LocalFile> | Iterable<LocalFile>,
): Promise<QuestionItem> {
  const label = readableName(subjectLabel(subject));
  const item: QuestionItem = { subject, label, files: 0, bytes: 0, hasMore: false, examples: [], canTravel: true };
  for await (const [path, { bytes }] of found) {
    if (item.files === countedFilesMax) return { ...item, hasMore: true };
    item.files += 1;
    item.bytes += bytes;
    if (item.examples.length < examplesMax && path !== label) item.examples.push(readableName(path));
  }
  return item;
}

export const sizeOf = ({ files, bytes, hasMore }: QuestionItem): Text =>
  msg(hasMore ? 'question.sizeAtLeast' : files === 1 ? 'question.sizeOfOne' : 'question.size', {
    count: files,
    size: byteAmount(bytes),
  });
