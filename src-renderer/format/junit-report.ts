import { t } from '../../shared/language/i18n.ts';
import { formatNumber } from './bytes.ts';
import { formatDuration } from './time.ts';

/** `flaky` means that the test passed on a rerun. */
type TestOutcome = 'failed' | 'flaky' | 'skipped' | 'passed';

export interface TestResult {
  readonly outcome: TestOutcome;
  readonly name: string;
  /** The test's class, file or package; empty if that equals its name. */
  readonly group: string;
  /** Why the test did not pass. */
  readonly message: string;
}

export interface TestReport {
  readonly tests: readonly TestResult[];
  /** The total duration; 0 if the report does not give one. */
  readonly seconds: number;
}

const reportStart = /^\s*(<\?xml[^>]*>\s*)?(<!--[^]*?-->\s*)*<testsuites?[\s/>]/;

/** Whether a text starts like a JUnit XML report. */
export const startsAsTestReport = (text: string): boolean => reportStart.test(text);

/** Matches terminal colour codes, and characters that XML forbids but some tools write anyway. */
const invalidXmlPattern = new RegExp(
  String.raw`(?:\u001b|&?#(?:27|x1b);?)\[[\d;]*m|[\u0000-\u0008\u000b\u000c\u000e-\u001f]|&#(?:[0-8]|1[124-9]|2\d|3[01]|x0?[0-8bcef]|x1[\da-f]);`,
  'gi',
);

const reportEnd = /<\/testsuites?>\s*$/;

/**
 * Parses a JUnit XML report; null if it is damaged, truncated or has no tests. The report's own counts are ignored,
 * since they are often wrong.
 */
export function readTestReport(text: string): TestReport | null {
  if (!reportEnd.test(text)) return null;
  const page = new DOMParser().parseFromString(text.replace(invalidXmlPattern, ''), 'text/xml');
  if (page.querySelector('parsererror') !== null) return null;
  // A suite that fails before any of its tests runs, for example because it cannot be loaded, carries the failure
  // itself.
  const found = page.querySelectorAll('testcase, testsuite:has(> failure, > error)');
  return found.length === 0 ? null : { tests: Array.from(found, readTest), seconds: secondsOf(page.documentElement) };
}

function readTest(test: Element): TestResult {
  const name = test.getAttribute('name') ?? '';
  const group = test.getAttribute('classname') ?? test.parentElement?.getAttribute('name') ?? '';
  const [outcome, reason] = outcomeOf(test);
  return { outcome, name, group: group === name ? '' : group, message: reason === undefined ? '' : messageOf(reason) };
}

function outcomeOf(test: Element): readonly [TestOutcome, Element?] {
  // Nearly all of many thousand tests have no children, and even building an empty list takes time.
  const children = test.firstElementChild === null ? [] : Array.from(test.children);
  const find = (names: RegExp): Element | undefined => children.find(({ tagName }) => names.test(tagName));
  const failure = find(/^(failure|error)$/);
  if (failure !== undefined) return ['failed', failure];
  const skipped = find(/^skipped$/);
  if (skipped !== undefined) return ['skipped', skipped];
  const flaky = find(/^(flaky|rerun)(Failure|Error)$/);
  if (flaky !== undefined) return ['flaky', flaky];
  return [/^(notrun|disabled)$/.test(test.getAttribute('status') ?? '') ? 'skipped' : 'passed'];
}

/** Test tools put the message in an attribute, in the text, or in both. */
function messageOf(reason: Element): string {
  const message = (reason.getAttribute('message') ?? '').trim();
  const text = (reason.textContent ?? '').trim();
  const [firstLine = ''] = message.split('\n');
  return text.split('\n', 1)[0]?.includes(firstLine) === true ? text : `${message}\n\n${text}`.trim();
}

/** Uses the outermost elements that give a time, because tests may run in parallel. */
function secondsOf(element: Element): number {
  const own = Number(element.getAttribute('time')?.replaceAll(',', ''));
  if (own > 0) return own;
  return Array.from(element.children)
    .filter(({ tagName }) => /^test(suite|case)$/.test(tagName))
    .reduce((sum, child) => sum + secondsOf(child), 0);
}

export const testsWith = (report: TestReport, wanted: TestOutcome): readonly TestResult[] =>
  report.tests.filter(({ outcome }) => outcome === wanted);

const readableLines = /^(?:.*\n){0,11}.*/;

/** The first lines of a message, since some tools put a test's whole output into it. */
export const truncateTestMessage = (message: string): string =>
  (readableLines.exec(message)?.[0] ?? '').slice(0, 2_000);

/** Summarises a report: `214 tests, 3 failed, 2 skipped, 12 s`. */
export function testSummary(report: TestReport): string {
  const [failed, flaky, skipped] = (['failed', 'flaky', 'skipped'] as const).map(
    (outcome) => testsWith(report, outcome).length,
  );
  return [
    t('common.testCount', { count: report.tests.length }),
    ...(failed ? [t('jobs.testsFailedCount', { failed: formatNumber(failed) })] : []),
    ...(flaky ? [t('jobs.testsFlakyCount', { flaky: formatNumber(flaky) })] : []),
    ...(skipped ? [t('jobs.testsSkippedCount', { skipped: formatNumber(skipped) })] : []),
    ...(report.seconds > 0 ? [formatDuration(report.seconds * 1_000)] : []),
  ].join(', ');
}
