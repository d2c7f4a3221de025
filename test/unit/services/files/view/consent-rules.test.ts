import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import {
  consentRules,
  verdictOf,
  type ConsentFacts,
} from '../../../../../src-main/services/files/view/consent-rules.ts';
import fc from '../../../../seeded-check.ts';

const open = { access: 'open' } as const;
const change = { access: 'change' } as const;
const exists = { access: 'exists' } as const;
const list = { access: 'list', isFolder: true } as const;
const key = { isKey: true, isSecret: true };
const setting = { isSetting: true, isSomebodyThere: true };

const textOf = (facts: ConsentFacts): string => Object.values(verdictOf(facts)).join(' ');

const cases: readonly (readonly [string, ConsentFacts, string])[] = [
  ['a typed file in /proc', { ...open, isKernelFile: true, isTyped: true }, 'absent workers-own'],
  ['a typed file of a node', { ...open, isNodeState: true, isTyped: true, answer: 'yes' }, 'absent node-state'],
  ['a change to a node', { ...change, isNodeState: true, within: 'narrow' }, 'absent node-state'],
  ['a typed key', { ...open, ...key, isTyped: true }, 'absent key'],
  ['a key on the submitter', { ...exists, ...key, isOnSubmitter: true }, 'send'],
  ['a new key', { ...change, ...key, isNew: true, within: 'narrow' }, 'send'],
  ['a change to a typed key', { ...change, ...key, isTyped: true }, 'send'],
  ['a change to another key', { ...change, ...key, within: 'narrow' }, 'absent key'],
  ['an excluded file', { ...exists, isExcluded: true, isTyped: true }, 'absent excluded'],
  ['a typed file', { ...open, isTyped: true }, 'send'],
  ['a typed secret', { ...open, isTyped: true, isSecret: true, answer: 'no' }, 'send'],
  ['a typed settings file', { ...open, isTyped: true, isSetting: true }, 'send'],
  ['a hidden folder on the way', { ...exists, isOnTheWay: true, isHiddenInHome: true }, 'send'],
  ['listing that folder', { ...list, isOnTheWay: true, isHiddenInHome: true }, 'absent workers-own'],
  ['creating a folder on the way', { ...change, isOnTheWay: true, isNew: true }, 'send'],
  ['renaming a folder on the way', { ...change, isOnTheWay: true }, 'ask elsewhere'],
  ['a change to a sent settings file', { ...change, ...setting, answer: 'yes' }, 'absent workers-own'],
  ['a change to a font', { ...change, isFont: true, isHiddenInHome: true }, 'absent workers-own'],
  ['a declined file', { ...exists, answer: 'no', isInSentFolder: true }, 'absent declined'],
  ['a declined file on the submitter', { ...open, answer: 'no', isOnSubmitter: true }, 'absent declined'],
  ['a folder whose listing was declined', { ...exists, isFolder: true, answer: 'no' }, 'send'],
  ['an allowed secret', { ...open, isSecret: true, answer: 'yes' }, 'send'],
  ['an allowed settings file without anybody there', { ...open, isSetting: true, answer: 'yes' }, 'send'],
  ['ignored files that stay', { ...exists, isStaying: true, within: 'narrow' }, 'absent declined'],
  ['an unfit dependency', { ...exists, isUnfitDependency: true, within: 'narrow' }, 'absent dependencies'],
  ['a single task’s file in /tmp', { ...change, isAtTopOfTemporary: true, isSingleTask: true }, 'send'],
  ['another task’s', { ...change, isAtTopOfTemporary: true, isPrivateTemporary: true }, 'absent workers-own'],
  ['a file in /tmp', { ...exists, isPrivateTemporary: true }, 'absent workers-own'],
  ['a cache in the job’s home', { ...open, isHiddenInHome: true, within: 'wide' }, 'absent workers-own'],
  ['data in a sent folder', { ...open, isSetting: true, isData: true, isInSentFolder: true }, 'send'],
  ['a secret among it', { ...open, ...setting, isData: true, isInSentFolder: true, isSecret: true }, 'ask secret'],
  ['a secret on the submitter', { ...open, isSecret: true, isOnSubmitter: true }, 'send'],
  ['a settings file on the submitter', { ...open, isSetting: true, isOnSubmitter: true }, 'send'],
  ['a settings file without anybody there', { ...exists, isSetting: true }, 'absent setting'],
  ['a secret settings file without anybody there', { ...open, isSetting: true, isSecret: true }, 'absent setting'],
  ['whether a secret elsewhere exists', { ...exists, isSecret: true }, 'send'],
  ['a secret in the job’s folder', { ...open, isSecret: true, within: 'narrow' }, 'ask secret'],
  ['a secret in a sent folder', { ...open, isSecret: true, isInSentFolder: true }, 'ask secret'],
  ['a new secret', { ...change, isSecret: true, isNew: true, within: 'narrow' }, 'send'],
  ['a settings file', { ...open, ...setting, isInSentFolder: true }, 'ask setting'],
  ['a file in the job’s folder', { ...open, within: 'narrow' }, 'send'],
  ['a file in a sent folder', { ...open, isInSentFolder: true }, 'send'],
  ['a font', { ...open, isFont: true, isHiddenInHome: true }, 'send'],
  ['listing the job’s wide folder', { ...list, isJobFolder: true, within: 'wide' }, 'send'],
  ['a change in it', { ...change, within: 'wide' }, 'send'],
  ['listing its subfolder', { ...list, within: 'wide' }, 'ask wide'],
  ['an unnamed file in it', { ...open, within: 'wide' }, 'ask wide'],
  ['a file elsewhere', open, 'ask elsewhere'],
  ['a listing elsewhere', list, 'ask elsewhere'],
  ['a change elsewhere', { ...change, isNew: true }, 'ask elsewhere'],
];

