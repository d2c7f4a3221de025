import { expect, test } from 'vitest';
import { keepDrafts } from '../../../src-renderer/state/kept-drafts.ts';
import { SubmitDraft } from '../../../src-renderer/state/submit-draft.svelte.ts';

/** Loads a page in a tab whose session storage holds entries of up to `charsMax`. */
function load(entries: Map<string, string>, charsMax = Infinity) {
  const page = Object.assign(new EventTarget(), {
    sessionStorage: {
      getItem: (key: string) => entries.get(key) ?? null,
      removeItem: (key: string) => void entries.delete(key),
      setItem: (key: string, value: string) => {
        if (value.length > charsMax) throw new Error('QuotaExceededError');
        entries.set(key, value);
      },
    },
  });
  const draft = new SubmitDraft();
  keepDrafts(page, { job: draft }, new AbortController().signal);
  const leavesUnasked = () => page.dispatchEvent(new Event('beforeunload', { cancelable: true }));
  return { draft, leavesUnasked };
}

test('a reload keeps the form, with its mistakes, options and files', () => {
  const tab = new Map<string, string>();
  const { draft, leavesUnasked } = load(tab);
  const typed = { command: 'echo "open', env: 'TOKEN=1\nhalf', cwd: '/up', each: 'files', globs: '**', when: 'every' };
  Object.assign(draft, typed, { copied: { gpus: 2 } });
  draft.shownOptions.add('memory');
  draft.files.reuse({ folder: '/up', files: ['**'], results: '/down' }, ['a.txt', 'b.txt']);
  expect(leavesUnasked()).toBe(true);
  const reloaded = load(tab).draft;
  expect(reloaded.snapshot().fields).toMatchObject(typed);
  expect(reloaded.submission).toEqual(draft.submission);
  expect([[...reloaded.shownOptions], reloaded.hasFiles, reloaded.files.names.length]).toEqual([['memory'], true, 2]);
});

test('a draft that is too large makes the browser ask, and no older one comes back', () => {
  const tab = new Map<string, string>();
  const { draft, leavesUnasked } = load(tab, 5_000);
  draft.command = 'older';
  leavesUnasked();
  draft.lines = 'a\n'.repeat(5_000);
  expect(leavesUnasked()).toBe(false);
  expect(load(tab).draft.isEmpty).toBe(true);
});

test('a damaged entry gives an empty form', () => {
  expect(load(new Map([['skein.draft.job', '{"fields":{"command":"x"}}']])).draft.isEmpty).toBe(true);
});

test('a draft of release 0.9 keeps its machines, which it separated by commas', () => {
  const fields = { command: 'x', on: 'desk, attic', notOn: 'nas, pc', prefer: '' };
  const stored = JSON.stringify({ ...new SubmitDraft().snapshot(), fields });
  const { submission } = load(new Map([['skein.draft.job', stored]])).draft;
  expect(submission).toMatchObject({ on: ['desk', 'attic'], notOn: ['nas', 'pc'] });
});
