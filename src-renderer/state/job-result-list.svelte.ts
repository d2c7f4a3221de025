import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import { resultPath, type ResultFile, type ResultRef, type ResultSelection } from '../../shared/contract/results.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { readableName } from '../../shared/domain/file-name-encoding.ts';

const pieceBytes = 1_048_576;

export const isPresent = ({ state }: ResultFile): boolean => state !== 'gone';

export const isLocal = ({ place }: ResultFile): boolean => place !== '';

/** A changed file is only available on the machine where it was changed. */
export const isViewable = (file: ResultFile): boolean =>
  file.state === 'there' || (file.state === 'changed' && isLocal(file));

export const resultKey = ({ task, name }: ResultFile): string => `${task}/${name}`;

/** Differs when Apply or Undo has changed what is at a result's place. */
export const resultVersion = ({ state, place, bytes }: ResultFile): string => [state, place, bytes].join();

/** The result files of one job, loaded page by page. */
export class JobResultList {
  /** The results folder; null if the results are on another machine. */
  folder = $state<string | null>(null);
  /** The name of the machine that has the results, if it is another one. */
  at = $state('');
  files = $state.raw<readonly ResultFile[]>([]);
  next = $state<number | null>(0);
  failure = $state.raw<Failure | null>(null);
  /** Whether the node can open the folder in a file manager. */
  canReveal = $state(false);
  /** Whether the machine that has the results expects more, or did not answer. */
  isIncomplete = $state(false);
  #requests = 0;

  /** Loads the next page, or starts again if `from` is 0. */
  async read(client: SkeinClient, selector: string, from: number): Promise<void> {
    const request = (this.#requests += 1);
    try {
      const {
        folder,
        at,
        files,
        next,
        canReveal = false,
        isIncomplete = false,
      } = await client.results.list({ selector, from });
      this.folder = folder;
      this.canReveal = canReveal;
      this.at = at?.name ?? '';
      this.files = from === 0 ? files : this.files.concat(files);
      this.next = next;
      this.isIncomplete = isIncomplete;
      this.failure = null;
    } catch (error) {
      // A request to a sleeping machine may time out after a later one has succeeded.
      if (request !== this.#requests) return;
      this.failure = failureOf(error);
      this.isIncomplete = this.failure.code === 'peer-unreachable';
    }
  }
}

/** Reads a result's bytes from offset `from` up to `to`, or to its end if that comes first. */
export async function readResult(client: SkeinClient, ref: ResultRef, to: number, from = 0): Promise<Blob> {
  const pieces: Uint8Array<ArrayBuffer>[] = [];
  for (let offset = from; offset < to;) {
    const { base64, totalBytes } = await client.results.read({
      ...ref,
      offset,
      bytesMax: Math.min(pieceBytes, to - offset),
    });
    const piece = decodeBase64(base64);
    pieces.push(piece);
    offset += piece.length;
    if (piece.length === 0 || offset >= totalBytes) break;
  }
  return new Blob(pieces);
}

/** Uses a loop, because `Uint8Array.from` blocks the page for 0.1 s per MiB. */
function decodeBase64(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** Saves results as an ordinary browser download, or through the desktop app's dialog. */
export async function saveResults(client: SkeinClient, wanted: ResultSelection): Promise<void> {
  const { ticket } = await client.results.download(wanted);
  if (window.skein)
    return window.skein.saveResult(ticket, 'path' in wanted ? readableName(wanted.path) : `job-${wanted.selector}.zip`);
  const link = document.createElement('a');
  link.href = `${resultPath}${ticket}`;
  link.download = '';
  link.click();
}
