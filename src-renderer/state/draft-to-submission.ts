import type { ScheduleTime } from '../../shared/contract/plans.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import type { JobSchedule } from '../../shared/domain/plan.ts';
import { copiedFieldsOf } from '../../shared/domain/job-fields.ts';
import { parseByteSize } from '../../shared/domain/byte-sizes.ts';
import { withLiteralBraces } from '../format/shell-line.ts';
import { toEnglishTime } from '../../shared/language/i18n.ts';
import type { DraftFields } from './draft-fields.svelte.ts';
import { linesOf, minutesOf, nameOfLine, rangeOf, splitAtCommas, splitLines } from './draft-text.ts';

/** The job's schedule; null to run now. */
export function toSchedule(draft: DraftFields): (JobSchedule & { readonly when: ScheduleTime }) | null {
  if (draft.when === 'now') return null;
  const timeZone = draft.timeZone || Intl.DateTimeFormat().resolvedOptions().timeZone;
  return {
    when: { type: draft.when, text: draft.when === 'watch' ? draft.time.trim() : toEnglishTime(draft.time), timeZone },
    missed: draft.skipMissed ? 'skip' : 'run',
    overlap: draft.when === 'every' && draft.overlap,
  };
}

export function toSubmission(draft: DraftFields): Submission {
  const timeout = minutesOf(draft);
  const env = Object.fromEntries(
    splitLines(draft.env)
      .filter((entry) => entry.includes('='))
      .map(splitEntry),
  );
  return {
    // The node would name the job after the shell that the user never typed.
    ...given('name', draft.name.trim() || (draft.shell === 'none' ? '' : nameOfLine(draft.command))),
    argv: (draft.argv.ok ? draft.argv.argv : []).map((word) =>
      draft.hasPlaceholders ? word : withLiteralBraces(word, draft.each === 'machines'),
    ),
    env,
    cwd: draft.cwd,
    inputs: splitLines(draft.inputs),
    awaitsWriters: true,
    ...(splitLines(draft.exclude).length === 0 ? {} : { exclude: splitLines(draft.exclude) }),
    ...(draft.project ? { project: draft.project } : {}),
    ...(draft.gitignore ? { gitignore: true } : {}),
    each: draft.when === 'watch' ? { type: 'files', globs: [draft.time.trim()] } : eachOf(draft),
    outputs: draft.noOutput ? [] : splitLines(draft.outputs),
    ...(draft.noOutput ? { noOutput: true } : {}),
    ...given('outputFolder', draft.outputFolder.trim()),
    ...(draft.overwrite ? { overwrite: true } : {}),
    ...given('resultsTo', draft.resultsTo.trim()),
    ...given('lock', draft.lock.trim()),
    ...onOf(draft.on),
    ...given('needs', draft.needs.trim()),
    ...given('stopAfter', draft.stopAfter.trim()),
    ...(splitAtCommas(draft.after).length === 0 ? {} : { after: splitAtCommas(draft.after) }),
    ...(splitAtCommas(draft.gather).length === 0 ? {} : { gather: splitAtCommas(draft.gather) }),
    ...(splitLines(draft.notOn).length === 0 ? {} : { notOn: splitLines(draft.notOn) }),
    ...(splitLines(draft.prefer).length === 0 ? {} : { prefer: splitLines(draft.prefer) }),
    ...(draft.timeoutMinutes.trim() !== '' && timeout > 0 ? { timeoutMs: Math.round(timeout * 60_000) } : {}),
    retries: draft.retries,
    ...(draft.assign === 'coordinator' ? {} : { assign: draft.assign }),
    // Left unset, because the default policy depends on what all machines support.
    ...(draft.policy === 'fastest' || draft.assign === 'decentralized' ? {} : { policy: draft.policy }),
    slots: draft.slots,
    ...copiedFieldsOf(draft.copied),
    ...memoryOf(draft.memory),
    ...(draft.priority === '' ? {} : { priority: draft.priority }),
    ...(draft.newOnly && draft.each !== 'messages' ? { newOnly: true } : {}),
    ...(draft.firstOnly ? { firstOnly: true } : {}),
  };
}

function memoryOf(text: string): Pick<Submission, 'memoryBytes'> {
  const bytes = parseByteSize(text) ?? 0;
  return bytes === 0 ? {} : { memoryBytes: bytes };
}

const onOf = ([first, ...more]: readonly string[]): Pick<Submission, 'on'> =>
  first === undefined ? {} : { on: more.length === 0 ? first : [first, ...more] };

function eachOf(draft: DraftFields): NonNullable<Submission['each']> {
  switch (draft.each) {
    case 'once':
      return { type: 'once' };
    case 'files':
      return { type: 'files', globs: splitLines(draft.globs) };
    case 'lines':
      return { type: 'lines', lines: linesOf(draft.lines) };
    case 'rows':
      return { type: 'rows', text: draft.rows, ...(draft.hasHeader ? {} : { header: false }) };
    case 'machines':
      return { type: 'machines' };
    case 'messages':
      return { type: 'messages', queue: draft.queue.trim() };
    case 'range': {
      const range = rangeOf(draft);
      return 'message' in range ? { type: 'once' } : range;
    }
  }
}

const given = <Key extends string>(name: Key, value: string): { [key in Key]?: string } =>
  value === '' ? {} : ({ [name]: value } as { [key in Key]: string });

function splitEntry(entry: string): readonly [string, string] {
  const at = entry.indexOf('=');
  return [entry.slice(0, at), entry.slice(at + 1)];
}
