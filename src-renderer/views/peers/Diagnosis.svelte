<script lang="ts">
  import { onMount } from 'svelte';
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import CircleX from '@lucide/svelte/icons/circle-x';
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';
  import type { Finding } from '../../../shared/contract/diagnosis.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import NewKey from '../parts/NewKey.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  /** Runs network diagnostics for a user who expects a machine and does not see it. */
  const { startsAtOnce = false }: { startsAtOnce?: boolean } = $props();
  const app = useApp();
  let busy = $state(false);
  let findings = $state.raw<readonly Finding[]>([]);
  const icons = { good: CircleCheck, notice: TriangleAlert, bad: CircleX };

  onMount(() => {
    if (startsAtOnce) void look();
  });

  async function look(): Promise<void> {
    busy = true;
    findings = (await app.notices.attempt(() => app.client.swarm.diagnose()))?.findings ?? findings;
    busy = false;
  }
</script>

<div class="grid gap-2">
  <p class="hint" role="status">
    {startsAtOnce ? '' : t('machines.diagnosisTitle')}
    {#if busy}{t('machines.diagnosing')}{:else}<button type="button" class="link" onclick={() => void look()}>
        {findings.length === 0 ? t('machines.findOutWhy') : t('machines.lookAgain')}
      </button>{/if}
  </p>
  {#if findings.length > 0}
    <ul aria-label={t('machines.whatWasFound')}>
      {#each findings as { about, state, text, next, rules = [] } (text)}
        {const Icon = $derived(icons[state])}
        <li class={state}>
          <Icon
            size={16}
            aria-label={{ good: t('machines.well'), notice: t('machines.lookAtThis'), bad: t('machines.inTheWay') }[
              state
            ]}
          />
          <div class="min-w-0">
            <p>{text}</p>
            {#if next !== ''}<p class="hint">{next}</p>{/if}
            {#each rules.filter(({ applies }) => applies) as { firewall, commands, steps } (firewall)}
              {#if steps !== undefined}<p class="wrap-anywhere">{steps}</p>{/if}
              <div class="rule">
                <div class="min-w-0 grow">
                  <p class="hint">{steps === undefined ? firewall : t('machines.orInTerminal')}</p>
                  {#each commands as command (command)}<code>{command}</code>{/each}
                </div>
                <CopyButton text={commands.join('\n')} label={t('machines.copyFirewallCommands', { firewall })} />
              </div>
            {/each}
            {#if about === 'identity'}<div class="mt-2"><NewKey onrenewed={() => (findings = [])} /></div>{/if}
          </div>
        </li>
      {/each}
    </ul>
  {/if}
</div>

<style>
  ul {
    display: grid;
    gap: 10px;
  }
  li {
    display: flex;
    gap: 10px;
  }
  li > :global(svg) {
    flex: none;
    margin-top: 3px;
  }
  .rule {
    display: flex;
    align-items: start;
    gap: 16px;
    margin-top: 8px;
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: 8px;
  }
  .rule code {
    display: block;
    overflow-wrap: anywhere;
  }
  .good > :global(svg) {
    color: var(--good-fill);
  }
  .notice > :global(svg) {
    color: var(--warn-fill);
  }
  .bad > :global(svg) {
    color: var(--bad-fill);
  }
</style>
