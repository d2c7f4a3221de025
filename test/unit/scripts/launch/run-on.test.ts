import { execFileSync } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const runner = new URL('../../../../scripts/launch/run-on.cjs', import.meta.url).href;

/** Returns the PATH of a process started by `runOn`. */
function pathUnder(env: Readonly<Record<string, string>>): readonly string[] {
  const start = `import { runOn } from ${JSON.stringify(runner)}; runOn(process.execPath, '-p', ['process.env.PATH']);`;
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', start], {
    env: { ...env },
    encoding: 'utf8',
  });
  return printed.trim().split(delimiter);
}

it('child processes get the PATH of the user, without the entries added by Skein or npm', () => {
  const own = ['/home/me/node_modules/.bin', '/usr/bin', '/bin'];
  expect(pathUnder({ PATH: own.join(delimiter) })).toEqual(own);
  const ofNpm = [root, dirname(root)].map((folder) => join(folder, 'node_modules', '.bin'));
  const path = [...ofNpm, '/usr/lib/npm/node-gyp-bin', '/home/me/.npm/_npx/a5/node_modules/.bin', ...own].join(
    delimiter,
  );
  expect(pathUnder({ PATH: path, npm_execpath: '/usr/lib/npm/npm-cli.js' })).toEqual(own);
});
