import type { Frame } from '../../../shared/contract/common-schemas.ts';
import type { Lock } from '../../../shared/contract/locks.ts';
import { describe, expect, test, vi } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { createFakeClient, fakeFailure } from '../fake/fake-transport.ts';
import { LastErrors } from '../../../src-renderer/state/last-errors.svelte.ts';
import { ReconnectingClient } from '../../../src-renderer/state/reconnecting-client.svelte.ts';
import { LiveView } from '../../../src-renderer/state/live-view.svelte.ts';
import { formatRoute, parseRoute } from '../../../src-renderer/state/router.svelte.ts';
import { withoutAnsi } from '../../../src-renderer/format/ansi.ts';
import type { OutputLine } from '../../../src-renderer/format/output-lines.ts';
import { SubmitDraft } from '../../../src-renderer/state/submit-draft.svelte.ts';
import { findLines, TaskOutput } from '../../../src-renderer/state/task-output.svelte.ts';
import { formatLockUsage, formatLockMode } from '../../../src-renderer/views/locks/format-lock.ts';
import { leaseLeft } from '../../../src-renderer/views/locks/lease-left.ts';
import { filterJobs, jobOrders, sortJobs } from '../../../src-renderer/views/tasks/job-filters.ts';
import type { Output } from '../../../shared/contract/task-output.ts';
import type { Task } from '../../../shared/contract/job-views.ts';
import { submissionSchema, type Submission } from '../../../shared/contract/submission.ts';
import { failureOf } from '../../../shared/contract/client.ts';
import { ok } from '../../../shared/domain/failure.ts';
import { copiedFieldNames, jobFields } from '../../../shared/domain/job-fields.ts';
import { demoJobs, demoLocks, nodes } from '../fake/demo-swarm.ts';

const frame = (sequence: number, view: string): Frame<string> => ({
  sequence,
  view,
  provenance: { consistency: 'quorum', ageMs: 0, slot: sequence },
});

/** Feeds the view one list of frames per subscription, and stops the view after the last list. */
function playFrames(
  view: LiveView<string>,
  lists: readonly (readonly Frame<string>[] | Error)[],
): { opened: () => number; done: Promise<void> } {
  let opened = 0;
  const done = view.follow(async function open() {
    const list = lists[opened++];
    if (list === undefined) {
      view.stop();
      return (async function* none() {})();
    }
    if (list instanceof Error) throw list;
    return (async function* all() {
      yield* list;
    })();
  });
  return { opened: () => opened, done };
}

const noWait = (): Promise<void> => Promise.resolve();

describe('a live view', () => {
  test('shows the latest frame and accepts a gap in the sequence, since each frame is complete', async () => {
    const view = new LiveView<string>(noWait);
    const run = playFrames(view, [[frame(1, 'a'), frame(5, 'b')]]);
    await run.done;
    expect([view.view, view.provenance?.slot, view.failure]).toEqual(['b', 5, null]);
  });

  test('resubscribes when the sequence goes backwards, and does not show the older frame', async () => {
    const view = new LiveView<string>(noWait);
    const seen: (string | null)[] = [];
    const run = playFrames(view, [[frame(3, 'new'), frame(2, 'old'), frame(4, 'never read')], [frame(1, 'fresh')]]);
    await run.done;
    seen.push(view.view);
    expect([seen, run.opened()]).toEqual([['fresh'], 3]);
  });

  test('keeps its last view when the call fails, reports the failure, and retries', async () => {
    const view = new LiveView<string>(noWait);
    const run = playFrames(view, [[frame(1, 'kept')], fakeFailure({ code: 'no-quorum', message: 'No majority.' })]);
    await run.done;
    expect([view.view, view.failure?.code, run.opened()]).toEqual(['kept', 'no-quorum', 3]);
  });

  test('does not take a throttled timer for slow drawing', async () => {
    using now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const pauses: number[] = [];
    const view = new LiveView<string>(async (ms) => {
      pauses.push(ms);
      now.mockReturnValue(60_000);
    });
    await playFrames(view, [[frame(1, 'a')]]).done;
    expect(Math.max(...pauses)).toBe(500);
  });

  test('skips all but the newest of the frames that arrive during rendering', async () => {
    const drawn = Promise.withResolvers<void>();
    const shown: (string | null)[] = [];
    const view = new LiveView<string>(() => drawn.promise);
    const frames = async function* (): AsyncGenerator<Frame<string>> {
      for (const [at, name] of ['a', 'b', 'c', 'd'].entries()) {
        yield frame(at + 1, name);
        shown.push(view.view);
      }
      drawn.resolve();
      await new Promise((resolve) => setImmediate(resolve));
      shown.push(view.view);
      view.stop();
    };
    await view.follow(() => Promise.resolve(frames()));
    expect(shown).toEqual(['a', 'a', 'a', 'a', 'd']);
  });

  test('holds frames back while paused, counts them, and shows the last one on resume', async () => {
    const view = new LiveView<string>(noWait);
    await playFrames(view, [[frame(1, 'a')]]).done;
    view.setPaused(true);
    await playFrames(view, [[frame(1, 'b'), frame(2, 'c')]]).done;
    expect([view.view, view.heldBack]).toEqual(['a', 2]);
    view.setPaused(false);
    expect([view.view, view.heldBack]).toEqual(['c', 0]);
  });
});

