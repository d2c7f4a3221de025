import { unescape } from 'node:querystring';
import { callHeaders } from '../../../shared/contract/service-calls.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { ServiceCalls, ServiceLine } from '../../api/services.ts';

const safeMethods = new Set(['GET', 'HEAD', 'OPTIONS']);
/** What a service says when it did not take the call: it may be made elsewhere. */
const busyStatus = 503;
const brokenStatuses = new Set([502, busyStatus, 504]);

export interface Answer {
  readonly status: number;
  /** All slots of the program were taken: it would have queued a call that may wait. */
  readonly isBusy: boolean;
  /** Resolves when it has come to its end: whether all of it has come. */
  readonly ended: Promise<boolean>;
  /** It is not wanted. */
  drop(): void;
}

export interface Question<Given extends Answer> {
  readonly service: string;
  /** Of a header that says something to the node, such as `skein-on`. */
  readonly headerOf: (name: string) => string | undefined;
  readonly method: string;
  /** All of it is here, so it can be made again elsewhere. */
  readonly isKept: boolean;
  /** Resolves when there is a connection: nothing has been sent before. What it answers sends the question. */
  readonly begin: (line: ServiceLine, mayWait: boolean) => Promise<() => Promise<Given>>;
  /** Whoever called has gone, which is no failure of anybody. */
  readonly hasLeft: () => boolean;
  /** The same, or it takes too long. */
  readonly isOver: () => boolean;
}

/**
 * Asks one instance after another, as long as that cannot do anything twice. A free instance is preferred; if there is none, the
 * call waits at a busy one. Throws why the last one did not answer.
 */
export async function firstAnswer<Given extends Answer>(
  calls: ServiceCalls,
  question: Question<Given>,
): Promise<Given> {
  const { service, headerOf, method, isKept, begin, hasLeft, isOver } = question;
  const wanted = { name: service, on: machineIn(headerOf(callHeaders.on)), policy: headerOf(callHeaders.policy) };
  let failure: Error | null = null;
  let busy: Given | null = null;
  let couldHaveWaited = false;
  function* attempts(): Generator<readonly [ServiceLine, mayWait: boolean]> {
    for (const line of calls(wanted)) yield [line, line.isOnlyOne || !isKept];
    if (couldHaveWaited) for (const line of calls(wanted)) yield [line, true];
  }
  for (const [line, mayWait] of attempts()) {
    if (line.speaks !== 'http') {
      line.end(true);
      throw new FailureError(notHttp(service));
    }
    let hasBegun = false;
    try {
      const ask = await begin(line, mayWait);
      hasBegun = true;
      busy?.drop();
      busy = null;
      const answer = await ask();
      const isWell = !brokenStatuses.has(answer.status);
      void answer.ended.then((isWhole) => line.end(answer.isBusy ? null : hasLeft() || (isWhole && isWell)));
      if (answer.status !== busyStatus || !isKept) return answer;
      busy = answer;
      couldHaveWaited ||= answer.isBusy && !mayWait;
    } catch (error) {
      line.end(hasLeft());
      const mayRepeat = isKept && (line.isRepeatable || safeMethods.has(method));
      if (isOver() || (hasBegun && !mayRepeat)) throw error;
      failure = error instanceof Error ? error : new Error(String(error));
    }
  }
  if (busy !== null) return busy;
  throw failure ?? new Error('there is nobody to call');
}

/** Headers cannot hold every letter, so a machine's name may be percent-encoded. */
const machineIn = (header: string | undefined): string | undefined => header && unescape(header);

const notHttp = (name: string) =>
  ({
    code: 'precondition-failed',
    message: `“${name}” takes connections, not calls.`,
    hint: `Open a port to it: skein forward ${name}`,
  }) as const;
