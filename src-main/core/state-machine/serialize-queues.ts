import { messagesPerBlock, type Queue } from '../queues/queue.ts';
import type { QueueMessage } from '../queues/records.ts';
import { toCanonicalJson } from './canonical-json.ts';
import type { TextPart } from '../machine/lazy-text.ts';

/**
 * Serialises queues as consecutive JSON fragments, in the order given. A block keeps its messages and the length of their text:
 * measuring a hundred thousand at once would delay heartbeats, and keeping the text would double their memory.
 */
export function serializeQueues(queues: readonly Queue[]): readonly TextPart[] {
  const texts: TextPart[] = [];
  for (const queue of queues) {
    const { messages: _messages, ...rest } = queue.toSnapshot();
    texts.push(`${texts.length === 0 ? '[' : ','}${toCanonicalJson(rest).slice(0, -1)},"messages":[`);
    const blocks = [...queue.blocks.keys()].map((block) => blockText(queue, block)).filter((text) => text.length > 0);
    texts.push(...blocks.flatMap((text, at) => (at === 0 ? [text] : [',', text])), ']}');
  }
  return [...texts, ']'];
}

/** Serialises up to `blocksMax` uncached blocks ahead of the next snapshot. Returns how many it serialised. */
export function precomputeMessageBlocks(queues: readonly Queue[], blocksMax: number): number {
  let done = 0;
  for (const queue of queues)
    for (const [block, text] of queue.blocks) {
      if (done >= blocksMax) return done;
      if (text !== null) continue;
      blockText(queue, block);
      done += 1;
    }
  return done;
}

/**
 * Serialises the blocks that messages from `firstId` on have filled, because a queue that fills quickly outruns any
 * timer.
 */
export function precomputeFilledBlocks(queue: Queue, firstId: number): void {
  const open = Math.floor(queue.nextId / messagesPerBlock);
  for (let block = Math.floor(firstId / messagesPerBlock); block < open; block++) blockText(queue, block);
}

function blockText(queue: Queue, block: number): TextPart {
  const cached = queue.blocks.get(block);
  if (cached !== undefined && cached !== null) return cached;
  const messages: QueueMessage[] = [];
  for (let id = block * messagesPerBlock; id < (block + 1) * messagesPerBlock; id++) {
    const message = queue.get(id);
    if (message !== null) messages.push(message);
  }
  const toString = (): string => toCanonicalJson(messages).slice(1, -1);
  const text = { length: toString().length, toString };
  if (text.length === 0) queue.blocks.delete(block);
  else queue.blocks.set(block, text);
  return text;
}
