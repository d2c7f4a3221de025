import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import type { UptimeRecord } from '../../../../src-main/core/ranks/uptime-record.ts';
import type { Logger } from '../../../../src-main/ports/logger.ts';
import {
  type UptimeEvidenceFile,
  openUptimeEvidence,
} from '../../../../src-main/services/consensus/uptime-evidence-file.ts';
import { silent } from '../../runtime/fakes.ts';

const self = nodeId('self');
const other = nodeId('other');
const seen = (own: number, others: number): UptimeRecord => ({
  hour: 500_000,
  passed: 40.5,
  met: [
    { node: self, hours: own, last: 500_000 },
    { node: other, hours: others, last: 499_990 },
  ],
});

describe('the uptime evidence file', () => {
  let home: string;
  let path: string;
  let warnings: string[];
  const logger: Logger = { ...silent, warn: (message) => void warnings.push(message) };
  const open = (): Promise<UptimeEvidenceFile> => openUptimeEvidence(home, self, logger);

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'skein-evidence-'));
    path = join(home, 'evidence.json');
    warnings = [];
  });
  afterEach(() => rm(home, { recursive: true, force: true }));

  it('returns the record that was saved last', async () => {
    const file = await open();
    expect(file.found).toBeNull();
    void file.save(seen(20, 10));
    await file.save(seen(21, 1 / 3));
    expect((await open()).found).toMatchObject(seen(21, 1 / 3));
    expect(warnings).toEqual([]);
  });

  it('keeps the existing record when there is nothing to save', async () => {
    await (await open()).save(seen(20, 10));
    await (await open()).save(null);
    expect((await open()).found).toMatchObject(seen(20, 10));
  });

  it('starts over with a warning when the file is invalid or implausible', async () => {
    await (await open()).save(seen(20, 10));
    const text = await readFile(path, 'utf8');
    const unusable = {
      'cut off': text.slice(0, 50),
      'of another version': text.replace('"version":1', '"version":2'),
      'of another machine': text.replaceAll('"self"', '"twin"'),
      'met more often than itself': JSON.stringify({ version: 1, ...seen(20, 21) }),
      'awake for longer than has passed': JSON.stringify({ version: 1, ...seen(41, 10) }),
      'without a number': text.replace('40.5', 'null'),
      'too large': `${text}${' '.repeat(256 * 1_024)}`,
    };
    for (const [what, content] of Object.entries(unusable)) {
      warnings = [];
      await writeFile(path, content);
      expect((await open()).found, what).toBeNull();
      expect(warnings, what).toEqual([expect.stringMatching(/^ignoring /)]);
    }
  });

  it('continues with a warning when the file cannot be written', async () => {
    const file = await open();
    await rm(home, { recursive: true });
    await writeFile(home, '');
    await file.save(seen(20, 10));
    expect(warnings).toEqual(['could not write a file']);
  });
});
