import { expect, it } from 'vitest';
import { renameWithRetry } from '../../../src-main/os/rename-with-retry.ts';

const refusing = (code: string, times: number) => {
  const tries: string[] = [];
  const move = (_from: unknown, to: unknown): Promise<void> => {
    tries.push(String(to));
    return tries.length <= times ? Promise.reject(Object.assign(new Error(code), { code })) : Promise.resolve();
  };
  return { tries, move };
};

it('on Windows, retries the rename while another process briefly has the file open', async () => {
  const { tries, move } = refusing('EPERM', 3);
  await renameWithRetry('a.new', 'a', { platform: 'win32', move });
  expect(tries).toEqual(['a', 'a', 'a', 'a']);
});

it('fails at once on permanent errors, and on any error on other platforms', async () => {
  for (const [platform, code] of [
    ['win32', 'ENOENT'],
    ['linux', 'EPERM'],
  ] as const) {
    const { tries, move } = refusing(code, 1);
    await expect(renameWithRetry('a.new', 'a', { platform, move })).rejects.toMatchObject({ code });
    expect(tries).toHaveLength(1);
  }
});
