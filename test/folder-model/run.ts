/**
 * Runs the model of a user's folder: `node test/folder-model/run.ts [--from N] [--seeds N] [--mutant NAME] [--unprivileged]`. It prints the transcript
 * of the first seed that breaks an invariant, and as its last line a report in JSON.
 */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { installMutant } from './mutants.ts';

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '200' },
    mutant: { type: 'string' },
    unprivileged: { type: 'boolean', default: false },
  },
});
if (values.mutant !== undefined) installMutant(values.mutant);
process.umask(0o022);

// These are imported only now, so that the mutant is in them.
const { interceptDisk, realFs } = await import('./faulty-disk.ts');
const { Scenario } = await import('./scenario.ts');
const { readTree } = await import('./tree.ts');
const { deletionRules, resultRules } = await import('../../src-main/core/delivery/file-fate.ts');

const unreached = new Set([...resultRules, ...deletionRules]);
for (const rule of unreached) {
  const { holds } = rule;
  // `fateOf` stops at the first rule that holds, so a rule that holds here has decided a fate.
  const recordingHolds = (facts: never): boolean => {
    const applies = holds(facts) === true;
    if (applies) unreached.delete(rule);
    return applies;
  };
  Object.assign(rule, { holds: recordingHolds });
}

await interceptDisk();
// Root may write anywhere. It gives that up only now, since another user may be unable to read the sources.
if (values.unprivileged && process.getuid?.() === 0) {
  const nobody = 65_534;
  process.setgroups?.([]);
  process.setgid?.(nobody);
  process.setuid?.(nobody);
}
const base = realFs.realpathSync(realFs.mkdtempSync(join(tmpdir(), 'skein-folder-model-')));
let broken: { seed: number; message: string } | null = null;
for (let seed = Number(values.from); seed < Number(values.from) + Number(values.seeds) && broken === null; seed++) {
  const root = join(base, String(seed));
  realFs.mkdirSync(root);
  const scenario = new Scenario(seed, root);
  await scenario.run().catch((error: Error) => {
    console.log(`${scenario.transcript.join('\n')}\n${error.stack}`);
    broken = { seed, message: error.message.split('\n')[0] ?? '' };
  });
  for (const [name, { type }] of readTree(root)) if (type === 'folder') realFs.chmodSync(join(root, name), 0o700);
  realFs.rmSync(root, { recursive: true, force: true });
}
realFs.rmSync(base, { recursive: true, force: true });
console.log(JSON.stringify({ broken, unreached: [...unreached].map(({ when }) => when) }));
process.exitCode = broken === null ? 0 : 1;
