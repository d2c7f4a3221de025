<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/words.ts';

  /** Asks a machine whether it has the named executables. Machines do not publish a list of them. */
  const { peer }: { peer: Peer } = $props();
  const app = useApp();
  let typed = $state('');
  let busy = $state(false);
  let answers = $state.raw<readonly string[]>([]);
  const askedMax = 16;

  async function ask(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const programs = typed.split(/[\s,]+/).filter((word) => word !== '');
    if (programs.length === 0) return;
    busy = true;
    try {
      const answer = await app.client.peers.programs({ id: peer.id, programs: programs.slice(0, askedMax) });
      answers = answer.programs.map(({ program, has, version }) => {
        if (has === null) return t`${program}: no answer. ${peer.name} is away, or does not run work of this machine.`;
        return has ? `${program} ${version ?? t`is there`}` : t`${program} is not there`;
      });
    } catch (error) {
      answers = [failureOf(error).message];
    }
    busy = false;
  }
</script>

<form onsubmit={(event) => void ask(event)}>
  <label class="label" for="programs-asked">{t`Has it a program?`}</label>
  <div class="flex gap-2">
    <input
      id="programs-asked"
      class="field grow"
      placeholder="ffmpeg, python3"
      autocapitalize="off"
      spellcheck="false"
      bind:value={typed}
    />
    <button type="submit" class="button" disabled={busy || typed.trim() === ''}>{busy ? t`Asking…` : t`Ask`}</button>
  </div>
  <div role="status">
    {#each answers as answer, at (at)}<p>{answer}</p>{/each}
  </div>
</form>

<style>
  form {
    display: grid;
    gap: 6px;
  }
</style>
