import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';

const lineBytesMax = 100;

/** The file that the holders of one lock append to. Each line is a fencing token and a machine name. */
export class TokenLog {
  readonly file: string;

  constructor(file: string) {
    this.file = file;
  }

  /** Returns the last writer and the file size, or null if nothing was written. */
  latest(): { readonly token: number; readonly machine: string; readonly bytes: number } | null {
    if (!existsSync(this.file)) return null;
    const descriptor = openSync(this.file, 'r');
    try {
      const bytes = fstatSync(descriptor).size;
      const end = Buffer.alloc(Math.min(bytes, lineBytesMax));
      readSync(descriptor, end, 0, end.length, bytes - end.length);
      const [token = '', machine = ''] = end.toString().trimEnd().split('\n').at(-1)?.split(' ') ?? [];
      return bytes === 0 ? null : { token: Number(token), machine, bytes };
    } finally {
      closeSync(descriptor);
    }
  }

  /** Reports writers that outlived their lock: those that wrote after a holder with a higher token. */
  check(): { readonly holders: number; readonly violations: readonly string[] } {
    const lines = existsSync(this.file) ? readFileSync(this.file, 'utf8').trimEnd().split('\n') : [];
    const late = new Map<string, number>();
    let newest = 0;
    for (const line of lines) {
      const token = Number(line.split(' ')[0]);
      if (token < newest) late.set(line, (late.get(line) ?? 0) + 1);
      newest = Math.max(newest, token);
    }
    const violations = [...late].map(([who, count]) => `${who} wrote ${count} lines after the next holder had begun`);
    return { holders: new Set(lines).size, violations };
  }
}
