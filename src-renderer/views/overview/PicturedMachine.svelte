<script lang="ts">
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import Monitor from '@lucide/svelte/icons/monitor';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { machineStatusLabels } from '../../../shared/contract/machine-status-labels.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { taskCaption } from '../parts/assigned-tasks.ts';
  import { machineLabels, takesTasks } from '../parts/machine-labels.ts';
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
  const look = $derived(machineLabels[kind]);
  const Icon = $derived(takesTasks(peer.status) ? Monitor : look.icon);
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
  const shownTasks = $derived(
    peer.assigned?.first.slice(0, Math.max(0, Math.min(3, tasks, lines - (claims[0] ? 3 : 2)))) ?? [],
  );
  /** Only what the icon and the listed tasks do not show. */
  const caption = $derived(
    [
      !takesTasks(peer.status) && translated(machineStatusLabels[kind]),
      tasks > shownTasks.length && t('common.taskCount', { count: tasks }),
    ]
      .filter(Boolean)
      .join(', '),
  );
</script>

<li class:left={isLeft} class:dense={lines < 2} style:--x="{x}px" style:top="{y}px">
  <button type="button" popovertarget={id} {...attributes}>
    <span
      class="disc"
      class:away={peer.state !== 'online'}
      style:--share="{(100 * peer.running) / (peer.slots || 1)}%"
      style:color="var(--{look.tone}-ink)"><Icon size="52%" strokeWidth={1.8} /></span
    >
    <span class="caption">
      <strong>{peer.name}{peer.self ? ` ${t('common.you')}` : ''}</strong>
      {#if peer.coordinator}<span class="sr-only">{t('overview.coordinator')}</span>{/if}
      <span class="hint" title={peer.status.text} aria-hidden="true">{caption}</span>
      <span class="sr-only">{peer.status.text}</span>
      {#each shownTasks as task, at (at)}
        <span class="work" title={task.name}>
          <span class="progress" class:unknown={task.percent === undefined} style:--share="{task.percent ?? 0}%"></span>
          <span class="truncate">{taskCaption(task, peer)}</span>
          {#if task.percent !== undefined}<span class="sr-only">{Math.round(task.percent)} %</span>{/if}
        </span>
      {/each}
      {#if claims[0]}
        {@const { name, side } = claims[0]}
        {@const Mark = side === 'holders' ? LockKeyhole : Hourglass}
        <span class="claims" title={claimsText} aria-hidden="true">
          <span class="chip {side}"
            ><Mark size={11} class="flex-none" />{#if lines > 2}<span class="truncate">{name}</span>{/if}</span
          >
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
  button:hover .disc,
  li:has(:global(:popover-open)) .disc {
    box-shadow: 0 0 0 4px var(--accent-wash);
  }
  /* The rim shows how much of the machine's capacity is in use. */
  .disc {
    flex: none;
    display: grid;
    place-items: center;
    width: calc(2 * var(--disc));
    height: calc(2 * var(--disc));
    border: max(3px, var(--disc) / 7) solid transparent;
    border-radius: 50%;
    background:
      linear-gradient(var(--surface-raised) 0 0) padding-box,
      conic-gradient(var(--accent-fill) var(--share), var(--line) 0) border-box;
  }
  .away {
    border: 1.5px dashed var(--line-strong);
    background: var(--surface);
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
  .dense .disc :global(svg) {
    border-radius: 50%;
    background: currentColor;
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
