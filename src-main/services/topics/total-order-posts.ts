import { kvKey, slot, type NodeId } from '../../../shared/domain/ids.ts';
import { revisionOf, type KvChange, type KvEntry } from '../../core/kv/records.ts';
import { prefixRange } from '../../core/kv/sorted-keys.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { Replica } from '../replica/replica.ts';
import type { PostItem } from './topic-history.ts';
import type { Call } from '../../api/service-interfaces.ts';
import { proposeFenced } from '../replica/propose-fenced.ts';

const keyPrefix = 'skein/topics/';

export interface TotalOrderPostsOptions {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly onPost: (topic: string, item: PostItem) => void;
}

/**
 * Publishes and receives posts with the order `total`. They are not broadcast: each is a write to the topic's key in the
 * key-value store, so the consensus log orders them.
 */
export class TotalOrderPosts {
  readonly #options: TotalOrderPostsOptions;
  #lastReadRevision = 0;
  #unsubscribe: (() => void) | null = null;

  constructor(options: TotalOrderPostsOptions) {
    this.#options = options;
  }

  start(): void {
    this.#readRetainedChanges();
    this.#unsubscribe = this.#options.replica.onEvent((event) => this.#onEvent(event));
  }

  stop(): void {
    this.#unsubscribe?.();
  }

  /** Returns the post's number, which is the revision of its write. */
  async publish(topic: string, body: string, call: Call): Promise<number> {
    const { self, replica } = this.#options;
    const put = { type: 'put', key: kvKey(keyPrefix + topic), value: body, session: null } as const;
    const command = {
      type: 'kv-transacted',
      by: self,
      compares: [],
      thenOperations: [put],
      elseOperations: [],
    } as const;
    const answer = await proposeFenced(replica, command, call);
    return answer.type === 'kv-transacted' ? answer.revision : 0;
  }

  /** The topics that have had such a post, and whose names start with `prefix`. */
  topicsStartingWith(prefix: string): readonly string[] {
    const { kv } = this.#options.replica.state();
    return kv.list(prefixRange(keyPrefix + prefix), kv.size).map(({ key }) => key.slice(keyPrefix.length));
  }

  /** A topic's latest such post; null if it has had none. */
  latestOf(topic: string): PostItem | null {
    const entry = this.#options.replica.state().kv.get(kvKey(keyPrefix + topic));
    return entry === null ? null : postOf(entry);
  }

  #onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#readRetainedChanges();
    if (event.type !== 'applied') return;
    for (const stateEvent of event.events) if (stateEvent.type === 'kv-changed') this.#read(stateEvent.changes);
  }

  /** Reads all key changes that the log still has and this machine has not read yet. */
  #readRetainedChanges(): void {
    const { kv } = this.#options.replica.state();
    const from = slot(Math.max(kv.oldestRevision, this.#lastReadRevision + 1));
    this.#read(kv.changesFrom(from, Number.MAX_SAFE_INTEGER) ?? []);
  }

  #read(changes: readonly KvChange[]): void {
    for (const change of changes) {
      this.#lastReadRevision = Math.max(this.#lastReadRevision, revisionOf(change));
      if (change.type !== 'put' || !change.entry.key.startsWith(keyPrefix)) continue;
      this.#options.onPost(change.entry.key.slice(keyPrefix.length), postOf(change.entry));
    }
  }
}

function postOf({ by: sender, at, revision: number, value: body, version: totalCount }: KvEntry): PostItem {
  return { type: 'post', order: 'total', post: null, sender, at, number, body, totalCount };
}
