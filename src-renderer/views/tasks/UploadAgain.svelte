<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import type { Submission } from '../../../shared/contract/submission.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import type { PickedEntry } from '../../state/chosen-files.ts';
  import { acceptDrops } from '../../state/drop-target.ts';
  import { JobInputFiles } from '../../state/job-input-files.svelte.ts';
  import ChosenFiles from './ChosenFiles.svelte';

  interface Props {
    submission: Submission;
    submit: (submission: Submission) => Promise<void>;
    onclose: () => void;
  }
  /** A browser cannot read files again by itself, so the user chooses them once more. */
  const { submission, submit, onclose }: Props = $props();
  const app = useApp();
  const files = new JobInputFiles();

  async function take(chosen: readonly PickedEntry[]): Promise<void> {
    files.leave(app.client);
    const taken = await files.take(app.node, chosen);
    if (taken === null) return;
    // Choosing only the repaired files is enough.
    const names = new Set(files.names);
    const globs = submission.each?.type === 'files' ? submission.each.globs.filter((name) => names.has(name)) : [];
    await submit({ ...submission, cwd: taken.folder, ...(globs.length > 0 && { each: { type: 'files', globs } }) });
  }

  // The window would otherwise start a new job with the files.
  $effect(() =>
    acceptDrops(window, {
      capture: true,
      ondrop: (dropped) => void app.notices.attempt(async () => take(await dropped)),
    }),
  );
</script>

<Dialog
  title={t('jobs.chooseAgainTitle')}
  onclose={() => {
    files.clear();
    onclose();
  }}
>
  <p>{t('jobs.chooseAgainHint')}</p>
  <ChosenFiles
    {files}
    isUsed={false}
    ontake={(chosen) => void app.notices.attempt(() => take(chosen))}
    onleave={() => files.leave(app.client)}
  />
</Dialog>
