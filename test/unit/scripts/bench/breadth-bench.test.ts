import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { features, runSteps } from '../../../../scripts/bench/breadth/features.ts';
import { featureNames, selectRows } from '../../../../scripts/bench/breadth/options.ts';
import { rankRows } from '../../../../scripts/bench/breadth/report.ts';
import { steps } from '../../../../scripts/bench/breadth/steps.ts';
import { generateItems, type Trial } from '../../../../scripts/bench/breadth/trial.ts';
import { workFolder } from '../../../../scripts/bench/breadth/workloads/folders.ts';
import { builtFile, writeProject } from '../../../../scripts/bench/breadth/workloads/project.ts';
import { seededRandom } from '../../../../src-main/core/machine/random.ts';

const returning = (lines: unknown[]) => async () => ({ lines, seconds: 1, baseline: '', baselineSeconds: 1 });

describe('the breadth benchmark', () => {
  it('takes all features if only an interface is named', () => {
    expect(selectRows(['python'])).toEqual({ features: featureNames, interfaces: ['python'] });
    expect(selectRows(['cli', 'mail'])).toEqual({ features: ['mail'], interfaces: ['cli'] });
  });

  it('generates the same inputs only for the same seed', () => {
    const items = (seed: number) => generateItems(seededRandom(seed), 3);
    expect(items(1)).toEqual(items(1));
    expect(items(2)).not.toEqual(items(1));
  });

  it('refuses a lost message and a token that does not increase', async () => {
    const trial = { items: ['a', 'b'] } as unknown as Trial;
    await expect(runSteps('queues', trial, returning(['a', 'b']))).resolves.toHaveLength(2);
    await expect(runSteps('queues', trial, returning(['a']))).rejects.toThrow('deep-equal');
    await expect(runSteps('locks', trial, returning([7, 7]))).rejects.toThrow('increasing tokens');
  });

  it('ends every feature with a step that is checked', () => {
    const unchecked = Object.values(features).flatMap((feature) =>
      feature.steps.slice(-1).filter((name) => steps[name].verify === null),
    );
    expect(unchecked).toEqual([]);
  });

  it('refuses a wrong result of a step that is not the last', async () => {
    const trial = { items: ['a', 'b'] } as unknown as Trial;
    const run = runSteps('keys', trial, (step) => returning(step === 'kv ls' ? ['a'] : ['a', 'b'])());
    await expect(run).rejects.toThrow('deep-equal');
  });

  it('refuses a build that has missed the edit', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'breadth-'));
    const trial = { items: ['a', 'b'], folder: folder.path } as unknown as Trial;
    await writeProject(trial);
    const building = (results: string[]) => async () => {
      await writeFile(join(workFolder(trial), builtFile), results.shift() ?? '');
      return returning([])();
    };
    await expect(runSteps('projects', trial, building(['a\nb\n', 'edited\nb\n']))).resolves.toHaveLength(2);
    await expect(runSteps('projects', trial, building(['a\nb\n', 'a\nb\n']))).rejects.toThrow('is wrong');
  });

  it('refuses a right build whose sources were not fetched on demand', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'breadth-'));
    const fetching = (fetched?: { count: number }) => {
      const show = async () => ({ view: { job: { name: 'build' }, fetched } });
      const writer = { api: { tasks: { show } } };
      return { name: 'build', items: ['a', 'b'], folder: folder.path, writer } as unknown as Trial;
    };
    await writeProject(fetching());
    await writeFile(join(workFolder(fetching()), builtFile), 'a\nb\n');
    await expect(runSteps('on-demand', fetching({ count: 2 }), returning([]))).resolves.toHaveLength(1);
    await expect(runSteps('on-demand', fetching({ count: 1 }), returning([]))).rejects.toThrow('only 1 of 2');
    await expect(runSteps('on-demand', fetching(), returning([]))).rejects.toThrow('only 0 of 2');
  });

  it('has no row for a step that an interface does not offer', async () => {
    await expect(runSteps('splitting', {} as Trial, async () => null)).resolves.toEqual([]);
  });

  it('puts the worst ratio of medians first', () => {
    const rounds = (step: string, times: number[]) =>
      times.map((seconds) => ({ step, through: 'cli' as const, items: 10, seconds, baseline: '', baselineSeconds: 1 }));
    const rows = rankRows([...rounds('kv get', [2, 90, 2]), ...rounds('dht get', [5, 1, 6])]);
    expect(rows.map(({ work, ratio }) => [work, ratio])).toEqual([
      ['dht get, cli, 10', 5],
      ['kv get, cli, 10', 2],
    ]);
  });
});
