<script lang="ts">
  import { Command } from 'bits-ui';
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { findOptions, type JobOption, type OptionGroup } from './job-options.ts';

  interface Props {
    groups: readonly OptionGroup[];
    onpick: (option: JobOption) => void;
    onclose: () => void;
  }
  const { groups, onpick, onclose }: Props = $props();
  let typed = $state('');
  const found = $derived(findOptions(groups, typed));
</script>

<Dialog title={t('newJob.addOption')} {onclose} width="wide" anchored>
  <Command.Root label={t('newJob.searchOptions')} class="grid grid-cols-1 gap-2" shouldFilter={false} loop>
    <Command.Input bind:value={typed} placeholder={t('newJob.searchOptionsPlaceholder')} class="field" />
    <Command.List class="max-h-[55vh] overflow-y-auto" aria-label={t('newJob.options')} tabindex={0}>
      <Command.Viewport>
        {#each found as { title, options } (title)}
          <Command.Group value={title}>
            <Command.GroupHeading class="hint px-2.5 pt-2.5 pb-1 font-semibold">{title}</Command.GroupHeading>
            <Command.GroupItems>
              {#each options as option (option.id)}
                <Command.Item value={option.id} onSelect={() => onpick(option)}>
                  {#snippet child({ props })}
                    <div {...props} class="option">
                      {option.label}
                      {#if option.hint}<span class="hint">{option.hint}</span>{/if}
                    </div>
                  {/snippet}
                </Command.Item>
              {/each}
            </Command.GroupItems>
          </Command.Group>
        {/each}
      </Command.Viewport>
    </Command.List>
    <p class="hint px-2.5" role="status">{found.length === 0 ? t('newJob.noOptionMatches') : ''}</p>
  </Command.Root>
</Dialog>

<style>
  .option {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 10px;
    padding: 6px 10px;
    border-radius: 7px;
    cursor: pointer;
  }
  .option[data-selected] {
    background: var(--accent-wash);
  }
  .option[data-selected] .hint {
    color: var(--text-soft);
  }
</style>
