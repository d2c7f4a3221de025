<script lang="ts" module>
  import type { Answer, Question, QuestionItem } from '../../../shared/contract/questions.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';

  /** The question is about a folder that is never sent whole, such as the user's home. */
  const isAboutHome = ({ kind, items }: Question): boolean =>
    kind === 'folder' && items.some(({ canTravel }) => !canTravel);

  export const questionTitle = (question: Question): string =>
    ({
      folder: isAboutHome(question) ? t('newJob.askNamed') : t('newJob.askFolder'),
      ignored: t('newJob.askIgnored'),
      secrets: t('newJob.askSecrets'),
      variables: t('newJob.askSecrets'),
      profile: t('newJob.askProfile'),
    })[question.kind];
</script>

<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import {
    answersTo,
    answersToFolder,
    holdsOnce,
    subjectKey,
    subjectLabel,
  } from '../../../shared/contract/subjects.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { Answered } from '../../state/file-questions.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';

  /** One question about which files travel. The node remembers the answer for the folder, unless it holds only once. */
  interface Props {
    question: Question;
    /** The schedule, watch or workflow step that asks. */
    plan?: number;
    onanswered: (answered: Answered) => void;
    oncancel?: () => void;
  }
  const { question, plan, onanswered, oncancel }: Props = $props();
  const app = useApp();
  const operation = new Operation();
  const ticked = new SvelteSet<string>();
  const isTicked = ({ subject }: QuestionItem): boolean => ticked.has(subjectKey(subject));

  function sizeOf({ files, bytes, hasMore }: QuestionItem): string {
    const size = `${t('common.fileCount', { count: files })}, ${formatBytes(bytes)}`;
    return hasMore ? t('newJob.moreThan', { size }) : size;
  }

  function tick({ subject }: QuestionItem, on: boolean): void {
    if (on) ticked.add(subjectKey(subject));
    else ticked.delete(subjectKey(subject));
  }

  async function store(answers: Answer[]): Promise<void> {
    if (plan === undefined) await app.client.files.storeAnswers({ folder: question.folder, answers });
    else await app.client.plans.answer({ selector: String(plan), answers });
  }

  async function answer(answers: Answer[]): Promise<void> {
    if (plan === undefined && holdsOnce(question, answers)) return onanswered('once');
    if (!(await operation.run(() => store(answers)))) return;
    app.questions.revision += 1;
    onanswered('remembered');
  }

  function whatIsRemembered({ kind, isWide, offersOnDemand, items: [first] }: Question): string {
    if (kind === 'profile') return t('newJob.profileIsRemembered');
    if (kind !== 'folder' || first === undefined) return t('newJob.answerIsRemembered');
    const program = subjectLabel(first.subject);
    const named = offersOnDemand
      ? t('newJob.machinesAreRemembered', { program })
      : t('newJob.namedIsRemembered', { program });
    if (!first.canTravel) return named;
    if (isWide !== true) return `${t('newJob.wholeIsRemembered')} ${named}`;
    return `${plan === undefined ? t('newJob.wholeHoldsOnce') : t('newJob.wholeHoldsForPlan')} ${named}`;
  }
</script>

{#snippet described(item: QuestionItem)}
  <span class="min-w-0 grow">
    <code>{item.label}</code>
    {#if question.kind !== 'folder' && item.examples.length > 0}<span class="hint block truncate">
        {item.examples.join(', ')}
      </span>{/if}
  </span>
  {#if !('name' in item.subject)}<span class="hint flex-none">{sizeOf(item)}</span>{/if}
{/snippet}

<div class="grid grid-cols-1 gap-3">
  <p>{translated(question.reason)}</p>
  {#if isAboutHome(question)}<p>{t('newJob.homeIsNeverSent', { field: t('newJob.sharedInputs') })}</p>
  {:else}<ul class="items">
      {#each question.items as item (subjectKey(item.subject))}
        <li>
          {#if question.kind === 'folder'}<div class="item">{@render described(item)}</div>
          {:else}<label class="item">
              <input
                type="checkbox"
                checked={isTicked(item)}
                disabled={!item.canTravel}
                onchange={(event) => tick(item, event.currentTarget.checked)}
              />{@render described(item)}
            </label>{/if}
        </li>
      {/each}
    </ul>{/if}
  {#if question.kind === 'folder'}<p>{t('newJob.riskOfNamed')}</p>{/if}
  {#if operation.failure}<FailureCard title={t('newJob.answerFailed')} failure={operation.failure} />{/if}
  <div class="flex flex-wrap items-center justify-end gap-2">
    <p class="hint w-full">{whatIsRemembered(question)}</p>
    {#if oncancel}<button type="button" class="button" disabled={operation.busy} onclick={oncancel}>
        {t('common.cancel')}
      </button>{/if}
    {#if question.kind === 'folder'}
      {#if question.offersOnDemand}<button
          type="button"
          class="button button-primary"
          disabled={operation.busy}
          onclick={() => void answer(answersToFolder(question, 'on-demand'))}
        >
          {t('newJob.useOnDemand')}
        </button>{/if}
      <button
        type="button"
        class="button"
        disabled={operation.busy}
        onclick={() => void answer(answersToFolder(question, 'named'))}
      >
        {t('newJob.sendOnlyNamed')}
      </button>
      {#if !isAboutHome(question)}<button
          type="button"
          class={['button', !question.offersOnDemand && 'button-primary']}
          disabled={operation.busy}
          onclick={() => void answer(answersToFolder(question, 'project'))}
        >
          {t('newJob.sendWholeFolder')}
        </button>{/if}
    {:else}
      <button
        type="button"
        class="button button-primary"
        disabled={operation.busy}
        onclick={() => void answer(answersTo(question.items, isTicked))}
      >
        {t('newJob.sendTicked', { count: question.items.filter(isTicked).length })}
      </button>
    {/if}
  </div>
</div>

<style>
  .items {
    max-height: 40vh;
    overflow-y: auto;
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }
  li + li {
    border-block-start: 1px solid var(--line);
  }
  .item {
    display: flex;
    align-items: baseline;
    gap: 10px;
    padding: 8px 12px;
  }
  input {
    flex: none;
    translate: 0 3px;
  }
  code {
    overflow-wrap: anywhere;
  }
</style>
