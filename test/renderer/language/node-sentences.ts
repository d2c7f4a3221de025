import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { parse } from 'yaml';
import { sentencesIn } from '../../../shared/language/sentence-translator.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Folders and files whose strings never reach the UI: they are for the log, the disk, the wire or a terminal. */
const nonUiFiles =
  /^shared\/language\/|^src-main\/(hosts|wire|ports|os\/read-list-file|windows\/(win32|code-page))|^src-main\/core\/(state-machine\/snapshot|levels\/)|^src-main\/adapters\/(disk\/journal|disk\/segment|disk\/process-lock|process\/(libc|posix-spawn|logind|bubblewrap|battery|graphics|sleep-inhibitor))|^src-main\/swarm\/(verification-words|signed-records)\.ts|contract\/desktop|firewall-rules|(bulk-connection|rpc-server|wait-queue|(blob|mail|transfer)-protocol|recovery-rpc)\.ts$/;
/** Calls whose string arguments are for the log, for internal use or for another machine. */
const nonUiCalls =
  /^(assert|malformed|corrupt|assertNever|new (Error|RegExp|AssertionError|Map)|.*\.(warn|info|debug|error|trace|abort|close|update|func|exec|startsWith|includes|regex|from|of|addEventListener|describe))$/;

/** Strings that contain spaces but are not prose: names of files and messages, lists of executables, and shell commands. */
const notProse =
  /^(--why=|\/usr\/|\/\{1\} \(deleted\)|skein-pairing|exec |r\{1\}=|\.\{1\} |\(\?:|(lock|message) \{1\}\/|(result|received|delivered|private list of) \{1\}[^a-z]*$|(sh|python|env|make|awk|blender) \w+ |Not in this archive|month on the last)/;

/** Returns every sentence or sentence fragment in the sources of the node process and the contract, with its file. */
export function nodeSentences(): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const files = ['src-main', 'shared'].flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  );
  for (const file of files) {
    if (!file.endsWith('.ts') || file.endsWith('.d.ts') || nonUiFiles.test(file)) continue;
    const source = ts.createSourceFile(file, readFileSync(`${root}${file}`, 'utf8'), ts.ScriptTarget.Latest, true);
    for (const text of textsIn(source)) for (const one of sentencesOf(text)) if (!found.has(one)) found.set(one, file);
  }
  for (const text of savedJobTexts()) found.set(text, 'examples/jobs');
  return found;
}

/** The descriptions of the saved jobs that ship with Skein, and of their fields. */
const savedJobTexts = (): readonly string[] =>
  readdirSync(`${root}examples/jobs`).flatMap((name) => {
    const job = parse(readFileSync(`${root}examples/jobs/${name}`, 'utf8')) as SavedJob;
    return [job, ...Object.values(job.fields ?? {})].flatMap(({ about }) => about ?? []);
  });

interface SavedJob {
  readonly about?: string;
  readonly fields?: Readonly<Record<string, { readonly about?: string }>>;
}

function textsIn(source: ts.SourceFile): readonly string[] {
  const texts: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isImportDeclaration(node) || (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node))) return;
    if (ts.isPropertyAssignment(node) && /^(help|flag)$/.test(node.name.getText(source))) return;
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) {
      const name = `${ts.isNewExpression(node) ? 'new ' : ''}${node.expression.getText(source)}`;
      if (nonUiCalls.test(name)) return;
    }
    const text = isText(node) && !isText(node.parent) ? textOf(node) : '';
    if (text !== '') texts.push(text);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return texts;
}

/** Whether the node is a string, a template, or a concatenation that includes one. */
const isText = (node: ts.Node): boolean =>
  ts.isStringLiteralLike(node) ||
  ts.isTemplateExpression(node) ||
  (ts.isBinaryExpression(node) &&
    node.operatorToken.kind === ts.SyntaxKind.PlusToken &&
    (isText(node.left) || isText(node.right)));

function textOf(node: ts.Node): string {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node))
    return node.head.text + node.templateSpans.map(({ literal }) => `{0}${literal.text}`).join('');
  return ts.isBinaryExpression(node) && isText(node) ? `${textOf(node.left)}${textOf(node.right)}` : '{0}';
}

/**
 * Splits a string into sentences, keeping only those with a space between words; the others are names or contract
 * values. A placeholder followed by a capital letter counts as a sentence of its own.
 */
const sentencesOf = (text: string): readonly string[] =>
  sentencesIn(
    text
      .replace(/(?<=[\p{L}”][.!?])(?=\{0\})/gu, ' ')
      .replace(/(?<=\{0\}) (?=\p{Lu}\p{Ll}* )/gu, '. ')
      .replace(/(?<=\{0\}\.)(?=\{0\}\. )/g, ' '),
  )
    .map((sentence) => numbered(sentence.trim().replace(/^[,;:] /, '')))
    .filter(
      (sentence) =>
        /\p{L}{2}/u.test(sentence.replaceAll(/\{\d\}/g, '')) && sentence.includes(' ') && !notProse.test(sentence),
    );

function numbered(text: string): string {
  let count = 0;
  return text.replaceAll('{0}', () => `{${(count += 1)}}`);
}
