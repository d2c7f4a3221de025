<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import type { KnownProgram } from '../../../shared/contract/known-programs.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';

  /** Names the programs of a recipe that Skein cannot get. With `unlessInstalled`, only those that no machine has. */
  const { job, unlessInstalled = false }: { job: SavedJob; unlessInstalled?: boolean } = $props();
  const app = useApp();
  // As text, so that machines are asked again only when one comes or goes.
  const online = $derived(app.peers.view?.peers.flatMap(({ id, state }) => (state === 'online' ? id : [])).join());

  async function findMissing(): Promise<readonly KnownProgram[]> {
    const { client } = app.connection;
    const { programs: used = [] } = job;
    if (client === null || online === undefined || used.length === 0) return [];
    const known = await client.peers.knownPrograms();
    const manual = known.filter(({ name, homepage }) => used.includes(name) && homepage !== undefined);
    if (!unlessInstalled || manual.length === 0) return manual;
    const programs = manual.map(({ name }) => name);
    const answers = await Promise.all(
      online.split(',').map((id) => client.peers.programs({ id, programs }).catch(() => null)),
    );
    const found = answers.flatMap((answer) => answer?.programs ?? []).filter(({ has }) => has === true);
    return manual.filter(({ name }) => !found.some(({ program }) => program === name));
  }
</script>

{#await findMissing()}
  <span hidden aria-busy="true"></span>
{:then missing}
  {#each missing as { title, homepage } (title)}
    <p class="hint">
      {t('recipes.needsInstalling', { program: title })}
      <a class="link" href={homepage} target="_blank" rel="noreferrer">
        {t('recipes.downloadPage', { program: title })}
      </a>
    </p>
  {/each}
{:catch error}
  <p class="hint text-bad">{translated(failureOf(error).message)}</p>
{/await}
