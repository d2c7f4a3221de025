/** Finder writes `ä` as a letter and an accent, and git and keyboards as one character. A Mac's disks take both for the same name. */
export const composesNames = process.platform === 'darwin';

/** macOS does not decompose these ranges, so they are as the user has typed them. See Apple's Technical Q&A QA1173. */
const decomposable = /[^\u{2000}-\u{2fff}\u{f900}-\u{faff}\u{2f800}-\u{2faff}]+/gu;

/** On macOS, the spelling that git gives a name. Elsewhere the two spellings are different names. */
export const composed = (text: string): string =>
  composesNames && /[^\0-\x7f]/.test(text) ? text.replace(decomposable, (run) => run.normalize('NFC')) : text;

/** On macOS, the spelling that Finder gives a name. */
export const decomposed = (text: string): string =>
  composesNames ? text.replace(decomposable, (run) => run.normalize('NFD')) : text;
