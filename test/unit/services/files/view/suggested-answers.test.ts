import { expect, it } from 'vitest';
import { commandToForget } from '../../../../../src-main/services/files/view/describe-question.ts';

it.each([
  ['linux', '*.log', `'*.log'`],
  ['win32', '*.log', '"*.log"'],
  ['win32', 'C:\\My notes\\', '"C:\\My notes/"'],
])('on %s, a suggested command quotes %s as %s', (system, name, quoted) => {
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: system });
  try {
    expect(commandToForget(name)).toBe(`skein answers --forget ${quoted}`);
  } finally {
    Object.defineProperty(process, 'platform', { value: platform });
  }
});
