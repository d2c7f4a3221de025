import { expect, test } from 'vitest';
import { truncateTestMessage, startsAsTestReport, testSummary } from '../../../src-renderer/format/junit-report.ts';

test.each([
  ['<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="all">', true],
  ['<!-- made by\n a program -->\n<testsuite tests="3">', true],
  ['<testsuites>', true],
  ['<testsuitesettings>', false],
  ['<html>about <testsuites></html>', false],
])('a JUnit report is recognised by its first bytes: %s', (text, isReport) => {
  expect(startsAsTestReport(text)).toBe(isReport);
});

test('a report is summarised in one line, omitting zero counts', () => {
  const passed = { outcome: 'passed', name: 'adds', group: '', message: '' } as const;
  expect(testSummary({ tests: [passed], seconds: 0 })).toBe('1 test');
  expect(testSummary({ tests: [passed, { ...passed, outcome: 'failed' }], seconds: 12.3 })).toBe(
    '2 tests, 1 failed, 12 s',
  );
});

test('a long message is truncated to its first lines, and a long line to its start', () => {
  expect(truncateTestMessage('one\ntwo')).toBe('one\ntwo');
  expect(truncateTestMessage('line\n'.repeat(100)).split('\n')).toHaveLength(12);
  expect(truncateTestMessage('x'.repeat(100_000))).toHaveLength(2_000);
});
