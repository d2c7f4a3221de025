import { basename, dirname, relative, resolve, sep } from 'node:path';
import type { Command } from 'commander';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { parsePieceSize } from '../../../../shared/domain/piece-size.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { dryRun } from './dry-run.ts';
import { exitCodes } from '../exit-codes.ts';
import { groupJobFlags } from '../help/help-groups.ts';
import { defaultBlockSize, reportNoMatch, runPipe } from './pipe-blocks.ts';
import { reportSubmission } from './report-submission.ts';
import { addTaskFlags, buildSubmission, type SubmissionFlags } from './submission-flags.ts';
import { offerDownload } from './offer-download.ts';
import { submitWithProgress } from './submit-job.ts';
import { usage } from '../cli-context.ts';

interface SplitFlags extends SubmissionFlags {
  readonly by?: string;
  readonly to?: string;
  readonly pipe?: boolean;
}

const description = `cut one large file into pieces, process them on all machines, and join the results

In COMMAND, {} is the piece and {out} is the file for its result. Without them, the command reads standard input and writes standard output.`;

export function addSplitCommand(program: Command, run: ActionFactory): void {
  const command = program
    .command('split')
    .description(description)
    .summary('process one large file in pieces, on all machines')
    .argument('[file]', 'a video, audio, PDF, CSV or text file')
    .usage('FILE --by SIZE --to OUT [options] -- COMMAND…')
    .option(
      '--by <size>',
      `size of a piece: 30s, 20pages, 10000lines or 100M (with --pipe, ${defaultBlockSize} by default)`,
    )
    .option('--to <file>', 'file for the joined result; an existing file is replaced only with --overwrite')
    .option('--pipe', 'read lines from standard input and write the results to standard output, in order')
    .option(
      '--header',
      'the first row is a header, which every piece gets; the default for CSV and TSV files, but not with --pipe',
    )
    .option('--no-header', 'the CSV file has no header row');
  addTaskFlags(command, [
    'split',
    'outputs',
    'noOutput',
    'outputFolder',
    'stdoutTo',
    'matrix',
    'batch',
    'onlyNamed',
    'listSkipped',
    'skipResults',
    'verify',
    'allowDamaged',
    'keepRunning',
    'replicas',
    'port',
    'firstOnly',
    'newOnly',
  ]);
  groupJobFlags(command.action(run(split)));
}

async function split(
  context: CliContext,
  { by, to, pipe, header, ...flags }: SplitFlags,
  file?: string,
): Promise<number> {
  const submission = await buildSubmission(context, flags);
  if (pipe === true) {
    if ((file ?? to) !== undefined)
      throw usage(
        '--pipe reads standard input and writes standard output',
        'Use: skein split --pipe -- COMMAND < IN > OUT',
      );
    if (flags.dryRun === true)
      return dryRun(context, [{ name: '', submission: { ...submission, isPiece: true }, after: [] }]);
    return runPipe(context, submission, parsePieceSize(by ?? defaultBlockSize), header === true);
  }
  if (file === undefined || by === undefined || to === undefined)
    throw usage(
      `${file === undefined ? 'the file to split' : by === undefined ? '--by' : '--to'} is missing`,
      'For example: skein split film.mov --by 30s --to film.mp4 -- ffmpeg -i {} {out}',
    );
  const source = resolve(context.world.cwd, file);
  const target = resolve(context.world.cwd, to);
  if (source === target) throw usage('--to names the input file', 'Choose another name for the result.');
  const job: Submission = {
    name: basename(target).slice(0, 120),
    ...submission,
    ...(await resultFields(context, submission, source, target)),
    each: { type: 'files', globs: [source] },
    mayReadInPlace: true,
    split: header === undefined ? by : `${by} ${header ? 'header' : 'no-header'}`,
  };
  if (flags.dryRun === true) return dryRun(context, [{ name: '', submission: job, after: [] }]);
  const submitted = await submitWithProgress(context, await offerDownload(context, job));
  const code = await reportSubmission(context, submitted, { wait: true });
  if (code !== exitCodes.done || submitted.isSearch !== true) return code;
  // The result is not at `target` if another file was in its way.
  const { files } = await (await context.node()).client.results.list({ selector: String(submitted.job) });
  return files.every(({ bytes }) => bytes === 0) ? reportNoMatch(context) : code;
}

/** The fields that make each piece's result a part of `target`. */
async function resultFields(
  context: CliContext,
  { argv, cwd }: Submission,
  source: string,
  target: string,
): Promise<Partial<Submission>> {
  // In a task's folder, the result must not have the path of the piece.
  const outputFolder = basename(source) === basename(target) ? resolve(target, '../..') : dirname(target);
  const out = relative(outputFolder, target).replaceAll(sep, '/');
  if (!argv.some((word) => word.includes('{out}'))) return { outputFolder, stdoutTo: out };
  // As a field of a job file, the name is quoted wherever a shell will read it.
  const { client } = await context.node();
  const text = JSON.stringify({ fields: { out }, command: argv, 'each-file': '*' });
  const { steps } = await client.jobFiles.read({ text, folder: cwd, name: 'the command' });
  return { outputFolder, outputs: [out], argv: steps[0]?.submission.argv ?? argv };
}
