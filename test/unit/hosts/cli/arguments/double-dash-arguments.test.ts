import { expect, it, onTestFinished } from 'vitest';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { cliHarness } from '../cli-harness.ts';

it.each([
  [['k', '--', '-5'], { key: 'k', value: '-5' }],
  [['k', '--', '--help'], { key: 'k', value: '--help' }],
  [['--', '--json', '--home=x'], { key: '--json', value: '--home=x' }],
  [['--', 'k', '--'], { key: 'k', value: '--' }],
])(
  'a command that runs no executable treats everything after “--” as its own arguments: %j',
  async (words, expected) => {
    const puts: unknown[] = [];
    const harness = await cliHarness({
      kv: {
        put: async (input) => {
          puts.push(input);
          throw failureError('not-found', 'stop here');
        },
      },
    });
    onTestFinished(() => harness.stop());
    expect((await harness.skein(['kv', 'put', ...words])).err).toContain('stop here');
    expect(puts).toMatchObject([expected]);
  },
);
