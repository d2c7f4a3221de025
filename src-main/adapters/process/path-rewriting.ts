import { Transform } from 'node:stream';
import type { PathRewrite } from '../../ports/process-runner.ts';

/** Replaces a folder in a stream of text, even across chunks. From the first zero byte on, the stream is left as it is. */
export function pathRewriter(rewrite: PathRewrite): Transform {
  const [from = '', to = ''] = [rewrite.from, rewrite.to].map((path) => Buffer.from(path).toString('latin1'));
  let held = '';
  let isBinary = false;
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      isBinary ||= chunk.includes(0);
      const text = held + chunk.toString('latin1');
      const parts = isBinary ? [text] : text.split(from);
      const last = parts.pop() ?? '';
      let end = isBinary ? last.length : Math.max(0, last.length - from.length + 1);
      while (!from.startsWith(last.slice(end))) end++;
      held = last.slice(end);
      done(null, Buffer.from([...parts, last.slice(0, end)].join(to), 'latin1'));
    },
    flush: (done) => done(null, Buffer.from(held, 'latin1')),
  });
}

/** Replaces the folder only where a line number follows. In a terminal, prompts and editors rely on the width of their text. */
export const rewriteLocations = (text: string, { from, to }: PathRewrite): string =>
  text
    .split(from)
    .reduce((before, after) => before + (/^[\\/][^\s:]*([:(]\d|", line )/.test(after) ? to : from) + after);
