/**
 * The programs that ordinarily read only the files that their arguments name. A program does not belong here if it looks for
 * settings beside its files, as formatters do, or follows references in them, as Pandoc and FFmpeg do. Nor does
 * one whose own language opens files: `sed 'r other'` goes on silently if that file is missing.
 */
import { tokenizeScript, type CommandWord } from '../common/command-words/command-tokenizer.ts';
import { isPosixShell, shellOperand } from '../common/shell-scripts.ts';

const namesIn = (...lines: string[]): string[] => lines.flatMap((line) => line.split(' '));

const checksummers = namesIn('b2sum b3sum cksum md5 md5sum sha1sum sha224sum sha256sum sha384sum sha512sum shasum');
const searchers = namesIn('grep egrep fgrep zgrep');

const programs: ReadonlySet<string> = new Set([
  ...checksummers,
  ...searchers,
  ...namesIn(
    // Compression.
    'gzip gunzip zcat pigz bzip2 bunzip2 bzcat xz unxz xzcat zstd unzstd zstdcat lz4 brotli',
    // Text.
    'cat tac head tail sort uniq cut paste join comm tr wc nl rev fold fmt shuf jq cmp diff tee',
    'base64 od xxd iconv dos2unix unix2dos file stat',
    // Files.
    'cp mv rm mkdir rmdir touch chmod',
    // Sound, pictures and PDF.
    'lame flac oggenc opusenc cwebp dwebp gif2webp avifenc cjxl cjpeg jpegtran jpegoptim optipng oxipng pngquant gifsicle',
    'pdfinfo pdftotext pdftoppm pdfimages pdfunite pdfseparate',
    // These read no files of the user's.
    'echo printf true false exit sleep seq date pwd printenv uname hostname whoami id uptime nproc df free',
  ),
]);

/** The options with which such a program finds further files by itself. */
const searchingOptions = new Map<string, RegExp>([
  ...checksummers.map((name) => [name, /^(-[a-z]*c[a-z]*|--check)$/] as const),
  ...searchers.map(
    (name) => [name, /^(-[a-zA-Z]*[rRd][a-zA-Z]*|--(dereference-)?recursive|--directories.*)$/] as const,
  ),
  ...['sort', 'wc'].map((name) => [name, /^--files0-from/] as const),
  ...['zstd', 'unzstd', 'xz', 'unxz'].map((name) => [name, /^--(filelist|files)/] as const),
  ['file', /^(-[a-zA-Z]*f|--files-from)/],
]);

export const isNamedFileProgram = (program: string): boolean => programs.has(withoutSystemFolder(program));

/**
 * Whether a command is one of these programs, or a `sh -c` of only those, without wildcards or expansions. It may still name a
 * folder, and read what is in that.
 */
export function readsOnlyNamedFiles(argv: readonly string[]): boolean {
  const [program = ''] = argv;
  if (!isPosixShell(program)) return isPlainCall(program, argv.slice(1));
  const { at, isInline } = shellOperand(argv, 0);
  const script = argv[at];
  if (!isInline || script === undefined || hasExpansion(script)) return false;
  const words = tokenizeScript(script, 'posix');
  return words.every(
    ({ role, text }, index) =>
      role !== 'glob' && role !== 'script' && (role !== 'program' || isPlainCall(text, argumentsAfter(words, index))),
  );
}

const withoutSystemFolder = (program: string): string => program.replace(/^(\/usr)?\/bin\/|\.exe$/g, '');

function isPlainCall(program: string, args: readonly string[]): boolean {
  const searching = searchingOptions.get(withoutSystemFolder(program));
  return isNamedFileProgram(program) && !args.some((arg) => searching?.test(arg));
}

function argumentsAfter(words: readonly CommandWord[], program: number): readonly string[] {
  const next = words.findIndex(({ role }, index) => index > program && role === 'program');
  return words.slice(program + 1, next < 0 ? undefined : next).map(({ text }) => text);
}

/** Whether the shell makes words that the script does not spell out. The tokenizer itself marks `*` and `?`. */
function hasExpansion(script: string): boolean {
  const withoutLiterals = script.replace(/\\[^]|'[^']*'|("(?:\\[^]|[^"\\])*")/g, '$1');
  return /[$`[]|\{[^{}]*(,|\.\.)/.test(withoutLiterals);
}
