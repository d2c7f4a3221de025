<script lang="ts">
  import type { Policy } from '../../../shared/contract/peers.ts';
  import { runsTasks } from '../../../shared/domain/member.ts';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import AccessChoice from './AccessChoice.svelte';
  import AllowMoreDialog from './AllowMoreDialog.svelte';
  import ApprovalRow from './ApprovalRow.svelte';
  import LauncherWarning from './LauncherWarning.svelte';
  import LimitsRow from './LimitsRow.svelte';
  import ManagementRow from './ManagementRow.svelte';
  import PauseRow from './PauseRow.svelte';
  import PowerRow from './PowerRow.svelte';
  import ProgramsRow from './ProgramsRow.svelte';
  import SandboxRow from './SandboxRow.svelte';
  import { SharingRules } from './sharing-rules.svelte.ts';
  import TagsRow from './TagsRow.svelte';
  import WhenRow from './WhenRow.svelte';
  import { jobsOfOthersOn } from './work-of-others.ts';
  import WorkOfOthers from './WorkOfOthers.svelte';

  const { policy }: { policy: PolledValue<Policy> } = $props();
  const app = useApp();
  // svelte-ignore state_referenced_locally
  const rules = new SharingRules(policy, reportSaved);
  const { accepts, only } = $derived(rules.shown);
  const hosted = new PolledValue((client) => client.policy.running());
  const tasks = $derived(hosted.value ?? []);
  const trusted = $derived(app.overview.view?.rights?.fullRights.map(({ name }) => name).join(', ') ?? '');
  const self = $derived(app.overview.view?.self.id ?? '');
  const role = $derived(app.peers.view?.peers.find(({ id }) => id === self)?.role);
  const jobs = $derived(jobsOfOthersOn(self, app.jobs.view?.jobs ?? []));
  let lastNotice: number | undefined;

  /** Most tasks finish under the rules with which they started, so “Saved” alone would promise too much. */
  function reportSaved(): void {
    hosted.refresh();
    const names = [...new Set(jobs.map(({ submitter }) => submitter.name))].join(', ');
    if (lastNotice !== undefined) app.notices.dismiss(lastNotice);
    app.notices.good(t('settings.saved'), names && t('settings.savedWhileRunning', { names }));
    lastNotice = app.notices.list.at(-1)?.id;
  }
</script>

<section class="card" aria-labelledby="policy-title">
  <div class="card-head">
    <h2 id="policy-title">{t('settings.runWorkFrom')}</h2>
  </div>
  <div class="card-body grid gap-3">
    {#if policy.value !== null}
      <AccessChoice {rules} />
      {#if role !== undefined && !runsTasks(role)}
        <p class="hint">{t('settings.roleRunsNothing', { role: translatedTerm(role) })}</p>
      {:else if accepts.from !== 'nobody'}
        <LauncherWarning allowed={only} />
        <p class={['hint', { invisible: rules.shownSandbox === null }]}>
          {#if !rules.isSandboxed}{t('settings.rightsHint')}
          {:else if trusted === ''}{t('settings.sandboxedHint')}
          {:else}{t('settings.sandboxedExceptHint', { names: trusted })}{/if}
        </p>
      {/if}
      {#if tasks.some(({ sandboxed, isAllowed }) => !sandboxed && !isAllowed)}
        <p class="caution">{t('settings.stillWithYourRights')}</p>
      {/if}
      {#if hosted.failure}<FailureCard title={t('settings.runningLoadFailed')} failure={hosted.failure} />{/if}
    {:else if policy.failure}
      <FailureCard title={t('settings.policyLoadFailed')} failure={policy.failure} onretry={() => policy.refresh()} />
    {:else}<Skeleton rows={3} />{/if}
  </div>
</section>
{#if policy.value !== null}
  <WorkOfOthers {jobs} {tasks} />
  <!-- Shown also while nobody is accepted, so that limits can be set before anybody is let in. -->
  <div class="card overflow-hidden" data-guarded>
    <WhenRow {rules} />
    <ProgramsRow {rules} />
    <ApprovalRow {rules} />
    <SandboxRow {rules} />
    <LimitsRow {rules} />
  </div>
  <div class="card overflow-hidden" data-guarded>
    <PauseRow />
    <PowerRow {rules} />
    <TagsRow {rules} />
    <ManagementRow {rules} />
  </div>
{/if}
{#if rules.question !== null}
  <AllowMoreDialog question={rules.question} answer={(isAllowed) => rules.question?.answer(isAllowed)} />
{/if}
