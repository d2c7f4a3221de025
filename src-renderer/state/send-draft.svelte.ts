import { FailureError, makeFailure, type Failure } from '../../shared/domain/failure.ts';
import { transferTextCharsMax } from '../../shared/domain/user-transfer.ts';
import { t } from '../../shared/language/i18n.ts';
import { abandonedAfterMs, type PickedEntry } from './chosen-files.ts';
import { BrowserUpload, forgetUpload, type NodeUploadClient } from './browser-upload.svelte.ts';
import { entriesAtNewPaths } from './new-entries.ts';
import { StoredValue } from './stored-value.svelte.ts';

interface Recipient {
  readonly id: string;
  /** Whether the transfer waits if the machine is offline. */
  readonly wait: boolean;
}

/** The state of the Send form. It survives navigation to another page, and its text also a reload. */
export class SendDraft {
  readonly #kept = new StoredValue<string>('sessionStorage', 'send');
  #text = $state(this.#kept.value ?? '');
  /** The texts that have left the form but not yet reached the node. A reload returns them to the form. */
  readonly #leaving = new Set<{ readonly text: string }>();
  chosen = $state.raw<readonly PickedEntry[]>([]);
  /** The browser's running uploads to the node, which precede sending, with the id of each one's recipient. */
  uploads = $state.raw<readonly { readonly to: string; readonly files: BrowserUpload }[]>([]);
  #addedAt = 0;

  get text(): string {
    return this.#text;
  }

  set text(text: string) {
    this.#text = text;
    this.#kept.value = joinTexts([...Array.from(this.#leaving, (leaving) => leaving.text), text]);
  }

  get isAbandoned(): boolean {
    return Date.now() - this.#addedAt > abandonedAfterMs;
  }

  get isEmpty(): boolean {
    return this.text.trim() === '' && this.chosen.length === 0;
  }

  get isTooLong(): boolean {
    return this.text.length > transferTextCharsMax;
  }

  /** Why the chosen files cannot be sent. */
  get refusal(): Failure | null {
    return refusalOf(this.chosen);
  }

  add(chosen: readonly PickedEntry[], replaces = false): void {
    if (replaces) this.chosen = [];
    this.#addedAt = Date.now();
    this.chosen = [...this.chosen, ...entriesAtNewPaths(this.chosen, chosen)];
  }

  remove(one: PickedEntry): void {
    this.chosen = this.chosen.filter((other) => other !== one);
  }

  /**
   * Sends what the form holds now, and empties it at once for the next transfer. Whatever is not sent, because of a
   * failure or a cancelled upload, returns to the form.
   */
  async send(node: NodeUploadClient, to: Recipient): Promise<void> {
    let { text, chosen } = this;
    const leaving = { text };
    this.#leaving.add(leaving);
    this.text = '';
    this.chosen = [];
    try {
      // Files with a path and uploads cannot be parts of one transfer.
      for (const group of Map.groupBy(chosen, ({ place }) => place === null).values()) {
        if (!(await this.sendFiles(node, to, group))) return;
        chosen = chosen.filter((one) => !group.includes(one));
      }
      if (text.trim() !== '')
        await node.client.sending.send({ to: to.id, wait: to.wait, content: { type: 'text', text } });
      text = '';
    } finally {
      this.#leaving.delete(leaving);
      this.text = joinTexts([text, this.text]);
      this.chosen = [...chosen, ...entriesAtNewPaths(chosen, this.chosen)];
      if (chosen.length > 0) this.#addedAt = Date.now();
    }
  }

  /** Sends files by path if all have one, and otherwise uploads them first. Resolves to false if that is cancelled. */
  async sendFiles(node: NodeUploadClient, { id, wait }: Recipient, chosen: readonly PickedEntry[]): Promise<boolean> {
    const paths = chosen.flatMap(({ place }) => place ?? []);
    if (paths.length === chosen.length) {
      await node.client.sending.send({ to: id, wait, content: { type: 'files', cwd: '/', paths } });
      return true;
    }
    const refusal = refusalOf(chosen);
    if (refusal !== null) throw new FailureError(refusal);
    const files = new BrowserUpload(entriesAtNewPaths([], chosen));
    if (!(await this.#upload(node, id, files))) return false;
    await node.client.sending.send({ to: id, wait, content: { type: 'upload', upload: files.upload } });
    return true;
  }

  async #upload(node: NodeUploadClient, to: string, files: BrowserUpload): Promise<boolean> {
    this.uploads = [...this.uploads, { to, files }];
    try {
      await files.run(node.upload);
      return true;
    } catch (error) {
      forgetUpload(node.client, files.upload);
      if (files.isGivenUp) return false;
      throw error;
    } finally {
      this.uploads = this.uploads.filter((running) => running.files !== files);
    }
  }
}

const joinTexts = (texts: readonly string[]): string => texts.filter((text) => text !== '').join('\n');

/** Git records links and executable bits, which a browser does not reveal, so a repository would arrive changed. */
function refusalOf(chosen: readonly PickedEntry[]): Failure | null {
  const holder = chosen.find(({ parts }) => parts.some(({ path }) => path.split('/').includes('.git')));
  if (holder === undefined) return null;
  return makeFailure('bad-input', t('send.repositoryRefused', { name: holder.name }), t('send.repositoryRefusedHint'));
}
