/** Matches characters that control a terminal, end a line or change the text direction. */
const controls = /[\p{Cc}\u2028\u2029\u202A-\u202E\u2066-\u2069]/gu;
const pictures = 0x2400;
const deletePicture = '\u2421';

/**
 * Makes untrusted text safe to display: control characters become their control pictures, such as ␛, or U+FFFD if there
 * is none. Characters in `keep` are left unchanged.
 */
export const escapeControls = (text: string, keep = ''): string =>
  text.replace(controls, (found) => {
    if (keep.includes(found)) return found;
    const code = found.charCodeAt(0);
    return code < 0x20 ? String.fromCharCode(pictures + code) : code === 0x7f ? deletePicture : '\uFFFD';
  });

/** Replaces control characters in JSON with escape sequences, so that it is safe to print on a terminal. */
export const escapeJsonControls = (json: string): string =>
  json.replace(controls, (found) =>
    found === '\n' ? found : `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
