<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';

  interface Props {
    title: string;
    warning: string;
    allow: () => void;
    onclose: () => void;
  }
  /** Changes apply at once, so those that open the machine wide must not follow from a stray click or key. */
  const { title, warning, allow, onclose }: Props = $props();

  function confirm(): void {
    allow();
    onclose();
  }
</script>

<Dialog {title} {onclose}>
  <p>{warning}</p>
  <div class="flex justify-end gap-2">
    <button type="button" class="button" onclick={onclose}>{t('common.cancel')}</button>
    <button type="button" class="button button-primary" onclick={confirm}>{t('pairing.stepAllow')}</button>
  </div>
</Dialog>
