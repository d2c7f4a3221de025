/** A structured clone of a `Message` has lost its class, by which messages are recognised. */
import type { Failure } from '../../../shared/domain/failure.ts';
import { mapValues, messageOf, type Text } from '../../../shared/language/message.ts';
import type { ViewFlaw } from '../../ports/file-view.ts';

export const restoreFailure = (failure: Failure): Failure => ({
  ...failure,
  message: restoreText(failure.message),
  ...(failure.hint !== undefined && { hint: restoreText(failure.hint) }),
});

export const restoreFlaw = (flaw: ViewFlaw): ViewFlaw => ({
  ...flaw,
  reason: restoreText(flaw.reason),
  ...(flaw.remedy !== undefined && { remedy: restoreText(flaw.remedy) }),
});

const restorePart = (part: Text | number): Text | number => (typeof part === 'number' ? part : restoreText(part));

function restoreText(text: Text): Text {
  if (typeof text === 'string') return text;
  const { form } = text;
  if (form.type === 'catalog') return messageOf({ ...form, values: mapValues(form.values, restorePart) });
  if (form.type === 'list') return messageOf({ ...form, parts: form.parts.map(restorePart) });
  return messageOf(form.type === 'capitalized' ? { ...form, of: restoreText(form.of) } : form);
}
