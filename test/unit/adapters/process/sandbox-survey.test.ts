import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Surveyor } from '../../../../src-main/adapters/process/sandbox-survey.ts';
import { SandboxToolMounts } from '../../../../src-main/adapters/process/sandbox-tool-mounts.ts';

async function surveyedLongAgo() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'skein-survey-')));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(root, { recursive: true });
  });
  const toolsIn = (name: string) => {
    mkdirSync(join(root, name), { recursive: true });
    return SandboxToolMounts.find({ home: root, folders: [join(root, name)], parts: [], isOfSystem: () => false });
  };
  const addSecret = (name: string) => {
    writeFileSync(join(root, name, 'token'), '', { mode: 0o600 });
    return join(root, name, 'token');
  };
  const surveyor = new Surveyor();
  await surveyor.survey([], await toolsIn('tools'));
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
  return { surveyor, toolsIn, addSecret };
}

describe.skipIf(process.platform !== 'linux')('an old survey', () => {
  it('serves an inspection, but never a task', async () => {
    const { surveyor, toolsIn, addSecret } = await surveyedLongAgo();
    const secret = addSecret('tools');
    const tools = await toolsIn('tools');
    expect((await surveyor.latest([], tools)).masks).toEqual([]);
    expect((await surveyor.survey([], tools)).masks).toEqual([secret]);
  });

  it('does not serve once other tools are shown', async () => {
    const { surveyor, toolsIn, addSecret } = await surveyedLongAgo();
    const tools = await toolsIn('new-tools');
    const secret = addSecret('new-tools');
    expect((await surveyor.latest([], tools)).masks).toEqual([secret]);
  });
});
