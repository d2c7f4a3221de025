import { afterEach, describe, expect, it, vi } from 'vitest';
import type { JobSummary, Summary } from '../../../shared/contract/summary.ts';
import type { SystemNotification } from '../../../shared/domain/notification.ts';
import { NotificationDetector } from '../../../shared/notifications/notification-detector.ts';
import { createFakeClient } from '../fake/fake-transport.ts';
import { SystemNotifications } from '../../../src-renderer/state/system-notifications.svelte.ts';

const job = (id: number, change: Partial<JobSummary> = {}): JobSummary => ({
  id,
  name: `job ${id}`,
  taskCount: 1,
  failed: 0,
  percent: 0,
  submittedAt: 0,
  endedAt: null,
  outcome: null,
  from: null,
  folder: null,
  reason: 'exit code 1',
  isBlocked: false,
  isHere: false,
  isAwaited: false,
  ...change,
});
const summary = (parts: Partial<Summary>) =>
  ({
    jobs: [],
    requests: [],
    questions: [],
    arrivals: [],
    unsent: [],
    lostLocks: [],
    blockedWatches: [],
    drillBy: null,
    ...parts,
  }) as Summary;
const succeeded = { outcome: 'succeeded', endedAt: 60_000, folder: '/out' } as const;
const failed = { outcome: 'failed', endedAt: 60_000, failed: 1 } as const;
const request = { name: 'ben', words: ['mule', 'eel'] };

/** Returns a function that gives the notifications for the next summary. */
function detect() {
  const shown: SystemNotification[] = [];
  const detector = new NotificationDetector(50_000, (notification) => shown.push(notification));
  return (parts: Partial<Summary>) => detector.update(summary(parts), createFakeClient({})).then(() => shown.splice(0));
}

describe('jobs that have ended', () => {
  it('are reported once their results are delivered, if they took long and were submitted by this machine', async () => {
    const next = detect();
    const open = [job(1), job(2, { submittedAt: 50_000 }), job(3, { from: 'ben' })];
    expect(await next({ jobs: [job(4, { ...succeeded, endedAt: 40_000 }), ...open] })).toEqual([]);
    expect(await next({ jobs: open.map((each) => ({ ...each, endedAt: 60_000 })) })).toEqual([]);
    const jobs = open.map((each) => ({ ...each, ...succeeded }));
    expect(await next({ jobs })).toEqual([
      { kind: 'jobs', title: '“job 1” is done', body: 'The results are in /out.', route: '#/tasks/1' },
    ]);
    // A node that restarts lists no jobs at first.
    expect([...(await next({})), ...(await next({ jobs }))]).toEqual([]);
  });

  it('share one notification, except for failures', async () => {
    const jobs = [job(1, { ...failed, failed: 3, taskCount: 4 }), job(2, succeeded), job(3, succeeded)];
    expect(await detect()({ jobs })).toMatchObject([
      { title: '3 of 4 tasks failed: “job 1”', body: 'exit code 1' },
      { title: '2 jobs have ended', body: 'job 2, job 3', route: '#/tasks' },
    ]);
  });

  it('are reported after a quick failure, unless a command has shown it or it repeats', async () => {
    const quick = { ...failed, submittedAt: 59_900 };
    expect(
      await detect()({
        jobs: [job(1, quick), job(2, { ...quick, isAwaited: true }), job(3, { ...quick, name: 'job 1' })],
      }),
    ).toMatchObject([{ title: 'Failed: “job 1”' }]);
  });
});