describe('the line to the node process', () => {
  test('reconnects after a disconnect, and reports the reason meanwhile', async () => {
    const client = createFakeClient({});
    const cut = Promise.withResolvers<string>();
    let opened = 0;
    const line = new ReconnectingClient(() =>
      Promise.resolve(
        ok({
          client,
          ended: opened === 0 ? cut.promise : new Promise<string>(() => undefined),
          close: () => undefined,
        }),
      ),
    );
    const second = Promise.withResolvers<null>();
    void line.run(() => {
      opened += 1;
      if (opened === 2) second.resolve(null);
    });
    await Promise.resolve();
    cut.resolve('The process stopped.');
    await new Promise((resolve) => setImmediate(resolve));
    expect(english([line.state, line.failure?.message, line.client])).toEqual(['lost', 'The process stopped.', null]);
    line.tryNow();
    await second.promise;
    expect([line.state, line.failure]).toEqual(['open', null]);
    line.stop();
  });
});

describe('the fake client', () => {
  test('names the procedure when a call has no handler', async () => {
    await expect(createFakeClient({}).swarm.overview()).rejects.toThrow('The fake has no handler for swarm.overview.');
  });

  test('passes a failure through unchanged', async () => {
    const client = createFakeClient({
      'swarm.leave': () => {
        throw fakeFailure({ code: 'no-quorum', message: 'm', hint: 'h' });
      },
    });
    const caught: unknown = await client.swarm.leave().then(
      () => null,
      (error: unknown) => error,
    );
    expect(english(failureOf(caught))).toEqual({ code: 'no-quorum', message: 'm', hint: 'h' });
  });
});

describe('task output', () => {
  /** Returns the lines displayed when `parts` arrive one at a time. */
  async function shown(parts: readonly Output['parts'][number][]): Promise<readonly OutputLine[]> {
    let at = 0;
    const client = createFakeClient({
      'tasks.readOutput': (input) => {
        expect((input as { from: object }).from).toEqual({ stdout: at, stderr: 0, order: 0 });
        const part = parts[at++];
        const next = { stdout: at, stderr: 0, order: 0 };
        const rest = { next, totalBytes: 9, ended: at >= parts.length, droppedBytes: 0, source: 'worker' };
        return { parts: part === undefined ? [] : [part], ...rest };
      },
    });
    const output = new TaskOutput();
    await output.follow((...call) => client.tasks.readOutput(...call), {
      selector: '1',
      attempt: undefined,
      only: undefined,
    });
    return output.lines;
  }
  const out = (text: string, missingBytes = 0) => ({ stream: 'stdout' as const, text, missingBytes });
  const err = (text: string) => ({ stream: 'stderr' as const, text, missingBytes: 0 });

  test('shows whole lines of both streams in order, however they are chunked', async () => {
    const parts = [
      out('one\nt'),
      err('careful\nno '),
      out('wo\nprogress 1\rprogress 2\n'),
      err('such file'),
      out('end'),
    ];
    expect(await shown(parts)).toEqual([
      { stream: 'stdout', text: 'one' },
      { stream: 'stderr', text: 'careful' },
      { stream: 'stdout', text: 'two' },
      { stream: 'stdout', text: 'progress 2' },
      { stream: 'stdout', text: 'end' },
      { stream: 'stderr', text: 'no such file' },
    ]);
  });

  test.each([
    ['carriage returns', '10 %\r50 %\r100 %\r\nend\r\r\n', ['100 %', 'end']],
    ['a line that is still open', '10 %\r50 %\r', ['50 %']],
    ['erasing', 'wait\u001b[2K\u001b[1Gdone\nwait\r\u001b[K\n', ['done', '']],
    ['backspaces', 'at 10 %\b\b\b\b99 %\n', ['at 99 %']],
    ['the cursor going up', 'top\na 1\nb 1\n\u001b[2Aa 2\nb 2\n', ['top', 'a 2', 'b 2']],
    ['nested bars', '\router 1\n\rinner 1\u001b[A\n\rinner 2\u001b[A\router 2', ['outer 2', 'inner 2']],
  ])('shows the last state of lines that are rewritten by %s', async (_how, text, lines) => {
    for (const parts of [[text], text.split(/(?=[\r\n])/)])
      expect((await shown(parts.map((part) => out(part)))).map((line) => withoutAnsi(line.text))).toEqual(lines);
  });

  test('marks where the middle of a long output was dropped', async () => {
    const lines = await shown([out('first'), out('last', 2_048)]);
    expect(lines.map(({ text }) => text)).toEqual(['first', '… 2 KiB are not kept here …', 'last']);
  });

  test('search finds whole lines whatever their case and colour', () => {
    const lines = [out('\u001b[31mERR\u001b[0mor'), out('fine'), err('no error')];
    expect(findLines(lines, 'error')).toEqual([0, 2]);
    expect(findLines(lines, '')).toEqual([]);
  });
});

