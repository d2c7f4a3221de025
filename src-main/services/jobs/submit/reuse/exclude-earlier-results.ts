import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { hashOfArgv, identityOf } from '../../../files/ledger/runs.ts';
import { appendRuleFor } from '../../../files/results/placing/appended-results.ts';
import { filesOfPlan, withFiles } from '../plan/planned-files.ts';
import { valuesOfItem, type SubmissionPlan } from '../plan/submission-plan.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { ResultIndex } from '../record/result-index.ts';

/**
 * The planning step that leaves out a file which the command names, if an earlier run of that command created it and
 * nobody has edited it since. Such a file is the command's destination, and programs such as ffmpeg refuse to overwrite
 * one.
 */
export async function withoutEarlierResults(
  peer: ResultLookupDependencies,
  plan: SubmissionPlan,
): Promise<SubmissionPlan> {
  if (plan.namedPaths.size === 0) return plan;
  const named = filesOfPlan({ ...plan, shared: plan.shared.filter(({ path }) => plan.namedPaths.has(path)) });
  const earlierResults = await ResultIndex.of(peer, named, ({ command }) => command === identityOf(plan.spec).command);
  const resultOf = (entry: SelectedEntry) =>
    entry.type === 'file' && plan.namedPaths.has(entry.path) && !isUpdatedInPlace(plan, entry.path)
      ? earlierResults.find(entry)
      : undefined;

  const withheld = new Set(plan.shared.filter((entry) => resultOf(entry) !== undefined));
  const items = plan.items.map((item) => {
    // With `cp {from} {to}`, the result of one row may be the input of another.
    const namedFiles = item.namedFiles?.filter((file) => {
      const producerArgvHash = resultOf(file)?.argv;
      return producerArgvHash === undefined || producerArgvHash !== hashOfArgv(plan.spec, valuesOfItem(item));
    });
    return namedFiles === undefined ? item : { ...item, namedFiles };
  });
  const resultsWithTasks = plan.items.flatMap(({ file }) =>
    file !== null && earlierResults.find(file) ? file.path : [],
  );
  const remarks = [
    ...plan.remarks,
    ...withheldRemark([...withheld].map(({ path }) => path)),
    ...repeatedRemark(resultsWithTasks),
  ];
  return withFiles({ ...plan, remarks }, { shared: plan.shared.filter((entry) => !withheld.has(entry)), items });
}

export const withheldRemark = (names: readonly string[]): readonly Text[] =>
  names.length === 0
    ? []
    : [msg('submit.notSentEarlierResult', { names: formatNameList(names), flags: flagsFor('--input', names) })];

const repeatedRemark = (names: readonly string[]): readonly Text[] =>
  names.length === 0 ? [] : [msg('submit.earlierResultsGetTasks', { names: formatNameList(names) })];

/** Whether the next run builds on this result, and so must get it. */
export const isUpdatedInPlace = ({ appended }: SubmissionPlan, path: string): boolean =>
  appendRuleFor(appended, path) === 'merged' || /\.(db|sqlite3?|duckdb)$/i.test(path);
