<script lang="ts">
  import Archive from '@lucide/svelte/icons/archive';
  import ArrowDownAZ from '@lucide/svelte/icons/arrow-down-a-z';
  import Bookmark from '@lucide/svelte/icons/bookmark';
  import Box from '@lucide/svelte/icons/box';
  import Captions from '@lucide/svelte/icons/captions';
  import Clapperboard from '@lucide/svelte/icons/clapperboard';
  import FileSearch from '@lucide/svelte/icons/file-search';
  import FlaskConical from '@lucide/svelte/icons/flask-conical';
  import Image from '@lucide/svelte/icons/image';
  import Music from '@lucide/svelte/icons/eighth-notes';
  import Network from '@lucide/svelte/icons/network';
  import ScanText from '@lucide/svelte/icons/scan-text';
  import Terminal from '@lucide/svelte/icons/terminal';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { recipeAbout, recipeTitle } from './recipes.ts';

  /** Without a job, this is the head of the card for the user's own command. */
  const { job }: { job?: SavedJob } = $props();
  const icons = new Map([
    ['pictures', Image],
    ['videos', Clapperboard],
    ['audio', Music],
    ['searchable-scans', FileSearch],
    ['text-of-scans', ScanText],
    ['transcribe', Captions],
    ['blender', Box],
    ['compress', Archive],
    ['sort', ArrowDownAZ],
    ['test-shards', FlaskConical],
    ['everywhere', Network],
  ]);
  const Icon = $derived(job === undefined ? Terminal : (icons.get(job.name) ?? Bookmark));
</script>

<span class="head">
  <span class="icon"><Icon size={20} /></span>
  <span class="grid min-w-0">
    <strong><bdi>{job === undefined ? t('recipes.ownCommand') : recipeTitle(job)}</bdi></strong>
    <span class="hint">{job === undefined ? t('recipes.ownCommandAbout') : recipeAbout(job)}</span>
  </span>
</span>

<style>
  .head {
    display: flex;
    align-items: start;
    gap: 12px;
    text-align: start;
    overflow-wrap: anywhere;
  }
  .icon {
    flex: none;
    display: grid;
    place-items: center;
    width: 40px;
    height: 40px;
    border-radius: 10px;
    background: var(--accent-wash);
    color: var(--accent-ink);
  }
  strong {
    font-size: 15px;
  }
</style>
