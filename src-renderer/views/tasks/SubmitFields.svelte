<script lang="ts">
  import { jobFields } from '../../../shared/domain/job-fields.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { decodeTableFile } from '../../format/table-file.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import ChosenFiles from './ChosenFiles.svelte';
  import FolderField from './FolderField.svelte';
  import SavedJobSuggestions from './SavedJobSuggestions.svelte';
  import WhenFields from './WhenFields.svelte';
  import type { DraftProblem, EachKind, SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import { t, translated } from '../../../shared/language/words.ts';

  const { draft, problems }: { draft: SubmitDraft; problems: readonly DraftProblem[] } = $props();
  const app = useApp();
  const { kind: retries } = jobFields.retries;
  const { kind: slots } = jobFields.slots;
  const eachKinds: readonly { kind: EachKind; word: string }[] = [
    { kind: 'once', word: t`Once` },
    { kind: 'files', word: t`Each file` },
    { kind: 'lines', word: t`Each line` },
    { kind: 'rows', word: t`Each row` },
    { kind: 'range', word: t`Numbers` },
    { kind: 'machines', word: t`Each machine` },
    { kind: 'messages', word: t`Each message` },
  ];
  const wrong = (field: string): boolean => problems.some((problem) => problem.field === field);
  let isUnread = $state(false);
  async function takeTable(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    const text = await decodeTableFile(file);
    isUnread = text === null;
    if (text !== null) draft.rows = text;
  }
  const peers = $derived(app.peers.view?.peers ?? []);
</script>

<div class="grid gap-4 min-w-0">
  <section class="card part">
    <h2>{t`What to run`}</h2>
    <label>
      <span class="label">{t`Command`}</span>
      <input
        class="field mono"
        bind:value={draft.command}
        aria-invalid={wrong('command')}
        placeholder={'cwebp -q 80 {file} -o {stem}.webp'}
        spellcheck="false"
        autocomplete="off"
        autocapitalize="off"
      />
    </label>
    {#if draft.argv.ok && draft.argv.argv.length > 0}
      <ol class="argv" aria-label={t`Arguments as the program gets them`}>
        {#each draft.argv.argv as argument, at (at)}<li class:hole={/\{[\w .]*\}/.test(argument)}>
            {argument === '' ? t`(empty)` : argument}
          </li>{/each}
      </ol>
    {:else if !draft.argv.ok}<p class="bad">{translated(draft.argv.message)}</p>
    {:else}<p class="hint">
        {t`Runs as it is, without a shell. Placeholders:`} <code>{'{}'}</code>
        {t`for the file, line or number;`}
        <code>{'{file} {noext} {dir} {name} {stem} {ext} {line} {index}'}</code>
      </p>{/if}
    <div>
      <label
        ><span class="label">{t`Name`} <span class="hint">{t`(optional)`}</span></span><input
          class="field"
          bind:value={draft.name}
          maxlength="120"
          placeholder={t`Holiday photos`}
        /></label
      >
    </div>
    <FolderField bind:value={draft.cwd} label={t`Folder on this machine`} invalid={wrong('cwd')} />
  </section>

  <section class="card part">
    <div class="flex flex-wrap items-center justify-between gap-3">
      <h2 id="each-title">{t`How often`}</h2>
      <div class="segments" role="group" aria-labelledby="each-title">
        {#each eachKinds as entry (entry.kind)}<button
            type="button"
            aria-pressed={draft.each === entry.kind}
            onclick={() => (draft.each = entry.kind)}>{entry.word}</button
          >{/each}
      </div>
    </div>
    {#if draft.each === 'files'}
      <ChosenFiles
        files={draft.files}
        isUsed={draft.hasFiles}
        ontake={(chosen) => void app.notices.attempt(() => draft.takeFiles(app.node, chosen))}
        onleave={() => draft.leaveFiles(app.node)}
      />
      <SavedJobSuggestions names={draft.hasFiles || draft.files.coming ? draft.files.names : []} />
      <label
        ><span class="label">{t`Files or patterns, one per line`}</span><textarea
          class="field mono"
          rows="2"
          bind:value={draft.globs}
          aria-invalid={wrong('globs')}
          placeholder="*.png"
          spellcheck="false"></textarea></label
      >
      <p class="hint">
        {t`Each file goes to the machine that works on it, and`} <code>{'{file}'}</code>
        {t`is its path there.`}
      </p>
    {:else if draft.each === 'lines'}
      <label
        ><span class="label">{t`Lines; each becomes`} <code>{'{line}'}</code></span><textarea
          class="field mono"
          rows="4"
          bind:value={draft.lines}
          aria-invalid={wrong('lines')}
          spellcheck="false"></textarea></label
      >
    {:else if draft.each === 'rows'}
      <label
        ><span class="label">{t`Rows below the names of their columns`}</span><textarea
          class="field mono"
          rows="4"
          bind:value={draft.rows}
          aria-invalid={wrong('rows')}
          placeholder="name,size&#10;holiday,1200"
          spellcheck="false"></textarea></label
      >
      <CheckBox
        checked={draft.hasHeader}
        text={t`The first row names the columns`}
        onchange={(on) => (draft.hasHeader = on)}
      />
      <label
        ><span class="label">{t`Or take them from a file`}</span><input
          type="file"
          class="field"
          accept=".csv,.tsv,.txt,.json,.jsonl"
          onchange={(event) => void takeTable(event.currentTarget.files?.[0])}
        /></label
      >
      {#if isUnread}<p class="bad" role="alert">
          {t`This file is not in UTF-8. Save it as “CSV UTF-8”, and choose it again.`}
        </p>{/if}
      <p class="hint">
        {t`CSV, cells copied from a spreadsheet, or JSON Lines.`} <code>{'{name}'}</code>
        {t`is the cell in the column “name”.`}
      </p>
    {:else if draft.each === 'range'}
      <label
        ><span class="label">{t`Numbers`}</span><input
          class="field mono"
          bind:value={draft.numbers}
          aria-invalid={wrong('numbers')}
          placeholder={t`1-100, 1-100:2 for every second, or 1,3,5`}
          autocomplete="off"
        /></label
      >
      <p class="hint"><code>{'{index}'}</code> {t`is the number.`}</p>
    {:else if draft.each === 'messages'}
      <label
        ><span class="label">{t`Queue`}</span><input
          class="field"
          bind:value={draft.queue}
          aria-invalid={wrong('queue')}
          maxlength="200"
          placeholder="photos"
          autocomplete="off"
        /></label
      >
      <p class="hint">
        {t`Each message that waits there now is the standard input of a task. It is done when that succeeds, and goes back
        if not.`}
      </p>
    {:else if draft.each === 'machines'}
      <p class="hint">
        {t`Once on every machine that may run it.`} <code>{'{machine}'}</code>
        {t`is its name. Who is away has its turn when it is
        back.`}
      </p>
    {:else}<p class="hint">{t`One task, on one machine.`}</p>{/if}
    {#if draft.each !== 'once' && draft.each !== 'messages'}<CheckBox
        checked={draft.newOnly}
        text={t`Only what is new: leave out what succeeded before and has not changed since`}
        onchange={(on) => (draft.newOnly = on)}
      />{/if}
    {#if draft.firstOnly}<CheckBox
        checked
        text={t`Only the first one, to try the command`}
        onchange={() => (draft.firstOnly = false)}
      />{/if}
  </section>

  <WhenFields {draft} invalid={wrong('time')} />

  <section class="card part">
    <h2>{t`Files`}</h2>
    <div class="two">
      <label
        ><span class="label">{t`Every task also needs`}</span><textarea
          class="field mono"
          rows="2"
          bind:value={draft.inputs}
          placeholder="settings.json"
          spellcheck="false"></textarea></label
      >
      <label
        ><span class="label">{t`Bring back`}</span><textarea
          class="field mono"
          rows="2"
          bind:value={draft.outputs}
          disabled={draft.noOutput}
          placeholder={draft.noOutput ? '' : t`all files that the tasks create`}
          spellcheck="false"></textarea></label
      >
    </div>
    <div class="two">
      <CheckBox
        checked={draft.gitignore}
        text={t`Leave out what git ignores`}
        onchange={(on) => (draft.gitignore = on)}
      />
      <CheckBox
        checked={draft.noOutput}
        text={t`No files, only what the tasks print`}
        onchange={(on) => (draft.noOutput = on)}
      />
    </div>
    <label
      ><span class="label"
        >{t`Do not send`} <span class="hint">{t`(one pattern per line, as in .gitignore)`}</span></span
      ><textarea class="field mono" rows="1" bind:value={draft.exclude} placeholder="node_modules" spellcheck="false"
      ></textarea></label
    >
    <label
      ><span class="label"
        >{t`And the results of job`} <span class="hint">{t`(${'{results}'} stands for them)`}</span></span
      ><input
        class="field"
        bind:value={draft.gather}
        placeholder={t`81, once it has succeeded`}
        autocapitalize="off"
        spellcheck="false"
      /></label
    >
    <FolderField
      bind:value={draft.outputFolder}
      label={t`Put results in`}
      otherwise={(draft.hasFiles ? draft.files.taken?.results : null) ?? t`the folder above, unless you say`}
      mustBeWritable
    />
    <CheckBox checked={draft.overwrite} text={t`Overwrite what lies there`} onchange={(on) => (draft.overwrite = on)} />
    <label
      ><span class="label">{t`Tell a queue of each result`} <span class="hint">{t`(optional)`}</span></span><input
        class="field"
        bind:value={draft.resultsTo}
        maxlength="200"
        placeholder={t`its name`}
        autocomplete="off"
      /></label
    >
  </section>

  <section class="card part">
    <h2>{t`Where`}</h2>
    <div class="two">
      <label>
        <span class="label">{t`Machine`}</span>
        <select class="field" bind:value={draft.on}>
          <option value="">{t`Any that fits`}</option>
          {#if draft.on.includes(',')}<option value={draft.on}>{t`One of ${draft.on}`}</option>{/if}
          {#each peers as peer (peer.id)}<option value={peer.name}
              >{peer.name}{peer.state === 'online' ? '' : t` (not online)`}</option
            >{/each}
        </select>
      </label>
      <label>
        <span class="label">{t`Choose by`}</span>
        <select class="field" bind:value={draft.policy}>
          <option value="fastest">{t`Fastest: where a task is done soonest`}</option>
          <option value="least-loaded">{t`Least loaded: the freest machine`}</option>
          <option value="round-robin">{t`Round robin: in turn, whatever the load`}</option>
          <option value="spread">{t`Spread: as many tasks on each machine`}</option>
          <option value="pack">{t`Pack: fill one machine after the other`}</option>
          <option value="decentralized">{t`Decentralized: each machine takes what is nearest to it`}</option>
          <option value="balanced">{t`Balanced: this machine gives the tasks out itself`}</option>
        </select>
      </label>
    </div>

    <label
      ><span class="label">{t`It needs`}</span><input
        class="field mono"
        bind:value={draft.needs}
        placeholder="gpu, ram>=8G, os=linux, tag:studio, ffmpeg>=6"
        autocapitalize="off"
        spellcheck="false"
      /></label
    >
    <div class="two">
      <label
        ><span class="label">{t`Prefer`} <span class="hint">{t`(while there is room)`}</span></span><input
          class="field"
          bind:value={draft.prefer}
          placeholder={t`a machine, or tag:fast`}
          autocapitalize="off"
          spellcheck="false"
        /></label
      >
      <label
        ><span class="label">{t`Never on`}</span><input
          class="field"
          bind:value={draft.notOn}
          placeholder={t`machines, with commas`}
          autocapitalize="off"
          spellcheck="false"
        /></label
      >
    </div>
    <div class="two">
      <label
        ><span class="label">{t`Memory per task`} <span class="hint">{t`(at most)`}</span></span><input
          class="field"
          bind:value={draft.memory}
          aria-invalid={wrong('memory')}
          placeholder={t`such as 4G`}
          autocapitalize="off"
          spellcheck="false"
        /></label
      >
      <label
        ><span class="label">{t`Cores per task`}</span><input
          type="number"
          class="field"
          min={jobFields.cores.kind.least}
          bind:value={draft.copied.cores}
          aria-invalid={wrong('cores')}
          placeholder={t`such as 2`}
        /></label
      >
    </div>
    <div class="two">
      <label
        ><span class="label">{t`Lock`} <span class="hint">{t`(one task at a time holds it)`}</span></span><input
          class="field"
          bind:value={draft.lock}
          aria-invalid={wrong('lock')}
          maxlength="200"
        /></label
      >
      <label
        ><span class="label">{t`Slots per task`}</span><input
          type="number"
          class="field"
          min={slots.least}
          max={slots.most}
          bind:value={draft.slots}
          aria-invalid={wrong('slots')}
        /></label
      >
    </div>
    <div class="two">
      <label
        ><span class="label">{t`Begin after job`}</span><input
          class="field"
          bind:value={draft.after}
          aria-invalid={wrong('after')}
          placeholder={t`81 when it has succeeded, 81:ended, or 81:failed`}
          autocapitalize="off"
          spellcheck="false"
        /></label
      >
      <label
        ><span class="label">{t`Tasks at once`} <span class="hint">{t`(on all machines together)`}</span></span><input
          type="number"
          class="field"
          min={jobFields.atOnce.kind.least}
          bind:value={draft.copied.atOnce}
          aria-invalid={wrong('atOnce')}
          placeholder={t`as many as there is room for`}
        /></label
      >
    </div>
    <div class="two">
      <label>
        <span class="label">{t`Priority`}</span>
        <select class="field" bind:value={draft.priority}>
          <option value="high">{t`High: its tasks go before all others`}</option>
          <option value="">{t`Normal: in turn with other jobs`}</option>
          <option value="low">{t`Low: only when nothing else waits`}</option>
        </select>
      </label>
      <label>
        <span class="label">{t`Files and output`}</span>
        <select class="field" bind:value={() => draft.copied.private === true, (on) => (draft.copied.private = on)}>
          <option value={false}>{t`Every machine of the swarm can read them`}</option>
          <option value={true}>{t`Private: only this one and those that run it`}</option>
        </select>
      </label>
    </div>
  </section>

  <section class="card part">
    <h2>{t`If it fails`}</h2>
    <div class="two">
      <label
        ><span class="label">{t`Tries after a failure`}</span><input
          type="number"
          class="field"
          min={retries.least}
          max={retries.most}
          bind:value={draft.retries}
          aria-invalid={wrong('retries')}
        /></label
      >
      <label
        ><span class="label">{t`Stop each after, in minutes`}</span><input
          class="field"
          inputmode="decimal"
          bind:value={draft.timeoutMinutes}
          aria-invalid={wrong('timeout')}
          placeholder={t`no limit`}
        /></label
      >
    </div>
    {#if draft.each !== 'once'}
      <div class="two">
        <label
          ><span class="label">{t`Cancel what is left after`}</span><input
            class="field"
            bind:value={draft.stopAfter}
            placeholder={t`3 failures, 10%, or first success`}
            autocapitalize="off"
            spellcheck="false"
          /></label
        >
        <label
          ><span class="label">{t`Stop each after so many times the usual`}</span><input
            type="number"
            class="field"
            min={jobFields.timeoutUsual.kind.least}
            bind:value={draft.copied.timeoutUsual}
            aria-invalid={wrong('timeoutUsual')}
            placeholder="5"
          /></label
        >
      </div>
    {/if}
    <CheckBox
      checked={draft.copied.once === true}
      text={t`Never run a task twice`}
      onchange={(on) => (draft.copied.once = on)}
    />
    <p class="hint">
      {draft.copied.once === true
        ? t`A task whose machine is lost fails, and you decide.`
        : t`A task whose machine is lost runs again elsewhere without using up a try. Only one result is ever accepted.`}
    </p>
    <details>
      <summary class="hint">{t`Environment`}</summary>
      <label class="mt-2 block"
        ><span class="label">{t`NAME=value, one per line`}</span><textarea
          class="field mono"
          rows="2"
          bind:value={draft.env}
          aria-invalid={wrong('env')}
          spellcheck="false"></textarea></label
      >
    </details>
  </section>
</div>

<style>
  .part {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    padding: 16px 18px 18px;
  }
  .mono {
    font-family: var(--font-mono);
    font-size: 12.5px;
  }
  .two {
    display: grid;
    gap: 12px;
    grid-template-columns: repeat(auto-fit, minmax(min(200px, 100%), 1fr));
  }
  .argv {
    display: flex;
    flex-wrap: wrap;
    gap: 5px;
  }
  .argv li {
    padding: 1px 8px;
    border-radius: 6px;
    background: var(--surface-sunken);
    border: 1px solid var(--line);
    font-family: var(--font-mono);
    font-size: 12px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .argv .hole {
    background: var(--busy-wash);
    color: var(--busy-ink);
    border-color: transparent;
  }
  .bad {
    color: var(--bad-ink);
  }
  summary {
    min-height: 24px;
  }
</style>