describe('the route', () => {
  test('survives a round trip through the URL', () => {
    const route = { place: 'locks', item: 'a/b c?', filters: { q: 'state:held x' } } as const;
    expect(parseRoute(formatRoute(route))).toEqual(route);
    expect(parseRoute('#/nowhere/%E0%A4%A')).toEqual({ place: 'overview', item: null, filters: {} });
  });
});

describe('the submit form', () => {
  test('builds a schedule from the time entered as text', () => {
    const draft = new SubmitDraft();
    expect(draft.plan).toBeNull();
    draft.when = 'every';
    expect(draft.problems).toContainEqual(expect.objectContaining({ field: 'every' }));
    draft.time = ' day at 02:00 ';
    draft.skipMissed = true;
    const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
    const when = { type: 'every', text: 'day at 02:00', timeZone };
    expect(draft.plan).toEqual({ when, missed: 'skip', overlap: false });
    draft.clear();
    expect(draft.plan).toBeNull();
  });

  test('is filled from a submission without loss, for every kind of task list', () => {
    const rest = {
      argv: ['wc', '-w', '{}'],
      cwd: '/home/ada',
      inputs: ['a b'],
      outputs: ['{}.txt'],
      retries: 2,
      slots: 3,
    };
    const each: Submission['each'][] = [
      { type: 'once' },
      { type: 'files', globs: ['*.png', 'more/*.jpg'] },
      { type: 'lines', lines: ['one', ' two'] },
      { type: 'rows', text: 'name,city\nAnna,Rome\n' },
      { type: 'range', from: 2, to: 9, step: 3 },
      { type: 'numbers', numbers: [1, 3, 5] },
    ];
    for (const one of each) {
      const more = { env: { A: '1=2' }, lock: 'x', timeoutMs: 90_000, overwrite: true, on: ['desk, left', 'attic'] };
      const asked = submissionSchema.parse({ ...rest, ...more, each: one });
      const draft = new SubmitDraft();
      draft.fill(asked);
      expect(submissionSchema.parse(draft.submission)).toEqual({ ...asked, awaitsWriters: true });
    }
  });

  test('has a field for every job option of the command line', () => {
    const said = {
      name: 'pages',
      cwd: '/home/ada',
      env: { A: '1' },
      inputs: ['a'],
      outputs: ['b'],
      outputFolder: '/out',
      overwrite: true,
      newOnly: true,
      firstOnly: true,
      resultsTo: 'done',
      after: ['81:ended'],
      gather: ['82'],
      lock: 'x',
      retries: 0,
      timeoutMs: 60_000,
      on: 'desk',
      needs: 'gpu',
      notOn: ['attic, north', 'cellar'],
      prefer: ['tag:studio'],
      policy: 'round-robin',
      slots: 2,
      priority: 'low',
      stopAfter: '10%',
      ...Object.fromEntries(
        copiedFieldNames.map((name) => {
          const { kind } = jobFields[name];
          return [
            name,
            kind.type === 'count' ? kind.least : { switch: true, text: 'a b', texts: ['a=1,2', 'b=3'] }[kind.type],
          ];
        }),
      ),
      memoryBytes: 1_500_000_000,
      exclude: ['*.log'],
      gitignore: true,
      project: true,
      awaitsWriters: true,
    } as const;
    // These two fields are left out above because they are alternatives to `outputs` and `policy`.
    expect(
      Object.keys(jobFields).filter((field) => !(field in said)),
      'add a sample value above, and its form state to draft-fields.svelte.ts',
    ).toEqual(['noOutput', 'assign']);
    const asked = submissionSchema.parse({ ...said, argv: ['true'], each: { type: 'files', globs: ['*.txt'] } });
    const draft = new SubmitDraft();
    draft.fill(asked);
    expect(submissionSchema.parse(draft.submission)).toEqual(asked);
    const reloaded = new SubmitDraft();
    reloaded.restore(draft.snapshot());
    expect(reloaded.submission).toEqual(draft.submission);
    draft.clear();
    expect(draft.submission).toEqual({ ...new SubmitDraft().submission, cwd: said.cwd });
  });

  test('turns into a submission that the contract accepts', () => {
    const draft = new SubmitDraft();
    draft.command = "cwebp {file} -o '{stem}.webp'";
    draft.cwd = '/home/ada';
    draft.each = 'files';
    draft.globs = '*.png\n\n';
    draft.timeoutMinutes = '1.5';
    const parsed = submissionSchema.parse(draft.submission);
    expect([draft.problems, parsed.argv, parsed.each, parsed.timeoutMs]).toEqual([
      [],
      ['cwebp', '{file}', '-o', '{stem}.webp'],
      { type: 'files', globs: ['*.png'] },
      90_000,
    ]);
  });

  test('names each problem with its field', () => {
    const draft = new SubmitDraft();
    draft.command = "echo 'open";
    draft.cwd = 'photos';
    draft.each = 'range';
    draft.numbers = '10-1';
    draft.env = 'NOVALUE';
    draft.timeoutMinutes = 'soon';
    expect(draft.problems.map((problem) => problem.field)).toEqual(['command', 'cwd', 'numbers', 'env', 'timeout']);
  });

  test('keeps the policy beside the choice of who assigns', () => {
    const draft = new SubmitDraft();
    draft.fill({ argv: ['true'], cwd: '/home/ada', assign: 'balanced', policy: 'pack' });
    expect(draft.submission).toMatchObject({ assign: 'balanced', policy: 'pack' });
  });

  test.each([
    [['sh', '-c', 'echo $HOME > a'], 'echo $HOME > a'],
    [['cmd', '/c', 'dir'], 'dir'],
    [['sh', '-c', 'true'], 'true'],
    [['grep', 'a|b', '$x'], "grep 'a|b' '$x'"],
  ])('shows %j as it was typed, and submits it unchanged from any system', (argv, line) => {
    for (const isForWindows of [false, true]) {
      const draft = Object.assign(new SubmitDraft(), { isForWindows });
      draft.fill({ argv, cwd: '/home/ada' });
      expect([draft.command, draft.submission.argv]).toEqual([line, argv]);
    }
  });

  test('flags the options that a job without the coordinator cannot use', () => {
    const draft = new SubmitDraft();
    Object.assign(draft, { command: 'true', cwd: '/home/ada', each: 'messages', queue: 'new', lock: 'x', after: '81' });
    expect(draft.problems).toEqual([]);
    draft.assign = 'balanced';
    expect(draft.problems.map((problem) => problem.field)).toEqual(['queue', 'lock', 'after']);
  });
});

