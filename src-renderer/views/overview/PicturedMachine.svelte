<script lang="ts">
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import Monitor from '@lucide/svelte/icons/monitor';
  import type { HTMLAnchorAttributes } from 'svelte/elements';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { machineStatusLabels } from '../../../shared/contract/machine-status-labels.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { formatRoute } from '../../state/router.svelte.ts';
  import { machineLabels, takesTasks } from '../parts/machine-labels.ts';

  interface Props extends HTMLAnchorAttributes {
    peer: Peer;
    locks: readonly Lock[];
    x: number;
    y: number;
    isLeft: boolean;
    /** How many lines of text fit beside the machine. */
    lines: number;
    description: string;
  }
  const { peer, locks, x, y, isLeft, lines, description, ...attributes }: Props = $props();

  const { kind, tasks } = $derived(peer.status);
  const look = $derived(machineLabels[kind]);
  const Icon = $derived(takesTasks(peer.status) ? Monitor : look.icon);
  const caption = $derived(
    [kind !== 'working' && translated(machineStatusLabels[kind]), tasks > 0 && t('common.taskCount', { count: tasks })]
      .filter(Boolean)
      .join(', '),
  );
  const claims = $derived(
    (['holders', 'waiters'] as const).flatMap((side) =>
      locks.filter((lock) => lock[side].some(({ node }) => node.id === peer.id)).map(({ name }) => ({ name, side })),
    ),
  );
  const shownTasks = $derived(
    peer.assigned?.first.slice(0, Math.max(0, Math.min(3, tasks, lines - (claims[0] ? 3 : 2)))),
  );
</script>

<li class:left={isLeft} class:dense={lines < 2} style:--x="{x}px" style:top="{y}px">
  <a href={formatRoute({ place: 'peers', item: peer.id, filters: {} })} {...attributes}>
    <span
      class="disc"
      class:away={peer.state !== 'online'}
      style:--share="{(100 * peer.running) / (peer.slots || 1)}%"
      style:color="var(--{look.tone}-ink)"><Icon size="52%" strokeWidth={1.8} /></span
    >
    <span class="label">
      <strong>{peer.name}{peer.self ? ` ${t('common.you')}` : ''}</strong>
      {#if peer.coordinator}<span class="role" class:sr-only={lines > 1}>{t('common.coordinator')}</span>{/if}
      <span class="hint" class:sr-only={lines < 2 && kind === 'idle'} title={peer.status.text}>{caption}</span>
      {#each shownTasks ?? [] as { label, name, percent }, at (at)}
        <span class="work"
          >{percent === undefined ? '' : `${Math.round(percent)} % `}{label === null ||
          label === peer.name ||
          /^#/.test(label)
            ? name
            : label}</span
        >
      {/each}
      {#if claims.length > 0}<span class="claims">
          {#each claims.slice(0, 3) as { name, side }, at (side + name)}
            {@const Mark = side === 'holders' ? LockKeyhole : Hourglass}
            {@const claim = side === 'holders' ? t('overview.holders', { name }) : t('overview.waiters', { name })}
            <span class="chip {side}" class:flex-none={at > 0} title={claim} aria-hidden="true"
              ><Mark size={11} class="flex-none" />{#if at === 0 && lines > 2}<span class="truncate">{name}</span
                >{/if}</span
            ><span class="sr-only">{claim}</span>
          {/each}
        </span>{/if}
      <span class="sr-only">{description}</span>
    </span>
  </a>
</li>

<style>
  li {
    position: absolute;
    inset-inline: calc(var(--x) - var(--radius)) 0;
    display: flex;
    translate: 0 -50%;
  }
  .left {
    inset-inline: 0 calc(100% - var(--x) - var(--radius));
    text-align: end;
  }
  .left,
  .left :is(a, .claims),
  .left.dense .label {
    flex-direction: row-reverse;
  }
  a,
  .claims,
  .dense .label {
    display: flex;
    align-items: center;
    gap: calc(2px + var(--radius) / 3);
    min-width: 0;
    border-radius: 8px;
  }
  a:hover strong {
    text-decoration: underline;
  }
  /* The rim shows how much of the machine's capacity is in use. */
  .disc {
    flex: none;
    display: grid;
    place-items: center;
    width: calc(2 * var(--radius));
    height: calc(2 * var(--radius));
    border: max(3px, var(--radius) / 5.5) solid transparent;
    border-radius: 50%;
    background:
      linear-gradient(var(--surface-raised) 0 0) padding-box,
      conic-gradient(var(--accent-fill) var(--share), var(--line) 0) border-box;
  }
  .away {
    border: 1.5px dashed var(--line-strong);
    background: var(--surface);
  }
  .label {
    display: grid;
    min-width: 0;
    line-height: 1.3;
  }
  .label > :not(.claims) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .dense :is(strong, .hint, .role) {
    font-size: 11.5px;
  }
  .dense .disc :global(svg) {
    border-radius: 50%;
    background: currentColor;
  }
  .role {
    color: var(--warn-ink);
  }
  .work {
    color: var(--accent-ink);
    font-size: 12px;
  }
  .claims {
    gap: 3px;
  }
  .chip {
    min-width: 0;
    min-height: 0;
    padding: 1px 5px;
    color: var(--busy-ink);
    background: none;
    outline: 1px dashed var(--busy-fill);
    outline-offset: -1px;
  }
  .holders {
    color: var(--on-accent);
    background: var(--busy-fill);
  }
</style>
