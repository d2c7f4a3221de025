import type { Job } from '../../../shared/contract/tasks.ts';
import type { CliContext } from './cli-context.ts';

const noticeAfterMs = 2_000;

/** Says what a command waits for: after two seconds, and again whenever there is a new reason. */
export class WaitNotice {
  readonly #say: (text: string) => void;
  readonly #said = new Set<string>();
  #text = '';
  #timer: NodeJS.Timeout | undefined;

  constructor(say: (text: string) => void) {
    this.#say = say;
  }

  get hasSpoken(): boolean {
    return this.#said.size > 0;
  }

  /** An empty text: it does not wait any more. */
  update(text: string): void {
    this.#text = text;
    if (text === '') {
      clearTimeout(this.#timer);
      this.#timer = undefined;
    } else this.#timer ??= setTimeout(() => this.#speak(), noticeAfterMs);
  }

  #speak(): void {
    this.#timer = undefined;
    // A count or a time that changes is no new reason.
    const reason = this.#text.replace(/\b\d[\d.]*( ?\w+)?/g, '');
    if (!this.#said.has(reason)) this.#say(this.#text);
    this.#said.add(reason);
  }
}

/** Passes items on, and says `text` if the first takes more than two seconds. */
export async function* notingWait<Item>(
  context: CliContext,
  text: string,
  items: AsyncIterable<Item>,
): AsyncGenerator<Item> {
  const notice = new WaitNotice((words) => context.note(words));
  notice.update(text);
  try {
    for await (const item of items) {
      notice.update('');
      yield item;
    }
  } finally {
    notice.update('');
  }
}

export const jobWaitWords = ({ id, reason, hint, delivery }: Job): string =>
  `Waiting for job ${id}: ${(delivery?.error || reason).replace(/\.$/, '')}. ${hint ?? `More: skein explain ${id}`}`;

/** For a command that needs a majority: says once that there is none, from two seconds on. Returns the function that ends this. */
export function watchMajority(context: CliContext): () => void {
  let isOver = false;
  const check = async (): Promise<void> => {
    const { view } = await (await context.node()).client.swarm.overview();
    if (isOver || view.swarm === null) return;
    if (view.state !== 'no-quorum') return void timer.refresh();
    const missing = view.quorum.voters.filter(({ reachable }) => !reachable).map(({ node }) => node.name);
    context.note(
      missing.length === 0
        ? view.message
        : `Waiting for a majority of the voters. Turn on ${missing.join(' or ')}; if gone for good: skein recover`,
    );
  };
  // If the node cannot be asked, the command itself fails and says so.
  const timer = setTimeout(() => void check().catch(() => undefined), noticeAfterMs).unref();
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}
