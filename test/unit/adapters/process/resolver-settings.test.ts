import { expect, it } from 'vitest';
import { withForwardedServer } from '../../../../src-main/adapters/process/resolver-settings.ts';

it.each([
  ['# stub\nnameserver 127.0.0.53\noptions edns0\nsearch lan\n', 'nameserver 169.254.1.1\noptions edns0\nsearch lan'],
  [
    'nameserver ::1\nnameserver 10.0.0.1\nnameserver 127.0.0.1\nnameserver 10.0.0.2',
    'nameserver 169.254.1.1\nnameserver 10.0.0.2',
  ],
  ['nameserver fd00::1\n.\n', 'nameserver fd00::1'],
])('gives a task the name servers of %j', (settings, expected) => {
  expect(withForwardedServer(settings)).toBe(expected);
});
