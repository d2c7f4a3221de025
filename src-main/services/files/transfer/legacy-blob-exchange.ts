import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import {
  FailureError,
  unwrapResult,
  failureError,
  makeFailure,
  type Failure,
} from '../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { blobsPerRequestMax } from '../../../formats/blob-requests.ts';
import { requests } from '../../../formats/requests.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import { isWithheld, type BlobAccessContext } from './private-lists.ts';
import type { Exchange } from '../../common/exchange.ts';

interface LegacyBlobExchangeOptions extends BlobAccessContext {
  readonly rpc: PeerRpc;
}

/**
 * The blob protocol below feature level 32: whole blobs, one after another, over a byte stream. All machines use it
 * until every one of them is updated.
 */
export class LegacyBlobExchange {
  readonly #options: LegacyBlobExchangeOptions;

  constructor(options: LegacyBlobExchangeOptions) {
    this.#options = options;
    options.rpc.serve(requests.legacyFetchBlobs, async ({ hashes }, exchange) => {
      for (const hash of hashes) await this.#send(exchange, hash);
    });
  }

  /** Returns why a blob could not be fetched; null once all are in the store. */
  async fetch(source: NodeId, hashes: readonly ContentHash[], signal: AbortSignal): Promise<Failure | null> {
    for (let offset = 0; offset < hashes.length; offset += blobsPerRequestMax) {
      const failure = await this.#exchange(source, hashes.slice(offset, offset + blobsPerRequestMax), signal);
      if (failure !== null) return failure;
    }
    return null;
  }

  async #exchange(source: NodeId, hashes: ContentHash[], signal: AbortSignal): Promise<Failure | null> {
    const { rpc, store } = this.#options;
    const receive = async (exchange: Exchange): Promise<null> => {
      await exchange.closeWrite();
      for (const hash of hashes) {
        const { bytes } = await exchange.read(requests.legacyFetchBlobs.response);
        if (bytes < 0) throw failureError('not-found', msg('files.peerLacksFile', { hash: hash.slice(0, 12) }));
        unwrapResult(await store.putStream({ hash, bytes }, exchange.bytes(bytes)));
      }
      return null;
    };
    return rpc
      .exchange(requests.legacyFetchBlobs, source, { hashes }, signal, receive)
      .catch((error: unknown) =>
        error instanceof FailureError
          ? error.failure
          : makeFailure('peer-unreachable', msg('files.fetchFailed', { error: String(error) })),
      );
  }

  async #send(exchange: Exchange, hash: ContentHash): Promise<void> {
    const path = (await isWithheld(this.#options, hash, exchange.peer)) ? null : await this.#options.store.pathOf(hash);
    await exchange.send(requests.legacyFetchBlobs.response, { bytes: path === null ? -1 : (await stat(path)).size });
    if (path !== null) await exchange.writeAll(createReadStream(path));
  }
}
