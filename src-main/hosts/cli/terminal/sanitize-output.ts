import { escapeControls } from '../../../../shared/domain/escape-controls.ts';
import { colourMarker } from './terminal-colours.ts';

/** Escapes all terminal control characters in part of a line, except for Skein's own colour codes. */
export const sanitizeCell = (text: string): string =>
  text
    .split(colourMarker)
    .map((part) => escapeControls(part))
    .join(colourMarker);

/**
 * Like `sanitizeCell`, but turns colour markers into real escape codes and keeps line breaks. Continuation lines are
 * indented so that text from other machines cannot pass for a Skein message.
 */
export const sanitizeForTerminal = (text: string): string =>
  text
    .split(colourMarker)
    .map((part) => escapeControls(part, '\n').replaceAll('\n', '\n  '))
    .join('\u001B[');