describe('a lock’s lease', () => {
  const [lock] = demoLocks('full', 0);
  if (lock === undefined) throw new Error('The demonstration has no lock.');
  const at = (nowMs: number, heard = true) => leaseLeft({ lock, receivedAtMs: 1_000, frameAgeMs: 0, nowMs, heard });

  test('counts down from the time reported by the coordinator, and stops at zero', () => {
    expect([at(1_000), at(9_200), at(60_000)]).toEqual([
      { state: 'counting', leftMs: 16_400, share: 0.82, approximate: false },
      { state: 'counting', leftMs: 8_200, share: 0.41, approximate: true },
      { state: 'counting', leftMs: 0, share: 0, approximate: true },
    ]);
  });

  test('is unknown when the coordinator or the node is unreachable', () => {
    const [uncertain] = demoLocks('no-quorum', 0);
    if (uncertain === undefined) throw new Error('The demonstration has no lock.');
    expect([
      at(1_000, false),
      leaseLeft({ lock: uncertain, receivedAtMs: 0, frameAgeMs: 0, nowMs: 0, heard: true }),
    ]).toEqual([{ state: 'unknown' }, { state: 'unknown' }]);
  });
});

describe('the description of a lock', () => {
  const named = (name: string): Lock => {
    const found = demoLocks('full', 0).find((lock) => lock.name === name);
    if (found === undefined) throw new Error(`The demonstration has no lock ${name}.`);
    return found;
  };

  test('gives its mode: exclusive, shared or with permits', () => {
    const alone = named('nightly-backup');
    const [holder] = alone.holders;
    if (holder === undefined) throw new Error('The lock has no holder.');
    const reader = { ...holder, mode: 'shared' as const };
    expect([
      formatLockUsage(alone),
      formatLockUsage({ ...alone, holders: [reader, reader] }),
      formatLockUsage(named('graphics-cards')),
    ]).toEqual(['one at a time', '2 readers', '2 of 2 permits']);
    expect([formatLockMode('exclusive', alone), formatLockMode('exclusive', { ...alone, holders: [reader] })]).toEqual([
      '',
      'writes',
    ]);
  });

  test('that outlives its session has no lease to count', () => {
    const [lock] = demoLocks('full', 0);
    const [holder] = lock?.holders ?? [];
    if (lock === undefined || holder === undefined) throw new Error('The demonstration has no held lock.');
    const kept = { ...holder, keeps: true };
    expect(leaseLeft({ lock, holder: kept, receivedAtMs: 0, frameAgeMs: 0, nowMs: 0, heard: true })).toEqual({
      state: 'kept',
    });
  });
});

