import type { ChangeReportView } from '../../../shared/contract/results.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import { msg } from '../../../shared/language/msg.ts';
import { naturalOrder } from '../../format/names.ts';

export type DryRuns = Readonly<Record<'apply' | 'undo', ChangeReportView>>;

export interface ChangeRow {
  readonly path: string;
  readonly word: string;
  readonly tone: string;
  readonly note: string;
}

/** In the order in which the rows are listed. */
const tones = { delete: 'bad', replace: 'warn', rename: 'warn', create: 'good' } as const;
const opposites = { create: 'delete', delete: 'create', replace: 'replace', rename: 'rename' } as const;

const withNewName = (path: string, to: string | undefined): string => (to === undefined ? path : `${path} → ${to}`);

const leftRows = ({ left }: ChangeReportView): ChangeRow[] =>
  left.map(({ path, why }) => ({ path, word: t('jobs.changeLeft'), tone: 'quiet', note: why }));

/** One row for each path, from the first list that has it. */
function merged(...lists: readonly ChangeRow[][]): readonly ChangeRow[] {
  const rank = ({ tone }: ChangeRow): number => [...Object.values(tones), 'quiet'].indexOf(tone);
  return [
    ...new Map(
      lists
        .flat()
        .reverse()
        .map((row) => [row.path, row]),
    ).values(),
  ].sort((one, other) => rank(one) - rank(other) || naturalOrder(one.path, other.path));
}

/** A job's changes: the opposite of what undoing it would do, and what applying it would still do. */
export function changeRows({ apply, undo }: DryRuns): readonly ChangeRow[] {
  const row = (path: string, action: keyof typeof tones, note: string): ChangeRow => ({
    path,
    word: t('jobs.changeDone', { action }),
    tone: tones[action],
    note,
  });
  return merged(
    undo.files.map(({ path, action, to }) =>
      row(to === undefined ? path : withNewName(to, path), opposites[action], ''),
    ),
    apply.files.map(({ path, action, to }) => row(withNewName(path, to), action, t('jobs.notApplied'))),
    leftRows(undo),
    leftRows(apply),
  );
}

/** What a dry run says it would do. */
export const plannedRows = (report: ChangeReportView, by: 'apply' | 'undo'): readonly ChangeRow[] =>
  merged(
    report.files.map(({ path, action, to }) => ({
      path: withNewName(path, to),
      word: t('jobs.changePlanned', { action: by === 'undo' && action !== 'delete' ? 'restore' : action }),
      tone: tones[action],
      note: '',
    })),
    leftRows(report),
  );

/** The node records only that a job was undone. The dry runs tell whether something was left. */
export function deliveryRemark(remark: string, reports: DryRuns | null): string {
  if (reports === null) return remark;
  const { apply, undo } = reports;
  if (remark !== translated(msg('changes.undone', { job: undo.job }))) return remark;
  // A file that was restored and then edited is left by both.
  const editedSince = new Set(apply.left.map(({ path }) => path));
  const hasRest = undo.fileCount > 0 || undo.left.some(({ path }) => !editedSince.has(path));
  return hasRest ? t('jobs.partlyUndone') : remark;
}
