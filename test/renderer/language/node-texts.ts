import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Folders and files whose strings never reach the UI: they are for the log, the disk, the wire, a terminal or the manual. */
const nonUiFiles =
  /^src-main\/(hosts|wire|ports|formats\/(records|host-records|home-contents)|adapters\/process\/(folder-scan|sandbox-programs)|os\/(read-list-file|linux-remedies|libc|libsystem)|windows\/(win32|code-page|power|stored-path))|^src-main\/core\/(state-machine\/snapshot|levels\/|delivery\/file-fate)|^src-main\/adapters\/(disk\/journal|disk\/segment|disk\/process-lock|process\/(posix-spawn|logind|bubblewrap|battery|mac-memory|graphics|sleep-inhibitor|resolver-settings|task-network))|^src-main\/swarm\/(verification-words|signed-records|departures)\.ts|libreoffice\.ts|contract\/desktop|view\/consent-rules|firewall-rules|(bulk-connection|rpc-server|wait-queue|blob-protocol|python-imports)\.ts$/;
/** Calls whose string arguments are for the log, for internal use or for another machine. */
const nonUiCalls =
  /^(assert|malformed|corrupt|assertNever|new (Error|RegExp|AssertionError|Map)|.*\.(warn|info|debug|error|trace|abort|close|update|func|exec|startsWith|includes|regex|from|of|addEventListener|describe))$/;

/** Strings that contain spaces but are not prose: names of files and messages, lists of executables, and shell commands. */
const notProse =
  /^((Basic|HTTP|file|duration) \{0\}(\n|$)|--why=|\/usr\/|Library\/(Application Support\/\w+|Mobile Documents)$|\/\{0\} \(deleted\)| ?\(appended part\)$|skein-pairing|echo "\$|exec |r\{0\}=|\.\{0\} |\(\?:|(lock|message) \{0\}\/|(result|received|delivered|private list of) \{0\}[^a-z]*$|(sh|python|env|make|awk|blender|xargs|node|wine) \w+ |\. source |r rscript |echo printf |Not in this archive|month on the last|caused by|\{dir\}|\(from |\{0\} (min|\(failed\))$|skein: |sh -c |python -m |sys_platform |\(\{0\}\) and \(|@echo |cd \.$|<\w+ xmlns=|chcp |(set|call) "|for %%|import (\{0\}$|site;)|(Linux|macOS|Windows) (x|arm)64$)/;

/** Files whose strings are all names of programs or folders. */
const tablesOfNames = /\/(named-file-programs|known-folders|wide-folders)\.ts$/;

/** The message ids that the node's sources use, and the prose in them that has no id. */
export function nodeTexts(): { readonly used: ReadonlySet<string>; readonly bare: readonly string[] } {
  const used = new Set<string>();
  const bare: string[] = [];
  const files = ['src-main', 'shared'].flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  );
  for (const file of files) {
    if (!file.endsWith('.ts') || file.endsWith('.d.ts') || file.startsWith('shared/language/')) continue;
    const code = readFileSync(`${root}${file}`, 'utf8');
    for (const id of code.match(/(?<=')[a-zA-Z]+[.][a-zA-Z0-9]+(?=')/g) ?? []) used.add(id);
    if (nonUiFiles.test(file) || tablesOfNames.test(file)) continue;
    const texts = textsIn(ts.createSourceFile(file, code, ts.ScriptTarget.Latest, true));
    bare.push(...texts.filter(isProse).map((text) => `${file}: ${text}`));
  }
  return { used, bare };
}

function textsIn(source: ts.SourceFile): readonly string[] {
  const texts: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isImportDeclaration(node) || (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node))) return;
    if (ts.isPropertyAssignment(node) && /^(help|flag|installation)$/.test(node.name.getText(source))) return;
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

/** A string without a space between words is a name or a value of the contract. */
function isProse(text: string): boolean {
  const words = text.trim().replace(/^[,;:] /, '');
  return /\p{L}{2}/u.test(words) && words.includes(' ') && !notProse.test(words);
}
