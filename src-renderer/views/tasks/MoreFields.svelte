<script lang="ts">
  import { jobFields } from '../../../shared/domain/job-fields.ts';
  import { decodeTableFile } from '../../format/table-file.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import FolderField from './FolderField.svelte';
  import LargeJobFields from './LargeJobFields.svelte';
  import WhenFields from './WhenFields.svelte';
  import type { DraftProblem, EachKind, SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import RadioCards from '../parts/RadioCards.svelte';
  import { assignerChoices, policyLabels } from './strategy-labels.ts';

  type TextName = 'gather' | 'prefer' | 'notOn' | 'memory' | 'after' | 'stopAfter';

  const { draft, problems }: { draft: SubmitDraft; problems: readonly DraftProblem[] } = $props();
  const { kind: retries } = jobFields.retries;
  const { kind: slots } = jobFields.slots;
  const eachKinds: readonly { kind: EachKind; word: string }[] = [
    { kind: 'once', word: t('newJob.once') },
    { kind: 'files', word: t('newJob.eachFile') },
    { kind: 'lines', word: t('newJob.eachLine') },
    { kind: 'rows', word: t('newJob.eachRow') },
    { kind: 'range', word: t('newJob.numbers') },
    { kind: 'machines', word: t('newJob.eachMachine') },
    { kind: 'messages', word: t('newJob.eachMessage') },
  ];
  const wrong = (field: string): boolean => problems.some((problem) => problem.field === field);
  let isUnread = $state(false);
  async function takeTable(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    const text = await decodeTableFile(file);
    isUnread = text === null;
    if (text !== null) draft.rows = text;
  }
</script>

{#snippet caption(label: string, hint?: string)}
  <span class="label"
    >{label}
    {#if hint}<span class="hint">{hint}</span>{/if}</span
  >
{/snippet}
{#snippet text(name: TextName, label: string, placeholder: string, hint?: string)}
  <label>
    {@render caption(label, hint)}
    <input
      class="field"
      bind:value={draft[name]}
      aria-invalid={wrong(name)}
      {placeholder}
      autocapitalize="off"
      spellcheck="false"
    />
  </label>
{/snippet}
{#snippet count(name: 'cores' | 'atOnce' | 'timeoutUsual', label: string, placeholder: string, hint?: string)}
  <label>
    {@render caption(label, hint)}
    <input
      type="number"
      class="field"
      min={jobFields[name].kind.least}
      bind:value={draft.copied[name]}
      aria-invalid={wrong(name)}
      {placeholder}
    />
  </label>
{/snippet}

<div class="grid gap-4 min-w-0">
  <section class="card form-section">
    <RadioCards legend={t('newJob.whoAssigns')} name="assign" choices={assignerChoices()} bind:chosen={draft.assign} />
    <label hidden={draft.assign === 'decentralized'}>
      <span class="label">{t('newJob.chooseBy')}</span>
      <select class="field" bind:value={draft.policy}>
        {#each Object.entries(policyLabels()) as [value, label] (value)}<option {value}>{label}</option>{/each}
      </select>
    </label>
  </section>

  <section class="card form-section">
    <h2>{t('newJob.whatToRun')}</h2>
    <div>
      <label
        ><span class="label">{t('common.name')} <span class="hint">{t('newJob.optional')}</span></span><input
          class="field"
          bind:value={draft.name}
          maxlength="120"
          placeholder={t('newJob.holidayPhotos')}
        /></label
      >
    </div>
    <FolderField bind:value={draft.cwd} label={t('newJob.localFolder')} invalid={wrong('cwd')} />
    <CheckBox
      checked={Boolean(draft.project)}
      text={t('newJob.sendAsProject')}
      onchange={(on) => (draft.project = on ? { workdir: '.', isFiltered: true } : undefined)}
    />
  </section>

  <section class="card form-section">
    <div class="flex flex-wrap items-center justify-between gap-3">
      <h2 id="each-title">{t('newJob.howOften')}</h2>
      <div class="segments" role="group" aria-labelledby="each-title">
        {#each eachKinds as entry (entry.kind)}<button
            type="button"
            aria-pressed={draft.each === entry.kind}
            onclick={() => (draft.each = entry.kind)}>{entry.word}</button
          >{/each}
      </div>
    </div>
    {#if draft.each === 'files'}
      <p class="hint">
        {t('newJob.filesHintStart')} <code>{'{file}'}</code>
        {t('newJob.filesHintEnd')}
      </p>
    {:else if draft.each === 'lines'}
      <label
        ><span class="label">{t('newJob.linesEachBecomes')} <code>{'{line}'}</code></span><textarea
          class="field field-code"
          rows="4"
          bind:value={draft.lines}
          aria-invalid={wrong('lines')}
          spellcheck="false"></textarea></label
      >
    {:else if draft.each === 'rows'}
      <label
        ><span class="label">{t('newJob.rowsLabel')}</span><textarea
          class="field field-code"
          rows="4"
          bind:value={draft.rows}
          aria-invalid={wrong('rows')}
          placeholder="name,size&#10;holiday,1200"
          spellcheck="false"></textarea></label
      >
      <CheckBox bind:checked={draft.hasHeader} text={t('newJob.headerRow')} />
      <label
        ><span class="label">{t('newJob.rowsFromFile')}</span><input
          type="file"
          class="field"
          accept=".csv,.tsv,.txt,.json,.jsonl"
          onchange={(event) => void takeTable(event.currentTarget.files?.[0])}
        /></label
      >
      {#if isUnread}<p class="text-bad" role="alert">
          {t('newJob.rowsNotUtf8')}
        </p>{/if}
      <p class="hint">
        {t('newJob.rowsFormats')} <code>{'{name}'}</code>
        {t('newJob.rowsPlaceholderHint')}
      </p>
    {:else if draft.each === 'range'}
      <label
        ><span class="label">{t('newJob.numbers')}</span><input
          class="field field-code"
          bind:value={draft.numbers}
          aria-invalid={wrong('numbers')}
          placeholder={t('newJob.numbersPlaceholder')}
          autocomplete="off"
        /></label
      >
      <p class="hint"><code>{'{index}'}</code> {t('newJob.isTheNumber')}</p>
    {:else if draft.each === 'messages'}
      <label
        ><span class="label">{t('common.queue')}</span><input
          class="field"
          bind:value={draft.queue}
          aria-invalid={wrong('queue')}
          maxlength="200"
          placeholder="photos"
          autocomplete="off"
        /></label
      >
      <p class="hint">
        {t('newJob.queueHint')}
      </p>
    {:else if draft.each === 'machines'}
      <p class="hint">
        {t('newJob.eachMachineHint')} <code>{'{machine}'}</code>
        {t('newJob.eachMachineHintEnd')}
      </p>
    {:else}<p class="hint">{t('newJob.onceHint')}</p>{/if}
    {#if draft.each !== 'once' && draft.each !== 'messages'}<CheckBox
        bind:checked={draft.newOnly}
        text={t('newJob.onlyNew')}
      />{/if}
    {#if draft.copied.verify}<CheckBox bind:checked={draft.copied.allowDamaged} text={t('newJob.allowDamaged')} />{/if}
    {#if draft.firstOnly}<CheckBox
        checked
        text={t('newJob.onlyFirst')}
        onchange={() => (draft.firstOnly = false)}
      />{/if}
  </section>

  <WhenFields {draft} invalid={wrong('time')} />

  <section class="card form-section">
    <h2>{t('newJob.files')}</h2>
    <div class="field-pair">
      <label
        ><span class="label">{t('newJob.sharedInputs')}</span><textarea
          class="field field-code"
          rows="2"
          bind:value={draft.inputs}
          placeholder="settings.json"
          spellcheck="false"></textarea></label
      >
      <label
        ><span class="label">{t('newJob.bringBack')}</span><textarea
          class="field field-code"
          rows="2"
          bind:value={draft.outputs}
          disabled={draft.noOutput}
          placeholder={draft.noOutput ? '' : t('newJob.allOutputs')}
          spellcheck="false"></textarea></label
      >
    </div>
    <div class="field-pair">
      <CheckBox bind:checked={draft.gitignore} text={t('newJob.useGitignore')} />
      <CheckBox bind:checked={draft.noOutput} text={t('newJob.noOutputs')} />
    </div>
    <label
      ><span class="label">{t('newJob.doNotSend')} <span class="hint">{t('newJob.excludeHint')}</span></span><textarea
        class="field field-code"
        rows="1"
        bind:value={draft.exclude}
        placeholder="node_modules"
        spellcheck="false"></textarea></label
    >
    {@render text(
      'gather',
      t('newJob.resultsOfJob'),
      t('newJob.resultsOfJobPlaceholder'),
      t('newJob.resultsOfJobHint', { placeholder: '{results}' }),
    )}
    <CheckBox bind:checked={draft.overwrite} text={t('newJob.overwrite')} />
    <CheckBox bind:checked={draft.copied.apply} text={t('newJob.apply')} />
    <label
      ><span class="label">{t('newJob.notifyQueue')} <span class="hint">{t('newJob.optional')}</span></span><input
        class="field"
        bind:value={draft.resultsTo}
        maxlength="200"
        placeholder={t('newJob.itsName')}
        autocomplete="off"
      /></label
    >
  </section>

  <section class="card form-section">
    <h2>{t('common.where')}</h2>
    <label
      ><span class="label">{t('newJob.itNeeds')}</span><input
        class="field field-code"
        bind:value={draft.needs}
        placeholder="gpu, ram>=8G, os=linux, tag:studio, ffmpeg>=6"
        autocapitalize="off"
        spellcheck="false"
      /></label
    >
    <div class="field-pair">
      {@render text('prefer', t('newJob.prefer'), t('newJob.preferPlaceholder'), t('newJob.preferHint'))}
      {@render text('notOn', t('common.neverOn'), t('newJob.machinesWithCommas'))}
    </div>
    <div class="field-pair">
      {@render text('memory', t('common.memoryPerTask'), t('newJob.memoryPlaceholder'), t('newJob.atMost'))}
      {@render count('cores', t('common.coresPerTask'), t('newJob.coresPlaceholder'))}
    </div>
    <div class="field-pair">
      <label
        ><span class="label">{t('common.lock')} <span class="hint">{t('newJob.lockHint')}</span></span><input
          class="field"
          bind:value={draft.lock}
          aria-invalid={wrong('lock')}
          maxlength="200"
        /></label
      >
      <label
        ><span class="label">{t('common.slotsPerTask')}</span><input
          type="number"
          class="field"
          min={slots.least}
          max={slots.most}
          bind:value={draft.slots}
          aria-invalid={wrong('slots')}
        /></label
      >
    </div>
    <div class="field-pair">
      {@render text('after', t('newJob.beginAfterJob'), t('newJob.afterPlaceholder'))}
      {@render count('atOnce', t('newJob.tasksAtOnce'), t('newJob.parallelPlaceholder'), t('newJob.parallelHint'))}
    </div>
    <div class="field-pair">
      <label>
        <span class="label">{t('common.priority')}</span>
        <select class="field" bind:value={draft.priority}>
          <option value="high">{t('newJob.priorityHigh')}</option>
          <option value="">{t('newJob.priorityNormal')}</option>
          <option value="low">{t('newJob.priorityLow')}</option>
        </select>
      </label>
      <label>
        <span class="label">{t('common.filesAndOutput')}</span>
        <select class="field" bind:value={() => draft.copied.private === true, (on) => (draft.copied.private = on)}>
          <option value={false}>{t('newJob.visibilitySwarm')}</option>
          <option value={true}>{t('newJob.visibilityPrivate')}</option>
        </select>
      </label>
    </div>
  </section>

  <section class="card form-section">
    <h2>{t('newJob.ifItFails')}</h2>
    <div class="field-pair">
      <label
        ><span class="label">{t('common.retries')}</span><input
          type="number"
          class="field"
          min={retries.least}
          max={retries.most}
          bind:value={draft.retries}
          aria-invalid={wrong('retries')}
        /></label
      >
      <label
        ><span class="label">{t('newJob.timeoutLabel')}</span><input
          class="field"
          inputmode="decimal"
          bind:value={draft.timeoutMinutes}
          aria-invalid={wrong('timeout')}
          placeholder={t('newJob.noLimit')}
        /></label
      >
    </div>
    {#if draft.each !== 'once'}
      <div class="field-pair">
        {@render text('stopAfter', t('newJob.haltLabel'), t('newJob.haltPlaceholder'))}
        {@render count('timeoutUsual', t('newJob.relativeTimeoutLabel'), '5')}
      </div>
    {/if}
    <CheckBox bind:checked={draft.copied.once} text={t('newJob.atMostOnce')} />
    <p class="hint">
      {draft.copied.once === true ? t('newJob.atMostOnceHint') : t('newJob.atLeastOnceHint')}
    </p>
    <CheckBox bind:checked={draft.copied.race} text={t('newJob.race')} />
    <details>
      <summary class="hint">{t('common.environment')}</summary>
      <label class="mt-2 block"
        ><span class="label">{t('newJob.envPlaceholder')}</span><textarea
          class="field field-code"
          rows="2"
          bind:value={draft.env}
          aria-invalid={wrong('env')}
          spellcheck="false"></textarea></label
      >
    </details>
  </section>

  <LargeJobFields {draft} {problems} />
</div>

<style>
  summary {
    min-height: 24px;
  }
</style>
