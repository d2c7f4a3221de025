import type { Socket } from 'node:dgram';
import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { requestLocalNetworkAccess } from '../../../src-main/hosts/electron/node/local-network-access.ts';
import { privacyHint } from '../../../src-main/os/privacy-hint.ts';

const closed: string[] = [];

/** It cannot send, and IPv6 is refused. */
class FakeSocket extends EventEmitter {
  #address = '';
  connect(_port: number, address: string): void {
    this.#address = address;
    this.emit(address.includes(':') ? 'error' : 'connect');
  }
  close(): void {
    closed.push(this.#address);
  }
}

it('the app raises the question about the local network without sending anything', () => {
  const link = { family: 'IPv6', address: 'fe80::2', netmask: '', mac: '', cidr: null, scopeid: 1 } as const;
  const interfaces = { lo0: [{ ...link, internal: true }], en0: [{ ...link, internal: false }] };
  requestLocalNetworkAccess(interfaces, () => new FakeSocket() as unknown as Socket);
  expect(closed).toEqual(['224.0.0.251', expect.stringMatching(/^fe80:.*%en0$/)]);
});

it('only a refusal by the privacy protection of macOS points to its settings', () => {
  expect(english(privacyHint('EPERM', 'darwin'))).toContain('Privacy & Security');
  expect(english(privacyHint('Unknown system error -11', 'darwin'))).toContain('iCloud');
  expect(english([privacyHint('EACCES', 'darwin'), privacyHint('EPERM', 'linux')])).toEqual([undefined, undefined]);
});