it.each(cases)('the rules decide about %s', (_, facts, verdict) => {
  expect(textOf(facts)).toBe(verdict);
});

it('every rule decides one of those cases', () => {
  const deciding = new Set(cases.map(([, facts]) => consentRules.find(({ holds }) => holds(facts) === true)));
  expect(consentRules.filter((rule) => !deciding.has(rule)).map(({ when }) => when)).toEqual([]);
});

it('no facts make the rules ask about a name, on the submitter or after an answer, or offer a key', async () => {
  const flags = [...new Set(cases.flatMap(([, facts]) => Object.keys(facts)))].filter((name) => name.startsWith('is'));
  const anyFacts = fc
    .tuple(
      fc.subarray(flags, { maxLength: 5 }),
      fc.record({
        access: fc.constantFrom('exists', 'list', 'open', 'change'),
        within: fc.constantFrom(undefined, 'narrow', 'wide'),
        answer: fc.constantFrom(undefined, 'yes', 'no'),
      }),
    )
    .map(([set, rest]): ConsentFacts => ({ ...Object.fromEntries(set.map((name) => [name, true])), ...rest }));
  await fc.assert(
    fc.property(anyFacts, (facts) => {
      const { action } = verdictOf(facts);
      const mustNotAsk = facts.access === 'exists' || facts.isOnSubmitter || facts.answer !== undefined;
      const mustHide =
        facts.isNodeState || facts.isExcluded || (facts.isKey && !facts.isOnSubmitter && facts.access !== 'change');
      expect(mustHide ? ['absent'] : mustNotAsk ? ['absent', 'send'] : ['absent', 'send', 'ask']).toContain(action);
    }),
    { numRuns: 3_000 },
  );
});

it('the protocol’s page has the same rules', async () => {
  const page = await readFile(new URL('../../../../../docs/protocols/view-consent.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| (.+?) +\| (send|ask|absent) +\|$/gm)].map(([, when, action]) => [when, action]);
  expect(rows).toEqual(consentRules.map(({ when, verdict }) => [when, verdict.action]));
});
