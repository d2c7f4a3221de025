<script lang="ts">
  import ArrowDown from '@lucide/svelte/icons/arrow-down';
  import Download from '@lucide/svelte/icons/download';
  import TextWrap from '@lucide/svelte/icons/text-wrap';
  import { onDestroy, untrack } from 'svelte';
  import { VList, type VListHandle } from 'virtua/svelte';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { ansiSpans } from '../../format/ansi.ts';
  import { formatBytes, formatNumber } from '../../format/bytes.ts';
  import { plainText } from '../../format/output-lines.ts';
  import { taskName } from '../../state/task-text.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { findLines, linesMax, readWholeOutput, saveText, TaskOutput } from '../../state/task-output.svelte.ts';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import IconButton from './IconButton.svelte';
  import { rowOf, selectedText } from './output-selection.ts';

  interface Props {
    detail: JobDetail;
    index: number;
    onpick: (index: number) => void;
  }
  const { detail, index: suggested, onpick }: Props = $props();
  const app = useApp();
  /** Until the user picks a task, the page suggests another when the job ends. The one that is being read stays. */
  const opening = untrack(() => suggested);
  const index = $derived(app.router.route.filters['task'] === undefined ? opening : suggested);
  const output = new TaskOutput();
  onDestroy(() => output.stop());

  const choices = { both: t('jobs.both'), stdout: 'stdout', stderr: 'stderr' } as const;
  let stream = $state<keyof typeof choices>('both');
  let picked = $state('latest');
  let search = $state('');
  let at = $state(0);
  let wrap = $state(false);
  let following = $state(true);
  /** Left to estimate this, the list would shrink after its first lines, which looks like scrolling up. */
  const linePx = 20;
  /** Laying out a much longer line freezes the window. */
  const shownCharsMax = 10_000;
  let lastOffset = 0;
  let list = $state<VListHandle>();
  let box = $state<HTMLElement>();
  let seen = $state(0);

  /** A task may leave the page of tasks when it ends. */
  let listed: JobDetail['tasks'][number] | undefined;
  const task = $derived(
    (listed = detail.tasks.find((entry) => entry.index === index) ?? (listed?.index === index ? listed : undefined)),
  );
  const attempts = $derived([...(task?.attempts ?? [])].reverse());
  const attempt = $derived(picked === 'latest' ? undefined : Number(picked));
  const selector = $derived(detail.job.taskCount === 1 ? String(detail.job.id) : `${detail.job.id}.${index}`);
  const only = $derived(stream === 'both' ? undefined : stream);
  /** The end of the part that is shown, unless it is the newest. It is reset when another output is chosen. */
  let lastLine = $derived.by((): number | undefined => void [selector, attempt, stream]);
  const shownUpTo = $derived(output.droppedLines + output.lines.length);
  const extent = $derived(
    output.hasLaterLines
      ? undefined
      : `${t('common.lineCount', { count: shownUpTo })}, ${formatBytes(output.totalBytes)}`,
  );
  const found = $derived(findLines(output.lines, search));
  const marked = $derived(new Set(found));
  const fresh = $derived(output.lines.length - seen);
  const latest = $derived(attempts[0]?.number ?? 0);
  /** The rows in which the selection starts and ends. They stay in the document, or scrolling would cut it short. */
  let selectionEnds = $state.raw<readonly number[]>([]);

  const worker = $derived(attempts.find(({ number }) => number === (attempt ?? latest))?.node);
  const isWorkerAway = $derived(app.peers.view?.peers.some(({ id, state }) => id === worker?.id && state !== 'online'));

  function emptyText(): string {
    if (task?.attempts.length === 0) return output.ended ? t('jobs.neverStarted') : t('jobs.outputNotStarted');
    if (isWorkerAway && output.source === 'none') return t('jobs.outputUnreachable', { name: worker?.name ?? '' });
    if (output.ended)
      return output.source === 'none' || output.pastLimitBytes > 0 ? t('jobs.outputGone') : t('jobs.itWroteNothing');
    return output.started ? t('jobs.outputPending') : t('jobs.outputLoading');
  }

  /** Counts how often the task's machine came back while nothing could be shown; the output is then read again. */
  let returns = $state(0);
  $effect(() => {
    if (isWorkerAway === false) untrack(() => (returns += Number(output.ended && output.source === 'none')));
  });

  $effect(() => {
    void returns;
    const client = app.connection.client;
    // A new attempt starts a new stream; `latest` must be read again then.
    if (client === null || (picked === 'latest' && latest < 0)) return;
    const source = { selector, attempt, lastLine, only };
    // Untracked, because `follow` reads state that it also writes: only a change of source may restart it.
    untrack(() => void output.follow((...call) => client.tasks.readOutput(...call), source));
    return () => output.stop();
  });

  $effect(() => {
    const length = output.lines.length;
    if (!following || length === 0) return;
    seen = length;
    // Otherwise the list would first draw the lines at its top.
    untrack(keepAtEnd);
    requestAnimationFrame(keepAtEnd);
  });

  /** Sets `scrollTop` directly, because the list's own `scrollToIndex` overrides the user's scrolling for a while. */
  function keepAtEnd(): void {
    const log = box?.querySelector('.log-list');
    if (!following || !log) return;
    log.scrollTop = log.scrollHeight;
    // The user may scroll up from here before either scroll event fires.
    lastOffset = log.scrollTop;
  }

  /** Following stops when the user scrolls up and resumes at the bottom, so that it never fights the user. */
  function scrolled(): void {
    const log = box?.querySelector('.log-list');
    if (!log) return;
    // The list's own offset lags behind `keepAtEnd`, which would look like scrolling up.
    const offset = log.scrollTop;
    const isAtEnd = log.scrollHeight - log.clientHeight - offset < 24;
    // With fast output, new lines are added before the scroll event fires, so only scrolling up ends following.
    if (isAtEnd || offset < lastOffset) following = isAtEnd;
    lastOffset = offset;
    if (following) seen = output.lines.length;
  }

  function find(text: string): void {
    search = text;
    at = 0;
    jump(0);
  }

  function jump(step: number): void {
    if (found.length === 0) return;
    at = (at + step + found.length) % found.length;
    following = false;
    list?.scrollToIndex(found[at] ?? 0, { align: 'center' });
  }

  const isPartlyShown = $derived(output.droppedLines > 0 || output.hasLaterLines);

  /** What is shown needs no second reading, which would fail while its machine sleeps. */
  const readWhole = async (): Promise<string> =>
    isPartlyShown ? (await read([selector], attempt)).join('') : plainText(output.lines);

  async function read(selectors: readonly string[], attempt?: number): Promise<readonly string[]> {
    const parts = [];
    for (const selector of selectors)
      parts.push(await readWholeOutput((...call) => app.client.tasks.readOutput(...call), { selector, attempt, only }));
    const count = parts.filter(({ isWhole }) => !isWhole).length;
    if (count > 0) app.notices.bad({ code: 'not-found', message: t('jobs.outputIncomplete', { count }) });
    return parts.map(({ text }) => text);
  }

  /** Where each machine runs the same command, every line names its machine. Other output stays as on one machine. */
  function withMachine(text: string, at: number): string {
    if (detail.eachMachine !== true) return text;
    const name = taskName(detail.tasks.find((entry) => entry.index === at) ?? { index: at, label: null });
    return text.replace(/([^\n]*)\n|[^\n]+$/g, (rest, line?: string) => `${name}: ${line ?? rest}\n`);
  }

  let isSavingAll = $state(false);
  async function saveAll(): Promise<void> {
    const { id, taskCount } = detail.job;
    const selectors = Array.from({ length: taskCount }, (_, at) => `${id}.${at}`);
    isSavingAll = true;
    await app.notices.attempt(async () => saveText((await read(selectors)).map(withMachine).join(''), `job-${id}.txt`));
    isSavingAll = false;
  }

  function keepSelection(): void {
    const selection = getSelection();
    selectionEnds = [selection?.anchorNode, selection?.focusNode].flatMap((node) => rowOf(node) ?? []);
  }

  function copySelection(event: ClipboardEvent): void {
    const log = box?.querySelector('.log-list');
    const selection = getSelection();
    if (!log || selection === null || selection.rangeCount === 0) return;
    if (selection.anchorNode === box || selection.containsNode(log)) return copyAll(event);
    const text = selectedText(log, selection.getRangeAt(0), output.lines);
    if (text === null) return;
    event.preventDefault();
    event.clipboardData?.setData('text/plain', text);
  }

  function copyAll(event: ClipboardEvent): void {
    event.preventDefault();
    event.clipboardData?.setData('text/plain', plainText(output.lines));
    if (isPartlyShown) void app.notices.attempt(async () => navigator.clipboard.writeText(await readWhole()));
  }

  function selectAll(event: KeyboardEvent): void {
    const isInField = event.target instanceof Element && event.target.closest('input, dialog') !== null;
    if (event.key !== 'a' || !(event.ctrlKey || event.metaKey) || isInField || box === undefined) return;
    event.preventDefault();
    getSelection()?.selectAllChildren(box);
  }

  function toEnd(): void {
    following = true;
    keepAtEnd();
  }
