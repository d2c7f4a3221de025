<script lang="ts">
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ReachMachine from '../peers/ReachMachine.svelte';
  import { deliveryRemark, type DryRuns } from './change-rows.ts';
  import DeferredResults from './DeferredResults.svelte';
  import FileRemarks from './FileRemarks.svelte';
  import HandoverNote from './HandoverNote.svelte';
  import JobWarnings from './JobWarnings.svelte';
  import OwnerSwitch from './OwnerSwitch.svelte';
  import UnreturnedFiles from './UnreturnedFiles.svelte';

  interface Props {
    detail: JobDetail;
    isOwn: boolean;
    dryRuns: DryRuns | null;
    /** False if they follow the job's failures, which matter more. */
    showsWarnings: boolean;
  }
  /** What the user must know or do about a job. Usually there is nothing. */
  const { detail, isOwn, dryRuns, showsWarnings }: Props = $props();
  const app = useApp();
  const job = $derived(detail.job);
  /** An unreachable machine that the job is waiting for. */
  const absent = $derived.by(() => {
    if (job.hint === undefined && job.unconfirmed === undefined) return undefined;
    const involved = [job.submitter, ...job.where, ...(detail.on ?? [])].map(({ id }) => id);
    return app.peers.view?.peers.find(({ id, state }) => state !== 'online' && involved.includes(id));
  });
</script>

{#if detail.owner !== undefined}<OwnerSwitch {detail} owner={detail.owner} />
{:else if job.hint !== undefined && job.question === undefined}<p class="hint">{job.hint}</p>{/if}
{#if absent !== undefined && (absent.wakeable !== undefined || absent.away === undefined)}<div>
    <ReachMachine peer={absent} />
  </div>{/if}
{#if showsWarnings}<JobWarnings {detail} />{/if}
{#if job.handover !== undefined}<HandoverNote handover={job.handover} />{/if}
{#if job.delivery}
  {#if job.delivery.error !== ''}<p class="text-bad">{job.delivery.error}</p>{/if}
  <FileRemarks remarks={job.delivery.remarks.map((remark) => deliveryRemark(remark, dryRuns))} />
  <DeferredResults {job} />
{:else if job.endedAt !== null && isOwn && detail.outputs.length === 0 && detail.createdFiles !== true}
  <UnreturnedFiles {job} />
{/if}
