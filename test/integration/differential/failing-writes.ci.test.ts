/** Fails each write between a task and the result folder in turn. CI tries a slice; `STEP=1 npm test -- failing-writes` tries all. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { household } from '../large-work/household.ts';

const canInject = process.platform === 'linux' && isUsable('cc');

describe.runIf(canInject)('if a write fails', { timeout: 1_800_000 }, () => {
  const scratch = mkdtempSync(join(tmpdir(), 'skein-fault-'));
  const fault = join(scratch, 'fault');
  const library = join(scratch, 'fail-write.so');
  writeFileSync(fault, Int32Array.of(-1, 0));
  if (canInject)
    execFileSync('cc', [
      '-shared',
      '-fPIC',
      `-DFAULT="${fault}"`,
      '-o',
      library,
      join(import.meta.dirname, 'fail-write.c'),
    ]);
  afterAll(() => rmSync(scratch, { recursive: true }));
  const { folder } = household(['ada', 'bob'], {
    build: (name, home) => new NodeProcess({ name, home, flags: [], environment: { LD_PRELOAD: library } }),
  });
  const make = 'seq $0 20000; mkdir d; echo $0 > d/small; seq $0 700000 > d/large';

  it.each([
    `submit --wait --stdout printed --output d -- sh -ec '${make}' $n`,
    `run -- sh -ec '${make}' $n > ../printed && tail -n $((20001 - n)) ../printed > printed`,
  ])('exit code 0 still means the local result: %s', async (command) => {
    let injected = 0;
    for (let passes = 0; ; passes += Number(process.env['STEP'] ?? 13)) {
      const { sh } = await folder();
      const n = passes + 1 + 10 * command.length;
      await sh(`mkdir local results-here; cd local; sh -c '${make}' ${n} > printed`);
      writeFileSync(fault, Int32Array.of(passes, passes % 2 ? constants.errno.EIO : constants.errno.ENOSPC), {
        flag: 'r+',
      });
      const said =
        await sh(`cd results-here; n=${n}; if timeout 100 skein ${command.replace(' ', ' --on bob 2> ../said ')}
        then diff -rq . ../local || echo WRONG; else test $? != 124 || echo HANGS; test -s ../said || echo SILENT; fi; cat ../said`);
      expect.soft(said, `write ${passes}`).not.toMatch(/WRONG|HANGS|SILENT/);
      if (readFileSync(fault).readInt32LE() >= 0) break;
      injected++;
    }
    expect(injected).toBeGreaterThan(2);
  });
});
