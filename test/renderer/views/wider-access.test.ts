import { expect, it } from 'vitest';
import { questionBefore, type Access } from '../../../src-renderer/views/settings/wider-access.ts';

const no = { about: 'program', value: 'sh', name: 'sh', yes: false } as const;
const yes = { about: 'machine', value: 'a', name: 'A', yes: true } as const;
const strict: Access = {
  accepts: { from: 'listed', members: ['a'] },
  fullRights: [],
  only: ['ffmpeg'],
  asks: true,
  answers: [no, yes],
  management: false,
  sandbox: { on: true, network: false },
};
const ask = (before: Access, after: Access) => questionBefore(before, after, (id) => id.toUpperCase());

it.each<[string, Partial<Access>]>([
  ['Run work from everyone?', { accepts: { from: 'everyone' } }],
  ['Run work from B?', { accepts: { from: 'listed', members: ['a', 'b'] } }],
  ['Give A full rights?', { fullRights: ['a'] }],
  ['Run the work of others without the sandbox?', { sandbox: { on: false, network: false } }],
  ['Let the work of others use the network?', { sandbox: { on: true, network: true } }],
  [
    'Let the work of others reach this machine’s servers?',
    { sandbox: { on: true, network: true, sharesNetwork: true } },
  ],
  ['Allow any program?', { only: [] }],
  ['Also allow sh?', { only: ['ffmpeg', 'sh'] }],
  ['Run the work of others without asking?', { asks: false }],
  ['Take back your no to sh?', { answers: [yes] }],
  ['Let admins manage this machine?', { management: true }],
])('asks “%s”, and nothing on the way back', (title, change) => {
  const wider = { ...strict, ...change };
  expect(ask(strict, wider)?.title).toBe(title);
  expect(ask(wider, strict)).toBeNull();
});

it('does not promise a sandbox to a new machine while it is off', () => {
  const open = { ...strict, sandbox: { on: false, network: false } };
  const accepts: Access['accepts'] = { from: 'listed', members: ['b'] };
  expect(ask(open, { ...open, accepts })?.warning).toContain('with your rights');
  expect(ask(strict, { ...strict, accepts })?.warning).toContain('in a sandbox');
});
