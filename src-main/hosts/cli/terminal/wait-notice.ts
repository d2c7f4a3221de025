import type { Job } from '../../../../shared/contract/job-views.ts';
import type { CliContext } from '../cli-context.ts';

const noticeAfterMs = 2_000;

/** Reports what a command is waiting for: after two seconds, and again whenever the reason changes. */
export class WaitNotice {
  readonly #print: (text: string) => void;
  readonly #shownReasons = new Set<string>();
  #text = '';
  #timer: NodeJS.Timeout | undefined;

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  get wasShown(): boolean {
    return this.#shownReasons.size > 0;
  }

  /** Sets the current reason for waiting; an empty text means that the wait is over. */
  update(text: string): void {
    this.#text = text;
    if (text === '') {
      clearTimeout(this.#timer);
      this.#timer = undefined;
    } else this.#timer ??= setTimeout(() => this.#show(), noticeAfterMs);
  }

  #show(): void {
    this.#timer = undefined;
    // Ignore numbers, so that a changing count or time does not count as a new reason.
    const reason = this.#text.replace(/\b\d[\d.]*( ?\w+)?/g, '');
    if (!this.#shownReasons.has(reason)) this.#print(this.#text);
    this.#shownReasons.add(reason);
  }
}

/** Yields `items` unchanged, printing `text` if the first one takes more than two seconds. */
export async function* withWaitNotice<Item>(
  context: CliContext,
  text: string,
  items: AsyncIterable<Item>,
): AsyncGenerator<Item> {
  const notice = new WaitNotice((message) => context.note(message));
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

export const formatJobWait = ({ id, reason, hint, delivery }: Job): string =>
  `Waiting for job ${id}: ${(delivery?.error || reason).replace(/\.$/, '')}. ${hint ?? `More: skein explain ${id}`}`;

/** Warns once if the swarm has no majority, checking every two seconds. Returns a function that stops checking. */
export function warnIfNoMajority(context: CliContext): () => void {
  let isOver = false;
  let hadMajority = false;
  const check = async (): Promise<void> => {
    const { view } = await (await context.node()).client.swarm.overview();
    if (isOver || view.swarm === null) return;
    // A machine that has just woken up needs a moment to find the others again.
    const mayBeWaking = hadMajority;
    hadMajority = view.state !== 'no-quorum';
    if (hadMajority || mayBeWaking) return void timer.refresh();
    const missing = view.quorum.voters.filter(({ reachable }) => !reachable).map(({ node }) => node.name);
    context.note(
      missing.length === 0
        ? view.message
        : `Waiting for a majority of the voters. Turn on ${missing.join(' or ')}; if gone for good: skein recover`,
    );
  };
  // If the node is unreachable, the command itself fails and reports that.
  const timer = setTimeout(() => void check().catch(() => undefined), noticeAfterMs).unref();
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}
