<script lang="ts">
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { LiveView } from '../../state/live-view.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { of: source }: { of: LiveView<unknown> } = $props();
  const app = useApp();

  const held = $derived(Math.max(0, app.clock.elapsedMs - source.receivedAtMs));
  /** The data stays fresh while its stream is live. While disconnected or paused, its age grows. */
  const ageMs = $derived((source.provenance?.ageMs ?? 0) + (app.connection.state === 'open' && !app.paused ? 0 : held));
  const kind = $derived(
    source.provenance === null ? 'unknown' : app.connection.state === 'open' ? source.provenance.consistency : 'stale',
  );
  const entries = {
    quorum: { word: t('app.upToDate'), meaning: t('app.sourceAgreed') },
    local: { word: t('common.thisMachine'), meaning: t('app.sourceLocal') },
    gossip: { word: t('app.heard'), meaning: t('app.sourceGossip') },
    stale: { word: t('common.lastKnown'), meaning: t('app.sourceStale') },
    unknown: { word: t('app.unknown'), meaning: t('app.sourceUnknown') },
  } as const;
  const aged = $derived((kind === 'gossip' || kind === 'stale') && ageMs >= 1_000);
</script>

<span
  class="chip provenance {kind}"
  title="{entries[kind].meaning}{source.provenance ? ` ${t('app.logSlot', { slot: source.provenance.slot })}` : ''}"
>
  <svg width="11" height="11" viewBox="0 0 12 12" aria-hidden="true">
    {#if kind === 'quorum'}<circle cx="6" cy="6" r="4.6" class="fill" />
    {:else if kind === 'local'}<rect x="2" y="2" width="8" height="8" rx="1.5" class="fill" />
    {:else if kind === 'gossip'}<circle cx="6" cy="6" r="4.2" class="edge" /><path
        d="M6 1.8a4.2 4.2 0 0 1 0 8.4z"
        class="fill"
      />
    {:else if kind === 'stale'}<circle cx="6" cy="6" r="4.4" class="edge" /><path d="M6 3.4V6l1.8 1.2" class="edge" />
    {:else}<circle cx="6" cy="6" r="4.4" class="edge dashed" />{/if}
  </svg>
  {entries[kind].word}{aged ? ` · ${formatAge(ageMs)}` : ''}
</span>

<style>
  .provenance {
    background: transparent;
    box-shadow: inset 0 0 0 1px var(--line);
    color: var(--text-soft);
  }
  .fill {
    fill: currentColor;
  }
  .edge {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.5;
    stroke-linecap: round;
  }
  .dashed {
    stroke-dasharray: 2.2 1.8;
  }
  .quorum svg {
    color: var(--good-fill);
  }
  .gossip svg {
    color: var(--accent-fill);
  }
  .stale {
    background: var(--warn-wash);
    box-shadow: none;
    color: var(--warn-ink);
  }
</style>
