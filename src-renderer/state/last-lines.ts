import type { SkeinClient } from '../../shared/contract/client.ts';
import { OutputLines, plainText } from '../format/output-lines.ts';

const tailBytes = 2_048;
const linesMax = 6;

/** The last lines of a task's error output, or else of its standard output. Reads no more than their end. */
export async function readLastLines(readOutput: SkeinClient['tasks']['readOutput'], selector: string): Promise<string> {
  for (const only of ['stderr', 'stdout'] as const) {
    const { totalBytes } = await readOutput({ selector, only, bytesMax: 1 });
    if (totalBytes === 0) continue;
    const from = { stdout: 0, stderr: 0, order: 0, [only]: Math.max(0, totalBytes - tailBytes) };
    const lines = new OutputLines();
    for (const { text } of (await readOutput({ selector, only, from })).parts) lines.write(only, text);
    return plainText(lines.all.slice(-linesMax)).trimEnd();
  }
  return '';
}
