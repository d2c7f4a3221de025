<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import NameAdder from './NameAdder.svelte';
  import RemovableChips from './RemovableChips.svelte';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  const { rules }: { rules: SharingRules } = $props();
  const app = useApp();
  const { tags } = $derived(rules.shown);
  const inSwarm = $derived((app.peers.view?.peers ?? []).flatMap(({ facts }) => facts?.tags ?? []));
</script>

<SettingRow section="tags" title={t('common.tags')} value={tags.join(', ') || t('settings.noTags')}>
  <RemovableChips items={tags} onremove={(tag) => void rules.change({ tags: tags.filter((each) => each !== tag) })} />
  <NameAdder
    label={t('settings.addTag')}
    suggestions={inSwarm.filter((tag) => !tags.includes(tag))}
    add={(names) => rules.change({ tags: [...new Set([...tags, ...names.flatMap((name) => name.split(/\s+/))])] })}
  />
  <p class="hint">{t('settings.tagsHint')}</p>
</SettingRow>
