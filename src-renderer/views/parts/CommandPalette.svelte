<script lang="ts">
  import { untrack } from 'svelte';
  import { Command, computeCommandScore } from 'bits-ui';
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { localizeKeys, shortcuts } from './shortcuts.ts';
  import { t, taskStatusLabel } from '../../../shared/language/i18n.ts';
  import { actionsOf } from './actions.ts';
  import { jobTitle } from '../../../shared/contract/job-title.ts';
  import { lockLabels } from './lock-labels.ts';

  const app = useApp();
  interface Row {
    readonly value: string;
    readonly note: string;
    /** Another word by which the row is found. */
    readonly keyword?: string;
    /** In lower case. */
    readonly folder?: string | undefined;
    readonly run: () => void;
  }
  /** The most rows shown per group. */
  const rowsMax = 50;
  /** Below this, the typed letters are merely scattered over the text. */
  const scoreMin = 0.05;
  let typed = $state('');

  const actions = $derived([
    ...actionsOf(app).map(({ what, command, run }) => ({
      value: what,
      note: command && `skein ${command}`,
      keyword: command,
      run,
    })),
    ...shortcuts
      .filter((entry) => entry.run !== null && !['j', 'k', 'Ctrl+K', '/'].includes(entry.keys))
      .map((entry) => ({ value: entry.what, note: localizeKeys(entry.keys), run: () => entry.run?.(app) })),
  ]);
  const machines = $derived(
    (app.peers.view?.peers ?? []).map((peer) => ({
      value: peer.name,
      note: peer.status.text,
      run: () => app.router.go('peers', peer.id),
    })),
  );
  const jobsInAll = $derived(app.jobs.view?.jobs.length ?? 0);
  /**
   * Untracked, so that the rows of thousands of jobs are rebuilt and matched only when their number changes, not on
   * every update.
   */
  const jobs = $derived(jobsInAll === 0 ? [] : untrack(jobRows));
  const locks = $derived(
    (app.locks.view?.locks ?? []).map((lock) => ({
      value: lock.name,
      note: lockLabels[lock.status.kind].word,
      run: () => app.router.go('locks', lock.name),
    })),
  );
  /** Only the node knows every file of a job. */
  let files = $state.raw<readonly Row[]>([]);
  $effect(() => {
    const text = typed.trim();
    const { client } = app.connection;
    files = [];
    if (text.length < 2 || client === null) return;
    const abort = new AbortController();
    client.tasks.findByFile({ text }, { signal: abort.signal }).then(
      ({ matches }) => {
        if (abort.signal.aborted) return;
        files = matches.map(({ job, file }) => ({
          value: file,
          note: t('common.jobTitle', { id: job }),
          run: () => app.router.go('tasks', String(job)),
        }));
      },
      // The other groups are still useful.
      () => undefined,
    );
    return () => abort.abort();
  });
  /** The groups of matches, the one with the best match first. */
  const groups = $derived(
    [
      found(t('app.actions'), actions),
      found(t('common.machines'), machines),
      found(t('common.jobs'), jobs),
      { title: t('app.paletteFiles'), rows: files, best: scoreMin },
      found(t('common.locks'), locks),
    ]
      .filter(({ rows }) => rows.length > 0)
      .sort((left, right) => right.best - left.best),
  );

  function jobRows(): readonly Row[] {
    return (app.jobs.view?.jobs ?? []).map((job) => ({
      value: `${job.id} ${jobTitle(job)}`,
      folder: job.source?.folder.toLowerCase(),
      note: taskStatusLabel(job.status.kind),
      run: () => app.router.go('tasks', String(job.id)),
    }));
  }

  function found(title: string, rows: readonly Row[]): { title: string; rows: readonly Row[]; best: number } {
    if (typed === '') return { title, rows: rows.slice(0, rowsMax), best: 0 };
    const scored = rows
      .map((row) => ({
        row,
        score: Math.max(
          computeCommandScore(row.value, typed),
          row.keyword === typed ? 0.95 : 0,
          row.folder?.includes(typed.toLowerCase()) ? 0.8 : 0,
        ),
      }))
      .filter(({ score }) => score > scoreMin)
      .sort((left, right) => right.score - left.score);
    return { title, rows: scored.slice(0, rowsMax).map(({ row }) => row), best: scored[0]?.score ?? 0 };
  }

  function close(): void {
    app.paletteOpen = false;
  }
  function pick(run: () => void): void {
    close();
    run();
  }
</script>

<Dialog title={t('app.searchAndCommands')} onclose={close} width="wide">
  <Command.Root label={t('app.searchAndCommands')} class="palette" shouldFilter={false} loop>
    <Command.Input bind:value={typed} placeholder={t('app.palettePlaceholder')} class="field" />
    <Command.List class="palette-list" tabindex={0}>
      <Command.Viewport>
        {#if groups.length === 0}<p class="empty">{t('app.paletteNoMatch')}</p>{/if}
        {#each groups as { title, rows } (title)}
          <Command.Group value={title}>
            <Command.GroupHeading class="palette-title">{title}</Command.GroupHeading>
            <Command.GroupItems>
              {#each rows as row, at (`${at} ${row.value}`)}
                <!-- Two machines can have the same name. -->
                <Command.Item value="{title} {at} {row.value}" class="palette-item" onSelect={() => pick(row.run)}>
                  <span>{row.value}</span><span class="hint">{row.note}</span>
                </Command.Item>
              {/each}
            </Command.GroupItems>
          </Command.Group>
        {/each}
      </Command.Viewport>
    </Command.List>
  </Command.Root>
</Dialog>

<style>
  :global(.palette) {
    display: grid;
    gap: 10px;
  }
  :global(.palette-list) {
    max-height: min(380px, 55vh);
    overflow-y: auto;
  }
  :global(.palette-title) {
    padding: 10px 10px 4px;
    font-size: 12px;
    font-weight: 600;
    color: var(--text-faint);
  }
  :global(.palette-item) {
    display: flex;
    justify-content: space-between;
    gap: 16px;
    align-items: center;
    min-height: 34px;
    padding: 0 10px;
    border-radius: 7px;
    cursor: pointer;
  }
  :global(.palette-item[data-selected]) {
    background: var(--accent-wash);
  }
  .empty {
    padding: 20px 10px;
    color: var(--text-soft);
  }
</style>
