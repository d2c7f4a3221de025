<script lang="ts">
  import type { JobDetail } from '../../../shared/contract/tasks.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
  import { toSizeOption } from '../../../shared/domain/byte-sizes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { formatDuration } from '../../format/time.ts';
  import { t, translated } from '../../../shared/language/words.ts';

  const { detail }: { detail: JobDetail } = $props();
  const command = $derived(quoteShellCommand(detail.argv));
  const env = $derived(Object.entries(detail.env));
</script>

<section class="card card-body grid gap-4" aria-label={t`Definition`}>
  <div class="flex items-start gap-2">
    <pre class="code-block grow">{command}</pre>
    <CopyButton text={command} label={t`Copy the command`} />
  </div>
  <dl class="facts">
    <dt>{t`Brings back`}</dt>
    <dd>
      {#if detail.createdFiles}{t`all files that its tasks create`}{:else if detail.outputs.length === 0}{t`nothing`}{:else}<code
          >{detail.outputs.join('  ')}</code
        >{/if}
    </dd>
    <dt>{t`Runs on`}</dt>
    <dd>
      {detail.on === undefined
        ? t`any machine`
        : formatNameSummary(
            detail.on.map((node) => node.name),
            detail.on.length,
          )}
    </dd>
    {#if detail.needs !== undefined}<dt>{t`Needs`}</dt>
      <dd>{detail.needs}</dd>{/if}
    {#if detail.prefer !== undefined}<dt>{t`Prefers`}</dt>
      <dd>{detail.prefer.join(', ')}</dd>{/if}
    {#if detail.notOn !== undefined}<dt>{t`Never on`}</dt>
      <dd>{detail.notOn.map((node) => node.name).join(', ')}</dd>{/if}
    <dt>{t`Chosen by`}</dt>
    <dd>{translated(detail.job.assign ?? detail.job.policy)}</dd>
    {#if detail.job.after !== undefined}<dt>{t`Begins after`}</dt>
      <dd>{detail.job.after.join(', ')}</dd>{/if}
    <dt>{t`Priority`}</dt>
    <dd>{translated(detail.job.priority ?? 'normal')}</dd>
    <dt>{t`Files and output`}</dt>
    <dd>{detail.job.private === true ? t`private` : t`for every machine`}</dd>
    <dt>{t`Lock`}</dt>
    <dd>{detail.job.lock ?? t`none`}</dd>
    <dt>{t`Tries after a failure`}</dt>
    <dd>{detail.retries}</dd>
    {#if detail.job.stopAfter !== undefined}<dt>{t`Stops after`}</dt>
      <dd>{detail.job.stopAfter}</dd>{/if}
    <dt>{t`Time limit`}</dt>
    <dd>{detail.timeoutMs === null ? t`none` : formatDuration(detail.timeoutMs)}</dd>
    {#if detail.memoryBytes !== undefined}<dt>{t`Memory per task`}</dt>
      <dd>{toSizeOption(detail.memoryBytes)}</dd>{/if}
    {#if detail.cores !== undefined}<dt>{t`Cores per task`}</dt>
      <dd>{detail.cores}</dd>{/if}
    <dt>{t`Slots per task`}</dt>
    <dd>{detail.slots}</dd>
    <dt>{t`Environment`}</dt>
    <dd>
      {#if env.length === 0}{t`nothing added`}{:else}{#each env as [name, value] (name)}<code class="block"
            >{name}={value}</code
          >{/each}{/if}
    </dd>
    <dt>{t`Submitted from`}</dt>
    <dd>{detail.job.submitter.name}</dd>
    <dt>{t`Manifest`}</dt>
    <dd><code>{detail.manifest}</code></dd>
  </dl>
</section>
