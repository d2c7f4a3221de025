import type { IncomingMessage } from 'node:http';
import { unescape } from 'node:querystring';
import type { Duplex } from 'node:stream';
import { brokeOff, callHeaders, notWhole } from '../../../shared/contract/service-calls.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { ServiceCalls, ServiceLine } from '../../api/services.ts';
import { Reply } from '../trunk-reply.ts';
import {
  bytesGranted,
  callsPerTrunkMax,
  frameKinds,
  headersIn,
  linesOf,
  packHead,
  statusIn,
  Trunk,
  trunkProtocol,
  unpackHead,
} from '../trunk.ts';
import { callFailure, timeoutIn } from './call-failure.ts';
import { firstAnswer, type Answer } from './first-answer.ts';
import type { LineAgent } from './line-agent.ts';
import { answerTo, beginRequest } from './line-request.ts';
import type { ProgramTrunk, ProgramTrunks } from './program-trunks.ts';

interface Ways {
  readonly calls: ServiceCalls;
  readonly agent: LineAgent;
  readonly programs: ProgramTrunks;
}

/** Trunks of programs of this machine that call services. */
export class CallerTrunks {
  readonly #ways: Ways;
  readonly #open = new Map<Trunk, ReadonlyMap<number, PassedCall>>();

  constructor(ways: Ways) {
    this.#ways = ways;
  }

