import { makeZip } from 'client-zip';
import { nameToBytes, readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import { english, phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { openResultFile, resolveWithinResults, type JobResults } from '../records/job-results.ts';
import { readlink } from '../../paths/read-only-fs.ts';

const linkMode = 0o120_777;
const chunkBytes = 256 * 1_024;
/** The range of dates that ZIP can store. */
const firstDate = new Date(1980, 0, 2);
const lastDate = new Date(2107, 11, 30);
const omittedNamesMax = 1_000;

interface ZipEntry {
  /** Raw bytes, so that a name that is not valid UTF-8 is preserved. */
  readonly name: Uint8Array;
  /** Absent for a folder. */
  readonly input?: AsyncIterable<Uint8Array> | Uint8Array;
  readonly lastModified?: Date;
  readonly mode: number;
}

/**
 * Streams a job's results as one ZIP file. Files that cannot be included are listed in a text file at the end. With
 * `includeChanged`, files modified since they were delivered are included too.
 */
export const createResultsArchive = (results: JobResults, includeChanged: boolean): AsyncIterable<Uint8Array> =>
  makeZip(zipEntries(results, includeChanged));

async function* zipEntries(results: JobResults, includeChanged: boolean): AsyncGenerator<ZipEntry> {
  const names = new Set<string>();
  const omitted = new OmittedFiles();
  for await (const { entry, place, state } of results.allEntries()) {
    const name = results.nameOf(place);
    if (names.has(name)) continue;
    names.add(name);
    const nameBytes = nameToBytes(name);
    if (state === 'gone') omitted.add(name, msg('results.movedSinceArrival'));
    else if (state === 'changed' && !includeChanged) omitted.add(name, msg('results.changedSinceArrival'));
    else if (entry.type === 'folder') yield { name: nameToBytes(`${name}/`), mode: entry.mode };
    else
      try {
        if (entry.type === 'link') {
          const input = await readlink(toFsPath(await resolveWithinResults(results, place)), { encoding: 'buffer' });
          yield { name: nameBytes, input, mode: linkMode };
          continue;
        }
        const { file, found } = await openResultFile(results, place);
        await using _ = file;
        const input = file.createReadStream({ autoClose: false, highWaterMark: chunkBytes });
        const mode = process.platform === 'win32' ? entry.mode : found.mode & 0o777;
        yield { name: nameBytes, input, lastModified: clampDate(found.mtime), mode };
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        omitted.add(name, error.failure.message);
      }
  }
  if (omitted.count > 0) yield { name: nameToBytes('Not in this archive.txt'), input: omitted.text(), mode: 0o644 };
}

class OmittedFiles {
  readonly #lines: Text[] = [];
  count = 0;

  add(name: string, why: Text): void {
    this.count += 1;
    if (this.count <= omittedNamesMax) this.#lines.push(phrase`${readableName(name)}: ${why}`);
  }

  text(): Uint8Array {
    const more = this.count - this.#lines.length;
    return Buffer.from([...english(this.#lines), ...(more > 0 ? [`and ${more} more`] : []), ''].join('\n'));
  }
}

function clampDate(date: Date): Date {
  if (date < firstDate) return firstDate;
  return date > lastDate ? lastDate : date;
}
