<script lang="ts">
  import type { SavedJobOption } from '../../../shared/contract/peers.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { newlyAllowedRow, type AllowedSavedJobRow } from './allowed-saved-jobs.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';

  /** Edits the saved jobs that other members may run here, and shows the commands that each allows. */
  let { chosen = $bindable() }: { chosen: readonly AllowedSavedJobRow[] } = $props();
  const app = useApp();
  const stored = new PolledValue((client) => client.policy.offers(), 10_000);
  const offers = $derived(stored.value ?? []);
  let refused = $state.raw<SavedJobOption | null>(null);
  const others = $derived(offers.filter(({ name }) => !chosen.some((each) => each.name === name)));

  /** Fetches the saved job again, so that the owner allows exactly the version that is shown. */
  async function choose(name: string): Promise<void> {
    const found = await app.notices.attempt(() => app.client.policy.offers());
    if (found === null) return;
    stored.refresh(found);
    const offer = found.find((each) => each.name === name);
    if (offer === undefined) return;
    refused = offer.refusal === null ? null : offer;
    if (refused !== null) return;
    const isKnown = chosen.some((each) => each.name === name);
    chosen = isKnown
      ? chosen.map((each) => (each.name === name ? newlyAllowedRow(offer) : each))
      : [...chosen, newlyAllowedRow(offer)];
  }

  function blanksOf({ numbers, words }: AllowedSavedJobRow['commands'][number]): string {
    return [
      ...numbers.map((blank) => t('settings.blankNumber', { blank })),
      ...words.map((blank) => t('settings.blankText', { blank })),
    ].join(', ');
  }
</script>

<div class="saved">
  <label
    ><span class="label">{t('settings.allowedSavedJobs')}</span><select
      class="field"
      value=""
      disabled={others.length === 0}
      onchange={(event) => {
        const { value } = event.currentTarget;
        event.currentTarget.value = '';
        void choose(value);
      }}
    >
      <option value="">{t('settings.addSavedJob')}</option>
      {#each others as { name } (name)}<option value={name}>{name}</option>{/each}
    </select></label
  >
  {#if refused !== null}<p class="caution" role="alert">{refused.refusal ?? ''}</p>{/if}
  {#if chosen.length > 0}
    <ul aria-label={t('settings.allowedSavedJobsList')}>
      {#each chosen as job (job.name)}
        <li>
          <div class="head">
            <strong>{job.name}</strong>
            <button
              type="button"
              class="button button-small"
              aria-label={t('settings.disallowSavedJob', { name: job.name })}
              onclick={() => (chosen = chosen.filter((each) => each !== job))}>{t('settings.takeOut')}</button
            >
          </div>
          {#each job.commands as allowed (allowed.command)}
            <code class="verbatim">{allowed.command}</code>
            {#if allowed.numbers.length + allowed.words.length > 0}<span class="hint"
                >{t('settings.savedJobBlanks', { blanks: blanksOf(allowed) })}</span
              >{/if}
            {#if allowed.starter !== null}<p class="caution">
                {t('settings.savedJobLauncherWarning', { program: allowed.starter })}
              </p>{/if}
          {/each}
          {#if job.state === 'changed'}
            <p class="caution">
              {job.commands.length === 0
                ? t('settings.savedJobOfEarlierSwarm')
                : t('settings.savedJobChanged', { name: job.name })}
            </p>
            <button type="button" class="button button-small again" onclick={() => void choose(job.name)}
              >{t('settings.reviewSavedJob')}</button
            >
          {:else if job.state === 'gone'}
            <span class="hint"
              >{job.commands.length === 0 ? t('settings.savedJobOfEarlierSwarm') : t('settings.savedJobDeleted')}</span
            >
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
  <span class="hint">{t('settings.savedJobsHint')}</span>
</div>

<style>
  .saved {
    display: grid;
    gap: 8px;
  }
  ul {
    display: grid;
    gap: 14px;
  }
  select {
    max-width: 420px;
  }
  li {
    display: grid;
    gap: 4px;
    padding-inline-start: 12px;
    border-inline-start: 2px solid var(--line);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 12px;
  }
  .again {
    justify-self: start;
  }
  .hint {
    display: block;
  }
</style>
