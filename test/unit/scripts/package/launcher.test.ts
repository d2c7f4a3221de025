import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';

const launcher = await readFile(new URL('../../../../scripts/package/package-skein.sh', import.meta.url), 'utf8');

/** Starts an unpacked launcher through a link, with a stand-in for Apple's `xattr`. Returns what that was asked to remove. */
async function launch({ system = 'darwin25', folder = 'my skein', isMarked = true, mayRemove = true }) {
  const top = await realpath(await mkdtemp(join(tmpdir(), 'skein-launcher-')));
  onTestFinished(() => rm(top, { recursive: true }));
  const lib = join(top, folder, 'lib');
  const xattr = `#!/bin/sh
    echo noise; echo noise >&2
    [ "$1" = -p ] && exit ${isMarked ? 0 : 1}
    printf '%s\\n' "$@" >> '${top}/removals'
    exit ${mayRemove ? 0 : 1}`;
  const executable = { mode: 0o755 };
  await mkdir(lib, { recursive: true });
  await writeFile(join(top, 'removals'), '');
  await writeFile(join(top, 'xattr'), xattr, executable);
  await writeFile(join(lib, 'node'), `#!/bin/sh\nprintf '%s\\n' "$@"`, executable);
  await writeFile(join(top, folder, 'skein'), launcher.replaceAll('/usr/bin/xattr', `'${top}/xattr'`), executable);
  await symlink(join(top, folder, 'skein'), join(top, 'link'));

  const env = { ...process.env, OSTYPE: system };
  const output = execFileSync(join(top, 'link'), ['two words'], { env, encoding: 'utf8' });
  expect(output).toBe(`${lib}/out/cli/main.cjs\ntwo words\n`);
  return { lib, removals: await readFile(join(top, 'removals'), 'utf8') };
}

describe.skipIf(process.platform === 'win32')('the launcher of an archive', () => {
  it.each([true, false])(
    'lifts the quarantine of its own files on macOS, and starts (permitted: %s)',
    async (mayRemove) => {
      const { lib, removals } = await launch({ mayRemove });
      expect(removals).toBe(`-dr\ncom.apple.quarantine\n${lib}\n`);
    },
  );

  it.each([{ isMarked: false }, { system: 'linux-gnu' }, { folder: 'Skein.app/Contents/Resources/skein' }])(
    'changes nothing with %o',
    async (options) => expect((await launch(options)).removals).toBe(''),
  );
});
