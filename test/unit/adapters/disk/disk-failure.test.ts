import { describe, expect, it } from 'vitest';
import { english } from '../../../../shared/language/message.ts';
import { placingFailure, unreadableFailure } from '../../../../src-main/adapters/disk/disk-failure.ts';

describe('a file without read permission', () => {
  const denied = (path: string, code = 'EACCES') => Object.assign(new Error(code), { code, path });
  const files = [{ absolute: '/home/anna/secret' }];

  it('is reported by name, not as a disk failure', () => {
    expect(english(unreadableFailure(denied('/home/anna/secret'), files))).toMatchObject({
      code: 'not-authorised',
      message: 'You do not have permission to read /home/anna/secret.',
    });
  });

  it('is distinguished from an unwritable store and from a failing disk', () => {
    expect(unreadableFailure(denied('/store/tmp'), files)).toBeNull();
    expect(unreadableFailure(denied('/home/anna/secret', 'EIO'), files)).toBeNull();
  });
});

it.each(['EPERM', 'EBUSY'])('does not blame the disk for a file that is protected or in use (%s)', (code) => {
  const { message } = english(placingFailure(Object.assign(new Error(code), { code }), '/team/notes.txt'));
  expect(message).toMatch(/^Skein may not change \/team\/notes.txt/);
});
