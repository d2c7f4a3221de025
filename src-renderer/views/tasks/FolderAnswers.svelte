<script lang="ts">
  import type { Answer, FolderAnswers } from '../../../shared/contract/questions.ts';
  import { subjectLabel } from '../../../shared/contract/subjects.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';

  /** What Skein remembers about the files of a folder, and a way to be asked again. */
  const { remembered }: { remembered: FolderAnswers } = $props();
  const app = useApp();

  function sentences({ answers, paths = [] }: FolderAnswers): string {
    const { true: aboutFolder = [], false: parts = [] } = Object.groupBy(
      answers,
      ({ subject }) => `${subject.type === 'folder'}` as const,
    );
    const forPrograms = aboutFolder.filter(({ subject }) => 'program' in subject);
    const whole = aboutFolder.find((answer) => !forPrograms.includes(answer));
    const { true: onDemand, false: onlyNamed } = Object.groupBy(
      forPrograms,
      ({ workers }) => `${workers === 'on-demand'}` as const,
    );
    const names = (some: readonly Answer[]): string =>
      formatNameSummary(some.map(({ subject }) => subjectLabel(subject)));
    const labelled = [
      ...parts.map(({ subject, travels }) => ({ label: subjectLabel(subject), travels })),
      ...paths.map(({ path, travels, isOnce }) => ({
        label: isOnce === true ? t('newJob.answeredOnce', { path }) : path,
        travels,
      })),
    ];
    const { true: travelling, false: staying } = Object.groupBy(labelled, ({ travels }) => `${travels}` as const);
    const labels = (some: typeof labelled): string => formatNameSummary(some.map(({ label }) => label));
    return [
      ...(whole ? [whole.travels ? t('newJob.answeredWholeFolder') : t('newJob.answeredAskEach')] : []),
      ...(onDemand ? [t('newJob.answeredOnDemand', { names: names(onDemand) })] : []),
      ...(onlyNamed ? [t('newJob.answeredOnlyNamed', { names: names(onlyNamed) })] : []),
      ...(travelling ? [t('newJob.answeredTravels', { names: labels(travelling) })] : []),
      ...(staying ? [t('newJob.answeredStays', { names: labels(staying) })] : []),
    ].join(' ');
  }

  async function forget(): Promise<void> {
    await app.notices.attempt(() => app.client.files.forgetAnswers({ folder: remembered.folder }));
    app.questions.revision += 1;
  }
</script>

<p class="hint wrap-anywhere">
  {t('newJob.yourAnswers')}
  {sentences(remembered)}
  <button type="button" class="link" onclick={() => void forget()}>{t('newJob.askAgain')}</button>
</p>
