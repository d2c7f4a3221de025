<script lang="ts">
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { machineStatusLabels } from '../../../shared/contract/machine-status-labels.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { tasksByJob } from '../parts/assigned-tasks.ts';
  import { slotsInUse, takesTasks } from '../parts/machine-labels.ts';
  import MachineDisc from '../parts/MachineDisc.svelte';
  import MachineName from '../parts/MachineName.svelte';
  import Popover from '../parts/Popover.svelte';
  import MachineMenu from './MachineMenu.svelte';

  interface Props extends HTMLButtonAttributes {
    peer: Peer;
    locks: readonly Lock[];
    x: number;
    y: number;
    isLeft: boolean;
    /** How many lines of text fit beside the machine. */
    lines: number;
    description: string;
    onpull: () => void;
  }
  const { peer, locks, x, y, isLeft, lines, description, onpull, ...attributes }: Props = $props();
  const id = $props.id();

  const { kind, tasks } = $derived(peer.status);
  const claims = $derived(
    (['holders', 'waiters'] as const).flatMap((side) =>
      locks.filter((lock) => lock[side].some(({ node }) => node.id === peer.id)).map(({ name }) => ({ name, side })),
    ),
  );
  const claimsText = $derived(
    claims
      .map(({ name, side }) => (side === 'holders' ? t('overview.holders', { name }) : t('overview.waiters', { name })))
      .join(', '),
  );
  const workLinesMax = 4;
  const work = $derived(
    tasksByJob(peer)
      .flatMap(({ name, needsHeading, tasks: own }) => [
        ...(needsHeading ? [{ text: name, task: null }] : []),
        ...own.map((task) => ({ text: task.caption, task })),
      ])
      .slice(0, Math.max(0, Math.min(workLinesMax, lines - (claims[0] ? 3 : 2)))),
  );
  const caption = $derived.by(() => {
    if (takesTasks(peer.status)) return slotsInUse(peer);
    const label = translated(machineStatusLabels[kind]);
    return tasks > 0 ? `${label}, ${t('common.taskCount', { count: tasks })}` : label;
  });
</script>

<li class={{ left: isLeft, dense: lines < 2 }} style:--x="{x}px" style:top="{y}px">
  <button type="button" popovertarget={id} {...attributes}>
    <MachineDisc {peer} />
    <span class="caption">
      <strong><MachineName name={peer.name} isSelf={peer.self} /></strong>
      {#if peer.coordinator}<span class="sr-only">{t('overview.coordinator')}</span>{/if}
      <span class="hint" title={peer.status.text} aria-hidden="true">{caption}</span>
      <span class="sr-only">{peer.status.text}</span>
      {#if takesTasks(peer.status)}<span class="sr-only">{caption}</span>{/if}
      {#each work as { text, task }, at (at)}
        {#if task === null}<span class="job" title={text}><bdi>{text}</bdi></span>
        {:else}
          <span class="work" title={text}>
            <span class={['progress', { unknown: task.percent === undefined }]} style:--share="{task.percent ?? 0}%"
            ></span>
            <span class="truncate"><bdi>{text}</bdi></span>
            {#if task.percent !== undefined}<span class="sr-only">{Math.round(task.percent)} %</span>{/if}
          </span>
        {/if}
      {/each}
      {#if claims[0]}
        {const { name, side } = $derived(claims[0])}
        {const Mark = $derived(side === 'holders' ? LockKeyhole : Hourglass)}
        <span class="claims" title={claimsText} aria-hidden="true">
          <span class="chip {side}">
            <Mark size={11} class="flex-none" />{#if lines > 2}<span class="truncate"><bdi>{name}</bdi></span>{/if}
          </span>
          {#if claims.length > 1}<span class="hint">+{claims.length - 1}</span>{/if}
        </span>
        <span class="sr-only">{claimsText}</span>
      {/if}
      <span class="sr-only">{description}</span>
    </span>
  </button>
  <Popover {id} label={peer.name}>
    {#snippet children(close)}
      <MachineMenu
        {peer}
        onpull={() => {
          // Closing returns the focus to the machine, where the dialog will leave it.
          close();
          onpull();
        }}
      />
    {/snippet}
  </Popover>
</li>

<style>
  li {
    position: absolute;
    inset-inline: calc(var(--x) - var(--disc)) 0;
    display: flex;
    translate: 0 -50%;
  }
  .left {
    inset-inline: 0 calc(100% - var(--x) - var(--disc));
    text-align: end;
  }
  .left,
  .left :is(button, .claims, .work),
  .left.dense .caption {
    flex-direction: row-reverse;
  }
  button,
  .claims,
  .dense .caption {
    display: flex;
    align-items: center;
    gap: calc(2px + var(--disc) / 3);
    min-width: 0;
    border-radius: 8px;
  }
  button {
    text-align: inherit;
  }
  strong {
    font-weight: 620;
  }
  button:hover :global(.disc),
  li:has(:global(:popover-open)) :global(.disc) {
    box-shadow: 0 0 0 4px var(--accent-wash);
  }
  .caption {
    display: grid;
    min-width: 0;
    font-size: 13px;
    line-height: 1.35;
  }
  .caption > :not(.claims) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .dense :is(strong, .hint) {
    font-size: 11.5px;
  }
  .dense :global(.disc svg) {
    border-radius: 50%;
    background: currentColor;
  }
  .job {
    margin-top: 2px;
    color: var(--accent-ink);
    font-size: 12.5px;
    font-weight: 560;
  }
  .work {
    display: flex;
    align-items: center;
    gap: 6px;
    color: var(--text-soft);
    font-size: 12.5px;
  }
  .progress {
    flex: none;
    width: 10px;
    height: 10px;
    border: 1px solid var(--accent-fill);
    border-radius: 50%;
    background: conic-gradient(var(--accent-fill) var(--share), transparent 0);
  }
  .unknown {
    border-style: dashed;
  }
  .claims {
    gap: 3px;
    margin-top: 2px;
  }
  .chip {
    min-width: 0;
    min-height: 18px;
    padding: 0 6px;
    color: var(--accent-ink);
    background: none;
    outline: 1px dashed var(--accent-fill);
    outline-offset: -1px;
  }
  .holders {
    background: var(--accent-wash);
    outline: none;
  }
</style>
