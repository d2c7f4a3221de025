<script lang="ts">
  import type { Snippet } from 'svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { DraftProblem } from '../../state/draft-problems.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import SavedJobSuggestions from '../recipes/SavedJobSuggestions.svelte';
  import ChosenFiles from './ChosenFiles.svelte';
  import CommandField from './CommandField.svelte';
  import FolderField from './FolderField.svelte';
  import OptionFields from './OptionFields.svelte';

  interface Props {
    draft: SubmitDraft;
    problems: readonly DraftProblem[];
    actions: Snippet;
    /** The form has the page to itself, so its options can stand beside the command. */
    isWide?: boolean;
  }
  const { draft, problems, actions, isWide = false }: Props = $props();
  const app = useApp();
  const wrong = (field: string): boolean => problems.some((problem) => problem.field === field);
  /** A list among the options takes the place of the files. */
  const takesFiles = $derived(['once', 'files', 'machines'].includes(draft.each));

  /** Without files, the command runs once. */
  function setFiles(text: string): void {
    draft.globs = text;
    draft.each = text.trim() === '' ? 'once' : 'files';
  }
</script>

<div class={['grid gap-4 min-w-0', { wide: isWide }]}>
  <section class="card form-section">
    <CommandField {draft} invalid={wrong('command')} placeholder={'cwebp -q 80 {file} -o {stem}.webp'}>
      {#snippet hint()}
        {#if draft.argv.ok && draft.argv.argv.length > 0 && draft.shell === null}
          <ol class="argv" aria-label={t('newJob.parsedArguments')}>
            {#each draft.argv.argv as argument, at (at)}<li class={{ hole: /\{[\w .]*\}/.test(argument) }}>
                {argument === '' ? t('common.empty') : argument}
              </li>{/each}
          </ol>
        {:else if !draft.argv.ok}<p class="text-bad">{translated(draft.argv.message)}</p>
        {:else}<p class="hint">
            {t('newJob.commandHint')} <code>{'{}'}</code>
            {t('newJob.itemPlaceholderHint')}
            <code>{'{file} {noext} {dir} {name} {stem} {ext} {line} {index}'}</code>
          </p>{/if}
      {/snippet}
    </CommandField>
    {#if draft.each === 'machines'}<p class="hint">
        <strong>{t('newJob.eachMachine')}:</strong>
        {t('newJob.eachMachineHint')} <code>{'{machine}'}</code>
        {t('newJob.eachMachineHintEnd')}
      </p>{/if}
    {#if takesFiles}
      <div class="grid grid-cols-1 gap-1.5">
        <label>
          <span class="label">
            {t('newJob.eachFile')}
            {#if !draft.hasFiles}<span class="hint">{t('newJob.filesIn')}</span>{/if}
          </span><textarea
            class="field field-code resize-none"
            rows={Math.min(4, draft.globs.split('\n').length)}
            bind:value={() => (draft.each === 'files' ? draft.globs : ''), setFiles}
            aria-invalid={wrong('globs')}
            placeholder="*.png"
            spellcheck="false"></textarea>
        </label>
        <ChosenFiles
          files={draft.files}
          isUsed={draft.hasFiles}
          ontake={(chosen) => void app.notices.attempt(() => draft.takeFiles(app.node, chosen))}
          onleave={() => draft.leaveFiles(app.node)}
        />
      </div>
      <SavedJobSuggestions names={draft.hasFiles && draft.planId === null ? draft.files.names : []} />
    {/if}
    <div class="folders">
      <FolderField bind:value={draft.cwd} label={t('newJob.localFolder')} invalid={wrong('cwd')} />
      <FolderField
        bind:value={draft.outputFolder}
        label={t('newJob.putResultsIn')}
        otherwise={(draft.hasFiles ? draft.files.taken?.results : null) ??
          (draft.cwd || t('newJob.resultsFolderPlaceholder'))}
        mustBeWritable
      />
    </div>
    <label>
      <span class="label">{t('common.name')} <span class="hint">{t('newJob.optional')}</span></span><input
        class="field"
        bind:value={draft.name}
        aria-invalid={wrong('name')}
        placeholder={t('newJob.holidayPhotos')}
      />
    </label>
  </section>
  <OptionFields {draft} {problems} {actions} />
</div>

<style>
  @media (min-width: 1200px) {
    .wide {
      grid-template-columns: minmax(0, 4fr) minmax(0, 3fr);
      align-items: start;
    }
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
  .folders {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(260px, 100%), 1fr));
    gap: 12px;
    align-items: start;
    /* The line below a folder's field already keeps the distance. */
    margin-block-end: -4px;
  }
</style>
