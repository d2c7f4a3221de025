/** The rules of `core/delivery/file-fate.ts` as tables. */
import { deletionRules, resultRules, type Fate } from '../../src-main/core/delivery/file-fate.ts';
import { blocks, table } from './markdown.ts';

const outcomes: Readonly<Record<Fate['action'], string>> = {
  none: 'nothing changes',
  write: 'the result is written',
  append: 'the lines are added to your file',
  replace: 'the result replaces the file',
  'set-aside': 'the file is renamed after its job, and the result takes its name',
  beside: 'the result is saved beside it, as `a (from job 81).txt`',
  keep: 'your file stays, and Skein says why',
  rename: 'your file is renamed',
  delete: 'your file is deleted',
};

const tableOf = (rules: typeof resultRules): string =>
  table(
    ['if', 'then'],
    rules.map(({ when, fate }) => [when, outcomes[fate.action]]),
  );

export const fileFatesPage = (): string =>
  blocks(
    'One function decides about each file, for `run`, `submit` and `here` alike. It compares what the task was given, what it returned and what is in your folder now. The first row that holds decides.',
    'Whatever is replaced or deleted is [kept for seven days](undo.md). A result that is saved beside a file, or a file that stays, fails the job unless you chose that with `--no-apply` or `--into`.',
    '## A file that the task returned',
    tableOf(resultRules),
    '## An input that the task deleted or renamed',
    'This happens when the job has ended, or with `--no-apply` when you run `skein apply`. A [renamed file](undo.md#renames) is moved where these rules would delete it. `skein apply --force` also deletes a file that has changed, one whose results are missing, and a folder that is not empty.',
    tableOf(deletionRules),
  );
