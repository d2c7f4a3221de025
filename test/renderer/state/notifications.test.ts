import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Job } from '../../../shared/contract/tasks.ts';
import { EndedJobDetector } from '../../../src-renderer/state/ended-job-detector.ts';
import { SystemNotifications } from '../../../src-renderer/state/system-notifications.svelte.ts';

const job = (id: number, change: Partial<Job>): Job =>
  ({
    id,
    name: `job ${id}`,
    state: 'running',
    taskCount: 1,
    counts: { failed: 0 },
    submitter: { id: 'ada', name: 'ada' },
    submittedAt: 0,
    endedAt: null,
    reason: 'exit code 1',
    delivery: null,
    ...change,
  }) as Job;

const delivery = { delivered: 2, pending: 0, folder: '/out', error: '' };

describe('jobs that have ended', () => {
  it('are reported once their results are delivered, if they took long and were submitted by this machine', () => {
    const ended = new EndedJobDetector();
    const open = [job(1, {}), job(2, { submittedAt: 50_000 }), job(3, { submitter: { id: 'ben', name: 'ben' } })];
    expect(ended.look([job(4, { endedAt: 99_000 }), ...open], 'ada')).toBeNull();
    const over = { state: 'succeeded', endedAt: 60_000 } as const;
    const all = open.map((each) => ({ ...each, ...over, delivery: { ...delivery, pending: 1 } }));
    expect(ended.look(all, 'ada')).toBeNull();
    expect(
      ended.look(
        all.map((each) => ({ ...each, delivery })),
        'ada',
      ),
    ).toEqual({
      title: '“job 1” is done',
      body: 'The results are in /out.',
      job: 1,
    });
    expect(
      ended.look(
        all.map((each) => ({ ...each, delivery })),
        'ada',
      ),
    ).toBeNull();
  });

  it('report how many tasks failed, and share one notification when several end together', () => {
    const ended = new EndedJobDetector();
    const open = [job(1, { taskCount: 4 }), job(2, {})];
    ended.look(open, 'ada');
    const failed = { state: 'failed', endedAt: 60_000, counts: { failed: 3 } } as Partial<Job>;
    expect(ended.look([{ ...job(1, { taskCount: 4, ...failed }) }, job(2, {})], 'ada')).toMatchObject({
      title: '“job 1” has ended: 3 of 4 tasks failed',
      body: 'exit code 1',
    });
    ended.look(open, 'ada');
    expect(
      ended.look(
        open.map((each) => ({ ...each, ...failed })),
        'ada',
      ),
    ).toEqual({
      title: '2 jobs have ended',
      body: 'job 1, job 2',
      job: null,
    });
  });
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
    news.tell('jobs', 'unheard', '');
    expect([news.leave, shown]).toEqual(['open', []]);
    await news.ask();
    news.tell('jobs', 'done', 'all of it', '#/tasks/7');
    expect(shown.map(({ title }) => title)).toEqual(['done']);
    shown[0]?.onclick?.();
    expect(page.location.hash).toBe('#/tasks/7');
  });

  it('are not shown while the page is focused or for a disabled kind, which is remembered', () => {
    const watched = browser('granted', true);
    watched.open().tell('jobs', 'seen', '');
    expect(watched.shown).toEqual([]);
    const { shown, open } = browser('granted');
    open().set('jobs', false);
    const later = open();
    later.tell('jobs', 'off', '');
    later.tell('requests', 'ben asks to join', '');
    expect(shown.map(({ title }) => title)).toEqual(['ben asks to join']);
  });
});
