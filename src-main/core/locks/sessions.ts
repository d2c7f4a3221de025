import { membersMax } from '../machine/limits.ts';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { compareText, type NodeId, type SessionId, type WallTime } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';

/**
 * One run of a node process, as recorded in the log. `Capacity` is the machine's task capacity, which is opaque to this
 * module.
 */
export interface Session<Capacity> {
  readonly id: SessionId;
  readonly node: NodeId;
  /** The machine's display name. */
  readonly name: string;
  /** How long after the last renewal the coordinator may propose the session's expiry. */
  readonly ttlMs: number;
  /** The number of the last renewal; 0 before the first. */
  readonly renewal: number;
  /** Wall time on the machine that opened the session; for display only. */
  readonly openedAt: WallTime;
  readonly capacity: Capacity;
}

/** Every session that is alive in the log: at most one per machine, `membersMax` in all. */
export class Sessions<Capacity> {
  readonly #byId = new Map<SessionId, Session<Capacity>>();
  readonly #byNode = new Map<NodeId, SessionId>();
  /** Cached session ids sorted by machine; null after a change. */
  #order: readonly SessionId[] | null = null;

  get size(): number {
    return this.#byId.size;
  }

  get(id: SessionId): Session<Capacity> | null {
    return this.#byId.get(id) ?? null;
  }

  /** The session of that machine's current run, if it has one. */
  ofNode(node: NodeId): Session<Capacity> | null {
    const id = this.#byNode.get(node);
    return id === undefined ? null : this.get(id);
  }

  /** Sorted by machine, so that it is the same list before and after a snapshot. */
  list(): readonly Session<Capacity>[] {
    this.#order ??= [...this.#byNode].sort(([left], [right]) => compareText(left, right)).map(([, id]) => id);
    return this.#order.map((id) => this.#byId.get(id)).filter((session) => session !== undefined);
  }

  /**
   * Opens a session and returns the session it replaces, which ends with this call. Opening an already open session
   * changes nothing and returns null. Fails as `precondition-failed` when a later run of that machine is alive, and as
   * `limit-reached`.
   */
  open(session: Session<Capacity>): Result<Session<Capacity> | null> {
    const known = this.#byId.get(session.id);
    if (known !== undefined) {
      return known.node === session.node
        ? ok(null)
        : fail(
            'precondition-failed',
            msgToStore('stored.foreignSession', { id: session.id }),
            msgToStore('stored.restartNode'),
          );
    }
    const earlier = this.ofNode(session.node);
    if (earlier !== null && isLaterRun(earlier.id, session.id)) {
      return fail(
        'precondition-failed',
        msgToStore('stored.supersededSession', { id: session.id, newer: earlier.id }),
        msgToStore('stored.checkHomeUsedOnce'),
      );
    }
    if (earlier === null && this.#byId.size >= membersMax) {
      return fail(
        'limit-reached',
        msgToStore('stored.tooManySessions', { max: membersMax }),
        msgToStore('stored.waitForSession'),
      );
    }
    if (earlier !== null) this.end(earlier.id);
    this.#byId.set(session.id, session);
    this.#byNode.set(session.node, session.id);
    this.#order = null;
    return ok(earlier);
  }

  /** Records a renewal. A number not above the last one is stale and ignored. */
  renew(id: SessionId, renewal: number): Result<null> {
    const session = this.#byId.get(id);
    if (session === undefined) return sessionNotAlive(id);
    if (renewal > session.renewal) this.#byId.set(id, { ...session, renewal });
    return ok(null);
  }

  setCapacity(id: SessionId, capacity: Capacity): Result<null> {
    const session = this.#byId.get(id);
    if (session === undefined) return sessionNotAlive(id);
    this.#byId.set(id, { ...session, capacity });
    return ok(null);
  }

  /** Removes and returns a session, or returns null if it was not alive. */
  end(id: SessionId): Session<Capacity> | null {
    const session = this.#byId.get(id);
    if (session === undefined) return null;
    this.#byId.delete(id);
    this.#byNode.delete(session.node);
    this.#order = null;
    return session;
  }
}

/** The failure for any command of a session that has ended. */
export const sessionNotAlive = (id: SessionId): ReturnType<typeof fail> =>
  fail('not-found', msgToStore('stored.sessionEnded', { id }), msgToStore('stored.openNewSession'));

/** Whether both sessions come from the same state directory and `left` is the later run. */
function isLaterRun(left: SessionId, right: SessionId): boolean {
  const leftBoot = parseSessionId(left);
  const rightBoot = parseSessionId(right);
  return leftBoot !== null && rightBoot !== null && leftBoot.of === rightBoot.of && leftBoot.boot > rightBoot.boot;
}

/** Splits `<NodeId>#<incarnation>.<boot>`; null for an id of another form, which then never counts as earlier. */
function parseSessionId(id: SessionId): { readonly of: string; readonly boot: number } | null {
  const dot = id.lastIndexOf('.');
  const boot = dot < 0 ? Number.NaN : Number(id.slice(dot + 1));
  return Number.isSafeInteger(boot) ? { of: id.slice(0, dot), boot } : null;
}
