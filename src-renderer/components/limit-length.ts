import type { Attachment } from 'svelte/attachments';
import { t } from '../../shared/language/i18n.ts';

/** Keeps a form from being submitted while `text`, the field's value, is too long. `maxlength` would cut a paste without a word. */
export const limitLength =
  (text: string, max: number): Attachment<HTMLInputElement> =>
  (field) =>
    field.setCustomValidity(text.length > max ? t('app.reasonTooLong', { max }) : '');