it.each<Partial<Summary>>([
  { requests: [request] },
  { questions: [{ from: 'ben', program: 'make', command: 'make all' }] },
  { taskQuestions: [{ id: 'q', job: 1, text: 'cat on ben wants to read /data/a' }] },
  { planQuestions: [{ plan: 1, name: 'backup', text: 'It may read other files.' }] },
  { arrivals: [{ id: 1, from: 'ben', content: 'a.jpg', text: '' }] },
  { blockedWatches: [{ id: 1, name: 'photos', reason: 'The folder is gone.' }] },
  { lostLocks: [40_000, 60_000].map((at) => ({ name: 'printer', at, remark: 'by ben' })) },
  { jobs: [job(1, { isBlocked: true })] },
  { drillBy: 'ben' },
  { unsent: [40_000, 60_000].map((at) => ({ id: at, at, to: 'ben', content: 'a.jpg', isDeclined: true, note: '' })) },
])('%j is announced once', async (parts) => {
  const next = detect();
  expect([(await next(parts)).length, (await next(parts)).length]).toEqual([1, 0]);
});

it('a question is settled when it leaves the summary, but not while the node starts', async () => {
  const settled: string[] = [];
  const detector = new NotificationDetector(0, ({ body }, done) => void done?.then(() => settled.push(body)));
  const waitFor = (swarm: string | null, ...ids: string[]) =>
    detector.update(
      summary({ swarm, taskQuestions: ids.map((id) => ({ id, job: 1, text: id })) }),
      createFakeClient({}),
    );
  await waitFor('Home', 'first', 'second');
  await waitFor(null);
  expect(settled).toEqual([]);
  await waitFor('Home', 'second');
  expect(settled).toEqual(['first']);
});

describe('system notifications', () => {
  afterEach(() => vi.unstubAllGlobals());

  const browser = (permission: NotificationPermission, isLookedAt = false) => {
    const shown: { title: string; onclick?: () => void; close: () => void }[] = [];
    const kept = new Map<string, string>();
    const Told = Object.assign(
      function (this: (typeof shown)[number], title: string) {
        this.title = title;
        this.close = () => undefined;
        shown.push(this);
      },
      {
        permission,
        requestPermission: async () => (Told.permission = 'granted'),
      },
    );
    vi.stubGlobal('Notification', Told);
    const page = {
      Notification: Told,
      isSecureContext: true,
      document: { hasFocus: () => isLookedAt },
      location: { hash: '' },
      focus: () => undefined,
    };
    const store = {
      getItem: (key: string) => kept.get(key) ?? null,
      setItem: (key: string, value: string) => void kept.set(key, value),
    };
    const open = () => new SystemNotifications(page as unknown as Window, store);
    return { shown, page, open };
  };

  it('are shown once the browser has permission and the page is not focused, and open their route on click', async () => {
    const { shown, page, open } = browser('default');
    const news = open();
    news.tell({ kind: 'jobs', title: 'unheard', body: '', route: '' });
    expect([news.leave, shown]).toEqual(['open', []]);
    await news.ask();
    news.tell({ kind: 'jobs', title: 'done', body: 'all of it', route: '#/tasks/7' });
    expect(shown.map(({ title }) => title)).toEqual(['done']);
    shown[0]?.onclick?.();
    expect(page.location.hash).toBe('#/tasks/7');
  });

  it('follow the node in a browser', async () => {
    const { shown, open } = browser('granted');
    const client = createFakeClient({ 'host.watch': () => [summary({ requests: [request] })] });
    await open().follow(client, new AbortController().signal);
    expect(shown.map(({ title }) => title)).toEqual(['ben asks to join']);
  });

  it('are not shown while the page is focused or for a disabled kind, which is remembered', () => {
    const watched = browser('granted', true);
    watched.open().tell({ kind: 'jobs', title: 'seen', body: '', route: '' });
    expect(watched.shown).toEqual([]);
    const { shown, open } = browser('granted');
    open().set('jobs', false);
    const later = open();
    later.tell({ kind: 'jobs', title: 'off', body: '', route: '' });
    later.tell({ kind: 'requests', title: 'ben asks to join', body: '', route: '' });
    expect(shown.map(({ title }) => title)).toEqual(['ben asks to join']);
  });
});
