import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';

const root = mkdtempSync(join(tmpdir(), 'skein-words-'));
afterAll(() => rmSync(root, { recursive: true }));

it.runIf(process.platform === 'linux')(
  'preserves the bytes of arguments and a working directory that are not UTF-8',
  () => {
    const module = JSON.stringify(new URL('../../../../../src-main/hosts/cli/arguments/raw-argv.ts', import.meta.url));
    const program = `import { rawCwd, rawArgv } from ${module}; console.log(JSON.stringify([rawCwd(), ...rawArgv()]));`;
    // A shell produces the bytes, because Node cannot pass non-UTF-8 arguments to a child process.
    const line = `cd "$1" && d=$(printf 'caf\\351') && mkdir "$d" && cd "$d" && exec "$2" --input-type=module -e "$3" run "na$(printf '\\357')ve" é`;
    const told = execFileSync('sh', ['-c', line, 'sh', root, process.execPath, program], { encoding: 'utf8' });
    expect(JSON.parse(told)).toEqual([join(root, 'caf\udce9'), 'na\udcefve', 'é']);
  },
);
