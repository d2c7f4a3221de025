import { transferTextCharsMax } from '../../shared/domain/user-transfer.ts';
import { abandonedAfterMs, type PickedEntry } from './chosen-files.ts';
import { BrowserUpload, type NodeUploadClient } from './browser-upload.svelte.ts';

/** The state of the Send form. It survives navigation to another page. */
export class SendDraft {
  text = $state('');
  chosen = $state.raw<readonly PickedEntry[]>([]);
  /** The browser's upload to the node, which precedes sending; null if none is running. */
  handing = $state.raw<{ readonly to: string; readonly files: BrowserUpload } | null>(null);
  #addedAt = 0;

  get isAbandoned(): boolean {
    return Date.now() - this.#addedAt > abandonedAfterMs;
  }

  get isEmpty(): boolean {
    return this.text.trim() === '' && this.chosen.length === 0;
  }

  get isTooLong(): boolean {
    return this.text.length > transferTextCharsMax;
  }

  add(chosen: readonly PickedEntry[], replaces = false): void {
    if (replaces) this.chosen = [];
    this.#addedAt = Date.now();
    const names = new Set(chosen.map(({ name }) => name));
    this.chosen = [...this.chosen.filter(({ name }) => !names.has(name)), ...chosen];
  }

  remove(one: PickedEntry): void {
    this.chosen = this.chosen.filter((other) => other !== one);
  }

  /** Sends the files and the text, and then clears the draft. */
  async send(node: NodeUploadClient, to: { readonly id: string; readonly name: string }, wait: boolean): Promise<void> {
    if (this.chosen.length > 0) await this.sendFiles(node, to, this.chosen, wait);
    this.chosen = [];
    if (this.text.trim() !== '')
      await node.client.sending.send({ to: to.id, wait, content: { type: 'text', text: this.text } });
    this.text = '';
  }

  /** Sends files by path if all have one, and otherwise uploads them to the node first. */
  async sendFiles(
    node: NodeUploadClient,
    to: { readonly id: string; readonly name: string },
    chosen: readonly PickedEntry[],
    wait: boolean,
  ): Promise<void> {
    const paths = chosen.flatMap(({ place }) => place ?? []);
    if (paths.length === chosen.length) {
      await node.client.sending.send({ to: to.id, wait, content: { type: 'files', cwd: '/', paths } });
      return;
    }
    const files = new BrowserUpload(chosen);
    this.handing = { to: to.name, files };
    try {
      await files.run(node.upload);
      await node.client.sending.send({ to: to.id, wait, content: { type: 'upload', upload: files.upload } });
    } finally {
      this.handing = null;
    }
  }
}
