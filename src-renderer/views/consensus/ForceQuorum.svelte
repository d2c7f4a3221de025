<script lang="ts">
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { RecoveryOrderView } from '../../../shared/contract/recovery.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import { t, translated } from '../../../shared/language/words.ts';

  /**
   * The dialog to continue without a majority of the voters, or to confirm another admin's order (`asked`). The
   * machines are queried once, when it opens.
   */
  const { asked = null, onclose }: { asked?: RecoveryOrderView | null; onclose: () => void } = $props();
  const app = useApp();
  const hourMs = 3_600_000;
  let plan = $state.raw<Awaited<ReturnType<SkeinClient['swarm']['recoverPlan']>> | null>(null);
  let failure = $state.raw<Failure | null>(null);
  /** A confirmation applies to the machines named in the order, whichever others are unreachable from here. */
  const abandon = $derived(asked?.abandon ?? plan?.abandon ?? []);
  /** The machines that are reachable but have lost their votes. */
  const renewed = $derived((plan?.renewed ?? []).map(({ name }) => name));
  const gone = $derived(abandon.map(({ name }) => name));
  const names = $derived([...gone, ...renewed]);
  const needsSecond = $derived(
    asked === null && plan !== null && plan.aloneAfterMs > 0 && !plan.orders.some(({ waitMs }) => waitMs === 0),
  );
  const possible = $derived(plan !== null && plan.obstacle === null && names.length > 0);
  const command = $derived(`skein recover --abandon ${quoteShellCommand(names)}`);

  const act = $derived(asked !== null ? t`Confirm it` : needsSecond ? t`Ask for a new quorum` : t`Force a new quorum`);

  $effect(() => {
    void look();
  });

  async function look(): Promise<void> {
    failure = null;
    try {
      plan = await app.client.swarm.recoverPlan();
    } catch (error) {
      failure = failureOf(error);
    }
  }

  async function recover(): Promise<void> {
    const { opened } = await app.client.swarm.recover({ abandon: abandon.map(({ id }) => id) });
    if (opened === null) {
      app.notices.good(
        t`This machine has signed. Nothing has changed yet.`,
        t`The Consensus screen says what is missing.`,
      );
      return;
    }
    const { epoch, from, voters } = opened;
    app.notices.good(
      t`The swarm goes on in epoch ${epoch}, from entry ${formatNumber(from)}.`,
      t`Voters: ${voters.map(({ name }) => name).join(', ')}.`,
    );
  }
</script>

<ConfirmDialog
  title={t`Go on without a majority`}
  proof={possible && asked === null ? { what: t`who is given up`, text: names.join(' ') } : undefined}
  ready={possible}
  words={{ keep: t`Keep waiting`, act, acting: t`Asking the others…` }}
  failureTitle={t`No new quorum was formed; nothing was changed`}
  run={recover}
  {onclose}
>
  {#if failure}<FailureCard title={t`The machines could not be asked`} {failure} onretry={() => void look()} />
  {:else if plan === null}<Skeleton rows={3} />
  {:else if !possible}<p>
      {plan.obstacle == null ? t`No voter is missing: there is nothing to give up.` : translated(plan.obstacle)}
    </p>
  {:else}
    {#if gone.length > 0}
      <p>
        <strong>{gone.join(', ')}</strong>
        {gone.length === 1
          ? t`has a vote and cannot be reached. Wake it if you can: then nothing is lost.`
          : t`have votes and cannot be reached. Wake them if you can: then nothing is lost.`}
      </p>
    {/if}
    {#if renewed.length > 0}
      <p>
        <strong>{renewed.join(', ')}</strong>
        {t`voted with a disk that is lost, or was put back from a copy. The vote begins
        anew with what is there.`}
      </p>
    {/if}
    <p>{t`Only what the machines below have is kept.`}</p>
    <table class="table">
      <thead
        ><tr><th scope="col">{t`Goes on with`}</th><th scope="col" class="number">{t`Has entries up to`}</th></tr
        ></thead
      >
      <tbody>
        {#each plan.survivors as { node, committed } (node.id)}<tr
            ><td>{node.name}</td><td class="number">{formatNumber(committed)}</td></tr
          >{/each}
      </tbody>
    </table>
    <p class="caution">{translated(plan.warning)}</p>
    {#if needsSecond}
      <p>
        {#if plan.otherAdmins.length === 0}{t`There is no second admin who could confirm it.`}{:else}{t`A second admin must confirm it, on`}
          <strong>{plan.otherAdmins.map(({ node }) => node.name).join(t` or `)}</strong>.{/if}
        {t`Without one it can be carried out in ${Math.round(plan.aloneAfterMs / hourMs)} h.`}
      </p>
    {/if}
  {/if}
  {#snippet after()}
    {#if possible}
      <div class="flex items-start gap-2">
        <pre class="code-block grow">{command}</pre>
        <CopyButton text={command} label={t`Copy the command`} />
      </div>
    {/if}
  {/snippet}
</ConfirmDialog>
