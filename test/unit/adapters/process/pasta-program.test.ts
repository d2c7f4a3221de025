import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { english } from '../../../../shared/language/message.ts';
import { choosePasta } from '../../../../src-main/adapters/process/pasta-program.ts';
import { networkAdvice } from '../../../../src-main/hosts/cli/sharing/sandbox-network.ts';
import { sandboxFindings } from '../../../../src-main/services/doctor/sandbox-findings.ts';

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(process.platform === 'win32')('the system’s pasta', () => {
  it.each([
    ['Debian 12', 'echo pasta unknown version', 'outdated'],
    ['February 2024', 'echo pasta 0.0~git20240220.1e6f92b-1', 'outdated'],
    ['Debian 13, which prints nothing to a pipe', 'exit 0', null],
    ['Fedora', 'echo "pasta 0^20250611.g0293c6f-1.fc42.x86_64"', null],
    ['a broken installation', 'exit 1', 'outdated'],
  ])('is judged by its version: %s', async (_, script, need) => {
    using bin = mkdtempDisposableSync(join(tmpdir(), 'skein-pasta-'));
    writeFileSync(join(bin.path, 'pasta'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    vi.stubEnv('PATH', bin.path);
    expect(await choosePasta(null)).toEqual({ program: 'pasta', need });
    expect((await choosePasta('/downloaded')).program).toBe(need === null ? 'pasta' : '/downloaded');
  });
});

it('offers a newer pasta if an old one cannot set the network up', () => {
  const networkFlaw = 'netns dir open: Permission denied';
  const state = { on: true, network: true, flaw: null, networkFlaw, pastaNeed: 'outdated' } as const;
  expect(networkAdvice(state)).toContainEqual(expect.stringContaining('skein sandbox --download'));
  expect(english(sandboxFindings(state)[0]?.next ?? '')).toContain('a newer one');
});
