<script lang="ts">
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Folder } from '../../../shared/contract/files.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { withHomeExpanded } from '../../format/home-path.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import FolderChooser from './FolderChooser.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';

  interface Props {
    /** The path that the text stands for: without surrounding spaces, and with the home folder in place of `~`. */
    value: string;
    label: string;
    /** The placeholder: the folder that is used if the field is left empty. */
    otherwise?: string;
    invalid?: boolean;
    /** Whether to warn if the folder is not writable, as for a results folder. */
    mustBeWritable?: boolean;
  }
  let { value = $bindable(), label, otherwise = '', invalid = false, mustBeWritable = false }: Props = $props();
  const app = useApp();
  const id = $props.id();
  const typingMs = 350;
  let folder = $state.raw<Folder | null>(null);
  let failure = $state.raw<Failure | null>(null);
  let choosing = $state(false);
  const files = $derived(folder?.entries.filter((entry) => !entry.folder).length ?? 0);
  const folders = $derived((folder?.entries.length ?? 0) - files);

  let typed = $state('');
  const pathOf = (text: string): string => withHomeExpanded(text.trim(), app.places?.home);

  function enter(text: string): void {
    typed = text;
    value = pathOf(text);
  }

  // The home folder may become known only after the path was entered.
  $effect(() => {
    const path = withHomeExpanded(value, app.places?.home);
    if (path !== value) value = path;
  });

  // The path is checked once typing has paused, so that a half-typed path shows no error.
  $effect(() => {
    const path = value;
    let left = false;
    folder = failure = null;
    if (path === '') return;
    const timer = setTimeout(() => void look(path, () => left), typingMs);
    return () => {
      left = true;
      clearTimeout(timer);
    };
  });

  async function look(path: string, isOld: () => boolean): Promise<void> {
    try {
      const found = await app.client.files.look({ path });
      if (isOld()) return;
      folder = found;
      failure = null;
    } catch (error) {
      if (isOld()) return;
      folder = null;
      failure = failureOf(error);
    }
  }

  async function choose(): Promise<void> {
    if (window.skein === undefined) {
      choosing = true;
      return;
    }
    const [chosen] = await window.skein.pickFiles('folder');
    if (chosen !== undefined) value = chosen;
  }
</script>

<div class="grid gap-1">
  <label class="label" for="{id}-path">{label}</label>
  <div class="row flex gap-2">
    <input
      id="{id}-path"
      class="field field-code"
      bind:value={() => (pathOf(typed) === value ? typed : value), enter}
      aria-invalid={invalid || failure !== null}
      aria-describedby="{id}-said"
      list="{id}-recent"
      placeholder={otherwise}
      spellcheck="false"
      autocomplete="off"
    />
    <button
      type="button"
      class="button choose"
      aria-label={t('newJob.chooseFor', { label })}
      title={t('newJob.choose')}
      onclick={() => void choose()}
    >
      <FolderOpen size={15} /><span>{t('newJob.choose')}</span>
    </button>
  </div>
  <datalist id="{id}-recent">
    {#each app.places?.recent ?? [] as recent (recent)}<option value={recent}></option>{/each}
    {#if app.places}<option value={app.places.home}></option>{/if}
  </datalist>
  <p class={['hint', { 'text-bad': failure !== null }]} id="{id}-said" role="status">
    {#if failure}{translated(failure.message)} {translated(failure.hint ?? '')}
    {:else if folder && mustBeWritable && !folder.writable}{t('newJob.folderReadOnly')}
    {:else if folder}{folder.total === 0
        ? t('newJob.folderEmpty')
        : t('newJob.folderContents', {
            contents: [
              files > 0 ? t('common.fileCount', { count: files }) : '',
              folders > 0 ? t('common.folderCount', { count: folders }) : '',
            ]
              .filter(Boolean)
              .join(` ${t('common.and')} `),
          })}
    {:else}&nbsp;{/if}
  </p>
</div>

{#if choosing}<FolderChooser
    start={folder?.path ?? app.places?.home ?? '~'}
    onchoose={(path) => {
      value = path;
      choosing = false;
    }}
    onclose={() => (choosing = false)}
  />{/if}

<style>
  .row {
    container-type: inline-size;
  }
  .choose {
    flex: none;
  }
  /* The path needs the room more. */
  @container (max-width: 340px) {
    .choose span {
      display: none;
    }
  }
</style>
