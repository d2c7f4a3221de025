import { randomUUID } from 'node:crypto';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { FailureError, toFailure, unwrapResult, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { nodeId, type ContentHash, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { isTransferFinished } from '../../../shared/domain/user-transfer.ts';
import { isSameText, joined, sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredTransfer } from '../../formats/job-records.ts';
import type { RequestOf, ResponseOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import { filesOf } from '../../formats/staged-entries.ts';
import { stillBeingWrittenWarning } from '../../os/wait-for-writers.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause } from '../common/backoff.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { expireSoon } from '../common/retention-periods.ts';
import type { FileSelection } from '../files/inputs/file-selection.ts';
import { referenceEntries } from '../files/inputs/source-files.ts';
import { storeEntries, waitForEntriesToSettle } from '../files/manifests/store-entries.ts';
import { measureSentFiles, readSentFileList, storeSentFileList, summarizeSentNames } from './file-list.ts';
import { serveInPlace } from './in-place-files.ts';
import { ProgressMeter } from './progress-meter.ts';
import { isTransferExpired, type TransferStore } from './transfer-store.ts';

/** Retry interval for a recipient that is offline. */
const retryMs = 2_000;
/** The most transfers that this machine may be sending at once. */
const activeTransfersMax = 100;
/** A transfer fails if its recipient is connected, but aborts the stream this many times without a response. */
const abortedTriesMax = 3;
const remarksMax = 20;

export interface TransferOutboxOptions {
  readonly self: NodeId;
  readonly transfers: TransferStore;
  readonly store: ContentStore;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly roleOf: (node: NodeId) => Role | null;
  readonly whyGone: (node: NodeId) => Failure;
  readonly nameOf: (node: NodeId) => string;
  readonly isConnected: (node: NodeId) => boolean;
  /** Why a transfer might reach a copy of its recipient; null if it would not. */
  readonly whyAmbiguous: (node: NodeId) => Promise<Text | null>;
  /** Whether the disk has space for `bytes`. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
}

/** The content of a transfer: a text, or files on this machine. */
export type TransferPayload =
  | { readonly type: 'text'; readonly text: string }
  | {
      readonly type: 'files';
      readonly selection: FileSelection;
      /**
       * Set if the files are temporary copies that may be moved. Called to delete them once they are stored, or never
       * will be.
       */
      readonly spare?: () => Promise<void>;
    };

/**
 * The outcome of a transfer request: the recipient was unreachable (`away`), aborted without a response (`nothing`), or
 * responded (`something`).
 */
type RequestOutcome = 'away' | 'nothing' | 'something';

/** Sends files and texts to the users of other machines, and retains the files until they have arrived. */
export class TransferOutbox {
  readonly #options: TransferOutboxOptions;
  readonly #stopping = new AbortController();
  /** Aborts the operation currently running for each transfer, by id. */
  readonly #work = new Map<number, AbortController>();
  /** Why transfers wait for a disk, by id. */
  readonly #waits = new Map<number, Text>();

  constructor(options: TransferOutboxOptions) {
    this.#options = options;
  }

  /** Resumes the transfers that were in progress when the node stopped. */
  start(): void {
    for (const { shown, settled, list } of this.#options.transfers.list()) {
      if (shown.incoming || settled) continue;
      if (shown.text === null && list === null) this.#fail(shown.id, interrupted);
      else void this.#deliver(shown.id);
    }
  }

  stop(): void {
    this.#stopping.abort();
    for (const work of this.#work.values()) work.abort();
  }

  /** Throws a FailureError if nothing can be sent to `to` now. */
  check(to: NodeId, mayWait: boolean): void {
    const refusal = this.#refusal(to, mayWait);
    if (refusal !== null) throw new FailureError(refusal);
  }

  /** Starts a transfer and returns its id. Throws `precondition-failed` while the recipient has a copy. */
  async send(to: NodeId, payload: TransferPayload): Promise<number> {
    const { transfers, nameOf, isConnected, whyAmbiguous } = this.#options;
    const ambiguity = await whyAmbiguous(to);
    if (ambiguity !== null) throw new FailureError(makeFailure('precondition-failed', ambiguity));
    const isText = payload.type === 'text';
    const chosen = isText ? [] : payload.selection.entries;
    const files = chosen.filter((entry) => entry.type === 'file');
    const { shown } = await transfers.add(
      {
        incoming: false,
        machine: { id: to, name: nameOf(to) },
        text: isText ? payload.text : null,
        ...summarizeSentNames(chosen),
        fileCount: files.length,
        bytes: isText ? Buffer.byteLength(payload.text) : files.reduce((sum, file) => sum + file.bytes, 0),
        state: isText ? (isConnected(to) ? 'asked' : 'away') : 'reading',
        seen: true,
      },
      { key: randomUUID(), list: null },
    );
    if (isText) void this.#deliver(shown.id);
    else void this.#storeAndDeliver(shown.id, payload);
    return shown.id;
  }

  /** Cancels a transfer, on the recipient too. */
  async cancel(id: number): Promise<void> {
    const { transfers } = this.#options;
    const transfer = transfers.get(id);
    if (transfer === null || isTransferFinished(transfer.shown.state)) return;
    await transfers.change(id, { state: 'cancelled', settled: transfer.shown.state === 'reading' });
    this.#work.get(id)?.abort();
  }

  #refusal(to: NodeId, mayWait: boolean): Failure | null {
    const { self, transfers, roleOf, nameOf, isConnected } = this.#options;
    if (to === self) return makeFailure('bad-input', msg('transfer.ownMachine'), msg('transfer.chooseOtherMachine'));
    const forbidden = requests.offerTransfer.who(roleOf(self) ?? 'observer');
    if (forbidden !== null) return forbidden;
    if (
      transfers.list().filter(({ shown }) => !shown.incoming && !isTransferFinished(shown.state)).length >=
      activeTransfersMax
    )
      return makeFailure(
        'limit-reached',
        msg('transfer.tooManyTransfers', { max: activeTransfersMax }),
        msg('transfer.waitOrCancel'),
      );
    if (mayWait || isConnected(to)) return null;
    const hint = msg('transfer.waitForRecipient');
    return makeFailure('peer-unreachable', msg('messaging.machineAway', { machine: nameOf(to) }), hint);
  }

  /** Adds the files to the store, or only hashes them if space is short, then offers them to the recipient. */
  async #storeAndDeliver(
    id: number,
    { selection, spare }: TransferPayload & { readonly type: 'files' },
  ): Promise<void> {
    const { transfers, store, hasSpaceFor } = this.#options;
    const hold = store.hold();
    const reading = this.#newAbortController(id);
    const meter = new ProgressMeter(this.#options, id);
    try {
      const options = { hold, signal: reading.signal, mayMove: spare !== undefined };
      const progress = (bytes: number): void => meter.add(bytes);
      const unfinished = new Set<string>();
      const onUnstableFile = (path: string): void => void unfinished.add(path);
      const settled = options.mayMove
        ? selection.entries
        : await waitForEntriesToSettle(selection.entries, store.statReader, onUnstableFile);
      const bytes = options.mayMove
        ? 0
        : await store.stagingBytes(
            settled.filter((entry) => entry.type === 'file'),
            hold,
          );
      const isCopied = await hasSpaceFor(bytes);
      const inPlace = isCopied ? null : await referenceEntries(settled, store, { ...options, progress });
      const entries =
        inPlace?.entries ?? (await storeEntries(settled, store, { ...options, progress, onUnstableFile }));
      const sources = inPlace && unwrapResult(await store.putBytes(Buffer.from(JSON.stringify(inPlace.sources)), hold));
      const list = await storeSentFileList(entries, store, hold);
      if (transfers.get(id)?.shown.state !== 'reading') return;
      const remark = joined(
        [
          ...(isCopied ? [] : [msg('files.readInPlace', { size: byteAmount(bytes) })]),
          ...[...unfinished].map(stillBeingWrittenWarning),
          ...selection.remarks,
        ].slice(0, remarksMax),
        ' ',
      );
      const offered = { state: 'asked' as const, note: remark, arrived: 0 };
      await transfers.change(id, {
        ...measureSentFiles(entries),
        ...offered,
        remark,
        list: list.hash,
        sources: sources?.hash,
      });
      await spare?.();
      await this.#deliver(id, hold);
    } catch (error) {
      if (!reading.signal.aborted) this.#fail(id, toFailure(error));
    } finally {
      hold.release();
      await spare?.();
    }
  }

  /** Runs until the recipient knows the transfer's outcome, holding its blobs in the store meanwhile. */
  async #deliver(id: number, hold = this.#options.store.hold()): Promise<void> {
    const { transfers, store, logger } = this.#options;
    const settled = new AbortController();
    const serving = this.#serveInPlace(id, hold, settled.signal);
    try {
      const blobs = await this.#holdBlobs(transfers.get(id)?.list ?? null, hold);
      await this.#untilSettled(id);
      if (!this.#stopping.signal.aborted) await expireSoon(store, blobs);
    } catch (error) {
      logger.warn('an outgoing transfer failed', { id, reason: String(error) });
      this.#fail(id, toFailure(error));
    } finally {
      settled.abort();
      await serving;
      this.#work.delete(id);
      this.#waits.delete(id);
      hold.release();
    }
  }

  async #serveInPlace(id: number, hold: BlobPin, signal: AbortSignal): Promise<void> {
    const { transfers } = this.#options;
    const { sources, remark = '' } = transfers.get(id) ?? {};
    const isOver = (): boolean => isTransferFinished(transfers.get(id)?.shown.state ?? 'failed');
    if (sources === undefined || isOver()) return;
    const waits = async (reason: Text): Promise<void> => {
      if (isSameText(reason, this.#waits.get(id) ?? '') || isOver()) return;
      this.#waits.set(id, reason);
      await transfers.change(id, { note: reason || remark });
    };
    await serveInPlace(sources, { ...this.#options, hold, signal, waits }).catch(async (error: unknown) => {
      if (isOver()) return;
      // The transfer stays unsettled until it has been withdrawn from the recipient.
      await transfers.change(id, { state: 'failed', note: toFailure(error).message, bytesPerSecond: 0 });
      this.#work.get(id)?.abort();
    });
  }

  async #holdBlobs(list: ContentHash | null, hold: BlobPin): Promise<readonly ContentHash[]> {
    if (list === null) return [];
    hold.keep([list]);
    const blobs = filesOf(await readSentFileList(this.#options.store, list)).map(({ hash }) => hash);
    hold.keep(blobs);
    return [...blobs, list];
  }

  /** Reconnects to the recipient whenever the stream breaks, until the transfer is settled. */
  async #untilSettled(id: number): Promise<void> {
    const { transfers, clock, roleOf, whyGone } = this.#options;
    let abortedTries = 0;
    while (!this.#stopping.signal.aborted) {
      const transfer = transfers.get(id);
      if (transfer === null || transfer.settled) return;
      const { machine } = transfer.shown;
      if (roleOf(nodeId(machine.id)) === null) return this.#fail(id, whyGone(nodeId(machine.id)));
      if (isTransferExpired(transfer, clock.wall())) return this.#fail(id, expired);
      const attempt = this.#newAbortController(id);
      const outcome = await this.#sendRequest(transfer, attempt.signal);
      abortedTries = outcome === 'nothing' ? abortedTries + 1 : 0;
      if (abortedTries === abortedTriesMax) return this.#fail(id, recipientSilent(transfer.shown.machine.name));
      if (outcome === 'away' && !isTransferFinished(transfers.get(id)?.shown.state ?? 'failed'))
        await transfers.change(id, { state: 'away', bytesPerSecond: 0 });
      if (transfers.get(id)?.settled !== true) await pause(clock, retryMs, attempt.signal);
    }
  }

  /** Sends the transfer request and applies the recipient's status messages for as long as the stream lasts. */
  async #sendRequest(transfer: StoredTransfer, signal: AbortSignal): Promise<RequestOutcome> {
    const { id, machine } = transfer.shown;
    const to = nodeId(machine.id);
    const meter = new ProgressMeter(this.#options, id);
    let outcome = 'away' as RequestOutcome;
    try {
      await this.#options.rpc.exchange(requests.offerTransfer, to, toRequest(transfer), signal, async (exchange) => {
        outcome = 'nothing';
        await exchange.closeWrite();
        for (let status; (status = await exchange.next(requests.offerTransfer.response)) !== null;) {
          outcome = 'something';
          await this.#applyStatus(id, status, meter);
        }
      });
    } catch (error) {
      this.#options.logger.debug('lost the connection to the recipient of a transfer', { to, reason: String(error) });
    }
    if (signal.aborted) return 'something';
    return outcome === 'nothing' && !this.#options.isConnected(to) ? 'away' : outcome;
  }

  async #applyStatus(
    id: number,
    { state, arrived, failure, ...status }: ResponseOf<typeof requests.offerTransfer>,
    meter: ProgressMeter,
  ): Promise<void> {
    const { transfers } = this.#options;
    const transfer = transfers.get(id);
    if (transfer === null) return;
    if (failure !== undefined) return this.#fail(id, failure);
    const { shown, remark } = transfer;
    if (shown.state === 'failed') return transfers.change(id, { settled: isTransferFinished(state) });
    const note = (!isTransferFinished(state) && this.#waits.get(id)) || sentences(remark, status.note);
    // The transfer was just cancelled here, and the recipient did not know that when it sent this status.
    if (shown.state === 'cancelled' && !isTransferFinished(state)) return;
    if (state === 'coming') meter.setBytes(arrived);
    if (shown.state === state && isSameText(shown.note, note) && !isTransferFinished(state)) return;
    await transfers.change(id, {
      state,
      note,
      ...(isTransferFinished(state) ? { settled: true, arrived, bytesPerSecond: 0 } : {}),
    });
  }

  #newAbortController(id: number): AbortController {
    const work = new AbortController();
    if (this.#stopping.signal.aborted) work.abort();
    this.#work.set(id, work);
    return work;
  }

  #fail(id: number, { message, hint }: Failure): void {
    const { transfers } = this.#options;
    const note = sentences(message, hint);
    const ended = isTransferFinished(transfers.get(id)?.shown.state ?? 'failed');
    void transfers.change(id, { settled: true, bytesPerSecond: 0, ...(ended ? {} : { state: 'failed', note }) });
  }
}

function toRequest({ key, shown, list }: StoredTransfer): RequestOf<typeof requests.offerTransfer> {
  if (shown.state === 'cancelled' || shown.state === 'failed') return { key, type: 'withdrawn' };
  if (shown.text !== null) return { key, type: 'text', text: shown.text };
  if (list === null) throw new FailureError(interrupted);
  return { key, type: 'files', list };
}

const interrupted = makeFailure('cancelled', msg('transfer.stoppedWhileReading'), msg('transfer.sendAgain'));
const expired = makeFailure('timed-out', msg('transfer.expired'));
const recipientSilent = (name: string): Failure =>
  makeFailure('peer-unreachable', msg('transfer.recipientSilent', { name }), msg('join.checkSkeinRuns'));
