/**
 * A side effect that a protocol state machine asks its host to perform, in order. The order is the durability rule of
 * the whole system: nothing after a `persist` leaves this node before the records (`facts`) of that `persist` are on
 * disk.
 */
export type Effect<Peer, Message, Fact, Event, Timer extends string> =
  /** A write barrier: no later `send` or `emit` leaves this node until these records are on disk. */
  | { readonly type: 'persist'; readonly facts: readonly Fact[] }
  /** Written in order with persisted records, but nothing waits for the write: losing it costs only time. */
  | { readonly type: 'record'; readonly facts: readonly Fact[] }
  /** A message to this node itself arrives as an input once all earlier records are on disk. */
  | { readonly type: 'send'; readonly to: Peer; readonly message: Message }
  /** Replaces a timer of the same name. */
  | { readonly type: 'set-timer'; readonly timer: Timer; readonly afterMs: number }
  | { readonly type: 'cancel-timer'; readonly timer: Timer }
  | { readonly type: 'emit'; readonly event: Event };
