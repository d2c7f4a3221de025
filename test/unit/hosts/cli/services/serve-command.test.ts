import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { CallSlots, waitingCallsMax } from '../../../../../src-main/hosts/call-slots.ts';
import { encodeTarget } from '../../../../../src-main/hosts/call-target.ts';
import { parseLocalAddress } from '../../../../../src-main/hosts/cli/services/local-address.ts';

describe('the slots of a service', () => {
  const patient = () => ({ signal: new AbortController().signal, mayWait: true });
  const nothing = (): Promise<void> => Promise.resolve();

  it('go to waiting calls in order of arrival, skipping aborted calls', async () => {
    const slots = new CallSlots(1);
    const events: string[] = [];
    const named = (name: string) => async () => {
      events.push(`+${name}`);
      await nextTurn();
      events.push(`-${name}`);
    };
    const leaving = new AbortController();
    const calls = [
      slots.run(patient(), named('a')),
      slots.run({ signal: leaving.signal, mayWait: true }, named('gone')),
      slots.run(patient(), named('b')),
      slots.run(patient(), named('c')),
    ];
    leaving.abort();
    expect(await Promise.all(calls)).toEqual([true, false, true, true]);
    expect(events.join(' ')).toBe('+a -a +b -b +c -c');
  });

  it('refuse a call that may not wait, is past its deadline or finds the queue full', async () => {
    const slots = new CallSlots(1);
    void slots.run(patient(), () => new Promise(() => undefined));
    expect(await slots.run({ ...patient(), mayWait: false }, nothing)).toBe(false);
    expect(await slots.run({ ...patient(), timeoutMs: 1 }, nothing)).toBe(false);
    for (let at = 0; at < waitingCallsMax; at++) void slots.run(patient(), nothing);
    expect(await slots.run(patient(), nothing)).toBe(false);
  });
});

it.each([
  ['a b/größe?q=я ', '/a%20b/gr%C3%B6%C3%9Fe?q=%D1%8F%20'],
  ['/a%20b%2F?x=%C3%BC&y=1+2', '/a%20b%2F?x=%C3%BC&y=1+2'],
  ['/100% wool', '/100%25%20wool'],
  ['/../other', '/other'],
])('the path %s is sent as %s', (typed, sent) => expect(encodeTarget(typed)).toBe(sent));

it.each([
  ['8080', { port: 8080 }],
  ['localhost:8080', { port: 8080 }],
  ['http://localhost:5173/', { port: 5173 }],
  ['http://0.0.0.0:8000/', { port: 8000, host: '127.0.0.1' }],
  ['[::1]:3000', { port: 3000, host: '::1' }],
])('--http %s names a local server', (typed, address) => expect(parseLocalAddress('--http', typed)).toEqual(address));

it.each([
  ['nas:8080', 'only servers on localhost'],
  ['https://localhost:8443', 'only plain HTTP'],
  ['http://localhost:8080/wiki', 'a path is not allowed'],
  ['localhost:', 'the port is missing'],
])('--http %s is refused', (typed, reason) => expect(() => parseLocalAddress('--http', typed)).toThrow(reason));
