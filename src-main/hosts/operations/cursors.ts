import type { KvWatchFrame } from '../../../shared/contract/kv.ts';
import type { JobDetail } from '../../../shared/contract/job-views.ts';
import type { TopicEvent } from '../../../shared/contract/topics.ts';

/** How far a subscription has got. */
export interface Cursor<Frame = unknown> {
  /** Returns false for a frame that only repeats the subscription's start. */
  advance(frame: Frame): boolean;
  /** The fields of the input that resume from here. */
  position(): object;
  /** Whether a node that has not restarted would send some frames again. */
  readonly mayRepeat?: boolean;
}

class KeyCursor implements Cursor<KvWatchFrame> {
  #through = 0;

  advance({ through }: KvWatchFrame): boolean {
    this.#through = through;
    return true;
  }

  position = () => ({ fromRevision: this.#through + 1 });
}

class TopicCursor implements Cursor<TopicEvent> {
  mayRepeat = false;
  #read: Record<string, number> = {};
  #hasBegun = false;

  advance(event: TopicEvent): boolean {
    const isFirst = !this.#hasBegun;
    this.#hasBegun = true;
    if (event.type === 'listening') this.#read = { ...event.cursor };
    if (event.type !== 'post') return isFirst || event.type === 'missed';
    if (event.source === undefined) this.mayRepeat = true;
    else Object.assign(this.#read, event.cursor)[event.source] = event.number;
    return true;
  }

  position = () => ({ cursor: this.#read });
}

/** Stays with one job, even if the selector was `last`. */
class JobCursor implements Cursor<{ view: JobDetail }> {
  #selector: string;

  constructor(selector: string) {
    this.#selector = selector;
  }

  advance({ view }: { view: JobDetail }): boolean {
    this.#selector = `${view.job.id}${/\.\d+$/.exec(this.#selector)?.[0] ?? ''}`;
    return true;
  }

  position = () => ({ selector: this.#selector });
}

/** Opens the same port again, because clients know it, and to the same instances. */
class PortCursor implements Cursor<{ port?: number; pin?: object }> {
  #port: number | undefined;
  #pin: object | undefined;

  advance({ port, pin }: { port?: number; pin?: object }): boolean {
    const isRepeated = port !== undefined && this.#port !== undefined;
    this.#port ??= port;
    this.#pin ??= pin;
    return !isRepeated;
  }

  position = () => ({ port: this.#port, pin: this.#pin });
}

class OfferCursor implements Cursor<{ pinnedCallers?: object }> {
  #pinnedCallers: object | undefined;

  advance({ pinnedCallers }: { pinnedCallers?: object }): boolean {
    this.#pinnedCallers ??= pinnedCallers;
    return true;
  }

  position = () => ({ pinnedCallers: this.#pinnedCallers });
}

/** For a view, whose frames are whole, and for subscriptions whose position the node keeps. */
const noCursor: Cursor = { advance: () => true, position: () => ({}) };

/** Returns null for a single call, and for a subscription that must end with its node, such as a held lock. */
export function createCursor(procedure: string, input: unknown): Cursor | null {
  switch (procedure) {
    case 'kv.watch':
      return new KeyCursor();
    case 'topics.subscribe':
      return new TopicCursor();
    case 'tasks.watchOne':
      return new JobCursor((input as { selector?: string } | undefined)?.selector ?? '');
    case 'services.forward':
      return new PortCursor();
    case 'services.offer':
      return new OfferCursor();
    case 'queues.take':
    case 'mail.read':
    case 'consensus.watchLog':
    case 'files.watchQuestions':
      return noCursor;
    default:
      return procedure.endsWith('.watch') ? noCursor : null;
  }
}