  /** Takes a connection whose program has asked to upgrade. */
  serve(socket: Duplex, head: Buffer): void {
    const calls = new Map<number, PassedCall>();
    const trunk = new Trunk(socket, head, (number, kind, payload) => {
      const call = calls.get(number);
      if (kind === frameKinds.more) call?.more(payload);
      else if (kind === frameKinds.leave) call?.leave();
      else if (kind !== frameKinds.ask || call !== undefined) trunk.close();
      else if (calls.size >= callsPerTrunkMax) sendFailure(trunk, number, tooMany);
      else {
        const passed = new PassedCall(this.#ways, trunk, number, payload);
        calls.set(number, passed);
        void passed.run().finally(() => calls.delete(number));
      }
    });
    this.#open.set(trunk, calls);
    trunk.onClose(() => {
      this.#open.delete(trunk);
      for (const call of calls.values()) call.leave();
    });
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${trunkProtocol}\r\n\r\n`);
  }

  /** Says goodbye to programs that wait for no answer; the function it answers cuts off the others. */
  end(): () => void {
    for (const [trunk, calls] of this.#open) if (calls.size === 0) trunk.end();
    return () => {
      for (const trunk of this.#open.keys()) trunk.close();
    };
  }
}

interface Asked {
  readonly service: string;
  readonly method: string;
  readonly path: string;
  readonly headers: ReadonlyMap<string, string>;
  readonly body: Buffer;
}

interface PassableAnswer extends Answer {
  /** Resolves when the caller has all of it. */
  pass(): Promise<void>;
}

/** One call on its way from a program of this machine to whoever answers it. */
class PassedCall {
  readonly #ways: Ways;
  readonly #trunk: Trunk;
  readonly #number: number;
  readonly #question: Buffer;
  #hasLeft = false;
  #isLate = false;
  /** Where the caller's word goes while somebody answers. */
  #more: (payload: Buffer) => void = () => undefined;
  #giveUp: () => void = () => undefined;

  constructor(ways: Ways, trunk: Trunk, number: number, question: Buffer) {
    this.#ways = ways;
    this.#trunk = trunk;
    this.#number = number;
    this.#question = question;
  }

  more(payload: Buffer): void {
    this.#more(payload);
  }

  leave(): void {
    this.#hasLeft = true;
    this.#giveUp();
  }

  async run(): Promise<void> {
    const { lines, body } = unpackHead(this.#question);
    const [name = '', method = '', path = ''] = lines;
    const headers = new Map(headersIn(lines, 3));
    const timeoutMs = timeoutIn(headers.get(callHeaders.timeoutMs));
    const cancelDeadline = timeoutMs === null ? null : setLongTimeout(() => this.#expire(), timeoutMs);
    let isAnswered = false;
    try {
      const service = unescape(name);
      const asked: Asked = { service, method, path, headers, body };
      const answer = await firstAnswer<PassableAnswer>(this.#ways.calls, {
        ...{ service, method, isKept: true },
        headerOf: (name) => headers.get(name),
        begin: (line, mayWait) => this.#begin(line, asked, mayWait),
        hasLeft: () => this.#hasLeft,
        isOver: () => this.#hasLeft || this.#isLate,
      });
      isAnswered = true;
      await answer.pass();
    } catch (error) {
      if (this.#hasLeft) return;
      const isBroken = isAnswered && !this.#isLate && !(error instanceof FailureError);
      const failure = isBroken ? brokeOff(name) : callFailure(error, this.#isLate ? timeoutMs : null);
      sendFailure(this.#trunk, this.#number, failure);
    } finally {
      cancelDeadline?.();
    }
  }

  #expire(): void {
    this.#isLate = true;
    this.#giveUp();
  }

  async #begin(line: ServiceLine, asked: Asked, mayWait: boolean): Promise<() => Promise<PassableAnswer>> {
    const program = this.#ways.programs.to(line);
    if (program === null) return this.#beginByHttp(line, asked, mayWait);
    return () => this.#askByTrunk(program, mayWait ? this.#question : withoutWaiting(this.#question));
  }

  #askByTrunk(program: ProgramTrunk, question: Buffer): Promise<PassableAnswer> {
    return new Promise((resolve, reject) => {
      let end: (isWhole: boolean) => void = () => undefined;
      const ended = new Promise<boolean>((done) => (end = done));
      const call = program.ask(question, (kind, payload) => {
        if (kind === frameKinds.part) return this.#trunk.send(this.#number, kind, payload);
        if (kind === frameKinds.whole || kind === frameKinds.first)
          resolve({
            status: statusIn(payload),
            isBusy: statusIn(payload) === 503 && unpackHead(payload).lines.includes(callHeaders.busy),
            ended,
            drop: leave,
            pass: async () => {
              this.#trunk.send(this.#number, kind, payload);
              if (!(await ended)) throw new Error('the answer broke off');
              if (kind === frameKinds.first) this.#trunk.send(this.#number, frameKinds.end);
            },
          });
        if (kind === frameKinds.first) return;
        end(kind !== frameKinds.failed);
        if (kind === frameKinds.failed) reject(new Error('the program has closed the connection'));
      });
      const leave = (): void => {
        program.leave(call);
        end(false);
      };
      this.#more = (payload) => program.more(call, payload);
      this.#giveUp = () => {
        leave();
        reject(new Error('given up'));
      };
    });
  }

  async #beginByHttp(line: ServiceLine, asked: Asked, mayWait: boolean): Promise<() => Promise<PassableAnswer>> {
    const { agent, programs } = this.#ways;
    const { service, method, path, body } = asked;
    const gone = new AbortController();
    const reply = new Reply(this.#trunk, this.#number);
    this.#more = (payload) => reply.more(bytesGranted(payload));
    this.#giveUp = () => {
      gone.abort();
      reply.leave();
    };
    const headers = Object.fromEntries(asked.headers);
    const outgoing = await beginRequest({ agent, line, method, path, headers, mayWait, signal: gone.signal });
    return async () => {
      const answer = await answerTo(outgoing, body);
      programs.note(line, answer.message);
      return { ...answer, pass: () => reply.send(headOf(answer.message), wholeBody(answer.message, service)) };
    };
  }
}

function withoutWaiting(question: Buffer): Buffer {
  const { lines, body } = unpackHead(question);
  return Buffer.concat([packHead([...lines, callHeaders.noWait, '1']), body]);
}

const headOf = ({ statusCode, statusMessage, rawHeaders }: IncomingMessage): string[] => [
  String(statusCode),
  statusMessage ?? '',
  ...linesOf(headersIn(rawHeaders, 0)),
];

/** Throws at its end where the command behind it failed after it had begun to write. */
async function* wholeBody(message: IncomingMessage, service: string): AsyncGenerator<Uint8Array, void> {
  yield* message as AsyncIterable<Uint8Array>;
  const exitCode = message.trailers[callHeaders.exitCode] ?? '0';
  if (exitCode !== '0') throw new FailureError(notWhole(service, exitCode));
}

const sendFailure = (trunk: Trunk, call: number, failure: Failure): void =>
  trunk.send(call, frameKinds.failed, Buffer.from(JSON.stringify(failure)));

const tooMany: Failure = {
  code: 'limit-reached',
  message: `this program already has ${callsPerTrunkMax} calls open`,
  hint: 'Wait for some of them first.',
};
