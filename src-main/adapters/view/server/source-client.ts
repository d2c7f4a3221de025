import type { SourceAnswer, SourceCall } from '../messages.ts';

/** The rest of a view's reads are queued, which bounds the content that is in memory on its way. */
const transfersMax = 16;

interface PendingCall {
  readonly call: SourceCall;
  readonly finish: (answer: SourceAnswer) => void;
}

const isTransfer = ({ method }: SourceCall): boolean => method === 'read' || method === 'readAhead';

/** The server's side of a view's source. A call that fails is never answered: the node fails the view instead. */
export class SourceClient {
  readonly #send: (id: number, call: SourceCall) => void;
  readonly #pending = new Map<number, PendingCall>();
  readonly #byKey = new Map<string, Promise<void>>();
  #queued: PendingCall[] = [];
  #transfers = 0;
  #lastId = 0;

  constructor(send: (id: number, call: SourceCall) => void) {
    this.#send = send;
  }

  /** Resolves after `store` has taken the answer. */
  call<Call extends SourceCall>(call: Call, store: (answer: SourceAnswer<Call>) => void): Promise<void> {
    return new Promise((resolve) => {
      const finish = (answer: SourceAnswer): void => resolve(store(answer as SourceAnswer<Call>));
      if (isTransfer(call) && this.#transfers >= transfersMax) this.#queued.push({ call, finish });
      else this.#start({ call, finish });
    });
  }

  /** Like `call`, but joins a call with the same key that is in progress. */
  shared<Call extends SourceCall>(key: string, call: Call, store: (answer: SourceAnswer<Call>) => void): Promise<void> {
    return this.#byKey.getOrInsertComputed(key, () =>
      this.call(call, (answer) => {
        this.#byKey.delete(key);
        store(answer);
      }),
    );
  }

  inProgress(key: string): Promise<void> | undefined {
    return this.#byKey.get(key);
  }

  /** Throws what the call's `store` throws. */
  receive(id: number, answer: SourceAnswer): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    if (isTransfer(pending.call)) {
      this.#transfers--;
      const next = this.#queued.shift();
      if (next !== undefined) this.#start(next);
    }
    pending.finish(answer);
  }

  /** Later answers are ignored. */
  abandon(): void {
    this.#pending.clear();
    this.#queued = [];
  }

  #start(pending: PendingCall): void {
    if (isTransfer(pending.call)) this.#transfers++;
    this.#pending.set(++this.#lastId, pending);
    this.#send(this.#lastId, pending.call);
  }
}
