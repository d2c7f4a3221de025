import { randomBytes } from 'node:crypto';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { taskNames } from './attempts.ts';
import type { DeliveredResult } from './check-observations.ts';
import type { ScheduledJob } from './schedule.ts';

const inputBytes = 1_024 * 1_024;

/** A job's folder on its submitter: the script, one input file per task, and the results that come back. */
export class JobFolder {
  readonly job: ScheduledJob;
  readonly #folder: string;
  /** By file name and attempt, so that a result that replaces another counts as a second one. */
  readonly #results = new Map<string, DeliveredResult>();
  readonly #changedAt = new Map<string, number>();

  constructor(job: ScheduledJob, parent: string) {
    this.job = job;
    this.#folder = join(parent, job.name);
    mkdirSync(join(this.#folder, 'results'), { recursive: true });
    copyFileSync(join(import.meta.dirname, 'task.sh'), join(this.#folder, 'task.sh'));
    for (const [index, task] of taskNames(job).entries()) {
      const header = Buffer.from(`${task} ${job.taskSeconds[index]}\n`);
      writeFileSync(join(this.#folder, `${task}.in`), Buffer.concat([header, randomBytes(inputBytes)]));
    }
  }

  submitArguments(attemptLog: string): string[] {
    const { name, assign, race } = this.job;
    return [
      ...['submit', '--name', name, '--cwd', this.#folder, ...(assign === null ? [] : ['--assign', assign])],
      ...(race === true ? ['--race'] : []),
      // All machines write to the log of attempts directly, on the computer that they share.
      ...['--real-home', '--only-named'],
      ...[
        '--input',
        'task.sh',
        '--each-file',
        '*.in',
        '--output',
        '{stem}.out',
        '--into',
        join(this.#folder, 'results'),
      ],
      ...['--', 'sh', 'task.sh', attemptLog, '{file}', '{stem}.out'],
    ];
  }

  /** Reads new or changed result files, and returns all results seen so far. */
  pollResults(): DeliveredResult[] {
    for (const name of readdirSync(join(this.#folder, 'results'))) {
      const path = join(this.#folder, 'results', name);
      const changedAt = statSync(path, { throwIfNoEntry: false })?.ctimeMs;
      // Hidden files are results that are still being written.
      if (name.startsWith('.') || changedAt === undefined || changedAt === this.#changedAt.get(name)) continue;
      this.#changedAt.set(name, changedAt);
      const content = readFileSync(path);
      const [attempt = '', task = ''] = content.toString('latin1', 0, 100).split(/\s/);
      const intact =
        name === `${task}.out` &&
        content.subarray(attempt.length + 1).equals(readFileSync(join(this.#folder, `${task}.in`)));
      this.#results.set(`${name} ${attempt}`, { task, attempt, intact });
    }
    return [...this.#results.values()];
  }
}