</script>

<svelte:document oncopy={copySelection} onkeydown={selectAll} onselectionchange={keepSelection} />

<section class="card pane" aria-label={t('jobs.output')}>
  <div class="tools">
    {#if detail.tasks.length > 1}
      <label class="max-w-60">
        <span class="visually-hidden">{t('jobs.task')}</span>
        <select class="field" value={String(index)} onchange={(event) => onpick(Number(event.currentTarget.value))}>
          {#if !detail.tasks.some((entry) => entry.index === index)}<option value={String(index)}>
              {taskName(task ?? { index, label: null })}
            </option>{/if}
          {#each detail.tasks as entry (entry.index)}<option value={String(entry.index)}>
              {taskName(entry)} ({translatedTerm(entry.state)})
            </option>{/each}
        </select>
      </label>
    {/if}
    {#if attempts.length === 1 && worker !== undefined && detail.job.taskCount > 1 && detail.eachMachine !== true}
      <span class="hint max-w-40 truncate">{t('jobs.onMachines', { names: worker.name })}</span>
    {/if}
    {#if attempts.length > 1}
      <label class="max-w-34">
        <span class="visually-hidden">{t('jobs.whichRun')}</span>
        <select class="field" bind:value={picked}>
          <option value="latest">{t('jobs.latestAttempt')}</option>
          {#each attempts as entry (entry.number)}<option value={String(entry.number)}>
              {t('jobs.attemptOption', {
                number: entry.number,
                name: entry.node.name,
                state: translatedTerm(entry.state),
              })}
            </option>{/each}
        </select>
      </label>
    {/if}
    <div class="segments" role="group" aria-label={t('common.whatItWrote')}>
      {#each ['both', 'stdout', 'stderr'] as const as choice (choice)}<button
          type="button"
          aria-pressed={stream === choice}
          onclick={() => (stream = choice)}
        >
          {choices[choice]}
        </button>{/each}
    </div>
    <input
      type="search"
      class="field find"
      placeholder={t('jobs.findInOutput')}
      aria-label={t('jobs.findInOutput')}
      bind:value={() => search, find}
      onkeydown={(event) => event.key === 'Enter' && jump(event.shiftKey ? -1 : 1)}
    />
    {#if search !== ''}<span class="hint" role="status">
        {found.length === 0
          ? isPartlyShown
            ? t('jobs.notFoundInPart')
            : t('jobs.notFound')
          : t('jobs.matchPosition', { position: formatNumber(at + 1), count: formatNumber(found.length) })}
      </span>{/if}
    <!-- The list holds only the lines in sight, so a screen reader cannot count them. -->
    <span class="relative ms-auto"><span class="visually-hidden">{extent}</span></span>
    <IconButton icon={TextWrap} label={t('jobs.wrap')} aria-pressed={wrap} onclick={() => (wrap = !wrap)} />
    {#if output.lines.length > 0}
      <CopyButton text={readWhole} label={t('jobs.copyOutput')} />
      <button
        type="button"
        class="button button-small"
        title={extent}
        onclick={() => void app.notices.attempt(async () => saveText(await readWhole(), `job-${selector}.txt`))}
      >
        <Download size={14} />{t('jobs.saveOutput')}
      </button>
    {/if}
    {#if detail.job.taskCount > 1}<button
        type="button"
        class="button button-small"
        disabled={isSavingAll}
        onclick={saveAll}
      >
        <Download size={14} />{t('jobs.saveAllOutput')}
      </button>{/if}
  </div>
  {#if output.source === 'tail'}<p class="note">
      {t('jobs.outputTailOnly')}
    </p>{/if}
  {#each output.remarks as remark, position (position)}<p class="note wrap-anywhere">{remark}</p>{/each}
  {#if output.missingBytes > 0}<p class="note">
      {formatBytes(output.missingBytes)}
      {output.source === 'worker' ? t('jobs.outputMiddleDropped') : t('jobs.outputLost')}
    </p>{/if}
  {#if output.pastLimitBytes > 0}<p class="note">
      {t('jobs.outputTruncated', { size: formatBytes(output.pastLimitBytes) })}
    </p>{/if}
  {#if isPartlyShown}<p class="tools hint">
      {t('jobs.outputRange', { first: formatNumber(output.droppedLines + 1), last: formatNumber(shownUpTo) })}
      <button
        type="button"
        class="button button-small"
        disabled={output.droppedLines === 0}
        onclick={() => (lastLine = output.droppedLines)}
      >
        {t('jobs.earlier')}
      </button>
      <button
        type="button"
        class="button button-small"
        disabled={!output.hasLaterLines}
        onclick={() => (lastLine = shownUpTo + linesMax)}
      >
        {t('common.later')}
      </button>
    </p>{/if}
  {#if output.failure}<FailureCard title={t('jobs.outputLoadFailed')} failure={output.failure} />{/if}

  <div bind:this={box} class="log" hidden={output.failure !== null && output.lines.length === 0}>
    {#if output.lines.length === 0}
      <p class="hint none">
        {emptyText()}
      </p>
    {:else}
      <VList
        bind:this={list}
        data={output.lines}
        itemSize={linePx}
        keepMounted={selectionEnds}
        getKey={(_line, row) => row}
        onscroll={scrolled}
        onscrollend={keepAtEnd}
        class="log-list"
        role="log"
        aria-live="off"
        aria-label={t('jobs.outputOf', { task: task && detail.job.taskCount > 1 ? taskName(task) : selector })}
        tabindex={0}
      >
        {#snippet children(line, row)}
          {const isMarked = $derived(stream === 'both' && line.stream === 'stderr')}
          <div class={['line', { wrap, mark: marked.has(row), here: found[at] === row }]} data-line={row}>
            <span class={['gutter', { stderr: isMarked }]} title={isMarked ? t('jobs.standardError') : undefined}>
              {row + 1 + output.droppedLines}
            </span>
            <span class="text">
              {#each ansiSpans(line.text.slice(0, shownCharsMax)) as span, part (part)}<span
                  class={[span.colour === null ? '' : `ansi-${span.colour % 8}`, { bold: span.bold }]}
                >
                  {span.text}
                </span>{/each}{#if line.text.length > shownCharsMax}<span class="hint">{t('jobs.lineCut')}</span>{/if}
            </span>
          </div>
        {/snippet}
      </VList>
    {/if}
    {#if !following && output.lines.length > 0}
      <button type="button" class="button button-small follow" onclick={toEnd}>
        <ArrowDown size={14} />{t('jobs.follow')}{fresh > 0
          ? ` ${t('common.newCount', { count: formatNumber(fresh) })}`
          : ''}
      </button>
    {/if}
  </div>
</section>

<style>
  .pane {
    display: flex;
    flex-direction: column;
    height: 100%;
    overflow: hidden;
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 8px;
    padding: 7px 10px;
    border-bottom: 1px solid var(--line);
  }
  .field {
    min-height: 30px;
    padding-block: 3px;
    text-overflow: ellipsis;
  }
  .find {
    flex: 1 1 110px;
    width: 0;
    max-width: 220px;
  }
  .note {
    padding: 7px 14px;
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
  .log {
    position: relative;
    flex: 1 1 0;
    min-height: 80px;
    background: var(--surface-sunken);
    font-family: var(--font-mono);
    font-size: 12.5px;
    line-height: 1.6;
  }
  .log :global(.log-list:focus-visible) {
    outline-offset: -2px;
  }
  .log :global(.log-list) {
    height: 100%;
  }
  .none {
    padding: 18px;
    font-family: var(--font);
  }
  .line {
    display: flex;
    min-height: 20px;
    padding-inline-end: 14px;
  }
  .line:first-child {
    padding-top: 0;
  }
  .gutter {
    flex: none;
    min-width: 62px;
    white-space: nowrap;
    padding-inline-end: 14px;
    text-align: end;
    color: var(--text-faint);
    user-select: none;
    font-variant-numeric: tabular-nums;
  }
  /* Many programs report ordinary progress there, so it is no sign of a failure. */
  .stderr {
    box-shadow: inset 2px 0 var(--line-strong);
  }
  .text {
    white-space: pre;
    tab-size: 4;
  }
  .wrap .text {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .mark .text {
    background: var(--warn-wash);
  }
  .here {
    box-shadow: inset 3px 0 0 var(--warn-fill);
  }
  .bold {
    font-weight: 700;
  }
  .ansi-1 {
    color: var(--bad-ink);
  }
  .ansi-2 {
    color: var(--good-ink);
  }
  .ansi-3 {
    color: var(--warn-ink);
  }
  .ansi-4,
  .ansi-6 {
    color: var(--accent-ink);
  }
  .ansi-5 {
    color: var(--busy-ink);
  }
  .ansi-0 {
    color: var(--text-faint);
  }
  .follow {
    position: absolute;
    inset-inline-end: 22px;
    inset-block-end: 14px;
    font-family: var(--font);
  }
</style>