describe('parsing, filtering and sorting helpers', () => {
  test('jobs are filtered by search terms', () => {
    const ids = (search: string) =>
      filterJobs(demoJobs('full', 0), { tab: 'all', search, self: nodes.desk.id }).map((job) => job.id);
    expect([
      ids('state:failed'),
      ids('peer:ben'),
      ids('lock:publish'),
      ids('from:studio ffmpeg'),
      ids('state:failed thumbnails'),
    ]).toEqual([[211], [210], [213], [214], []]);
  });

  test('jobs are sorted in the requested order, with names in natural order', () => {
    const [first] = demoJobs('full', 0);
    if (first === undefined) throw new Error('there are no jobs');
    const counts = { ...first.counts, failed: 0 };
    const jobs = [
      { ...first, id: 3, name: 'Reel 10', submittedAt: 30, endedAt: 40, counts },
      { ...first, id: 2, name: 'reel 9', submittedAt: 20, endedAt: null, counts: { ...counts, failed: 2 } },
      { ...first, id: 1, name: 'Atlas', submittedAt: 10, endedAt: 90, counts },
    ];
    const orders = jobOrders.map((order) => sortJobs(jobs, order, 50).map(({ id }) => id));
    expect(orders).toEqual([
      [3, 2, 1],
      [1, 2, 3],
      [1, 2, 3],
      [2, 3, 1],
      [1, 2, 3],
    ]);
  });
});

test('task errors are requested again after a failed request, and then cached', async () => {
  let asked = 0;
  const client = createFakeClient({
    'tasks.lastErrors': () => {
      if (++asked === 1) throw fakeFailure({ code: 'timed-out', message: 'away' });
      return { errors: [{ task: 3, text: 'no such file' }] };
    },
  });
  const task = { index: 3, state: 'failed', attempts: [{ number: 1 }] } as unknown as Task;
  const errors = new LastErrors();
  await expect(errors.find(client, 7, [task])).rejects.toThrow('away');
  for (let times = 0; times < 2; times++) await errors.find(client, 7, [task]);
  expect([errors.of(task), asked]).toEqual(['no such file', 2]);
});
