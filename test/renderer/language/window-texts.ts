import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse, type AST } from 'svelte/compiler';

const root = fileURLToPath(new URL('../../../', import.meta.url));
/** The UI, and the desktop app's own texts around it. */
const folders = ['src-renderer', 'src-main/hosts/electron', 'shared/notifications'];
/** Labels that both of them use. */
const sharedFiles = ['shared/contract/machine-status-labels.ts', 'shared/contract/job-title.ts'];

/** Attributes and props whose values users read. */
const visibleAttributes =
  /^(title|placeholder|alt|about|label|legend|note|caption|text|otherwise|failureTitle|aria-label)$/;
/** Elements whose content is code or styling rather than prose. */
const nonProseElements = /^(code|kbd|style|script)$/;
/** Names, commands and example input, which are the same in every language. */
const sameEverywhere =
  /^(Skein|Language \/ Sprache|V|GiB|&[a-z]+;|skein[ :].*|ffmpeg.*|\*\..*|settings\.json|name,size\nholiday,1200|lr=.*|inbox\/.*|photos|node_modules|nightly-backup|config\/colour|studio, fast|gpu, ram.*|command: .*|cwebp .*|\{stem\}.*)$/s;

/** A call of `t`. */
interface MessageUse {
  readonly file: string;
  readonly id: string;
  /** The names of the values passed, sorted. */
  readonly values: readonly string[];
}

export interface WindowTexts {
  readonly uses: readonly MessageUse[];
  /** Texts that are shown without translation. */
  readonly bare: readonly string[];
}

type Node = Readonly<Record<string, unknown>> & { readonly type: string };

export function windowTexts(): WindowTexts {
  const uses: MessageUse[] = [];
  const bare: string[] = [];
  const files = folders.flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  );
  for (const file of [...files, ...sharedFiles].filter((each) => /\.(svelte|ts)$/.test(each))) {
    const text = readFileSync(`${root}${file}`, 'utf8');
    const source = file.endsWith('.ts') ? `<script lang="ts">${text}</script>` : text;
    const parsed: AST.Root = parse(source, { modern: true });
    visit([parsed.module, parsed.instance, parsed.fragment], false, (node, isCode) => {
      if (node.type === 'CallExpression' && nameOf(node['callee']) === 't') uses.push(messageUse(file, node));
      if (!isCode) bare.push(...bareIn(node).map((found) => `${file}: ${found}`));
    });
  }
  return { uses, bare };
}

function visit(value: unknown, isCode: boolean, onNode: (node: Node, isCode: boolean) => void): void {
  if (Array.isArray(value)) return value.forEach((each) => visit(each, isCode, onNode));
  if (!isNode(value)) return;
  onNode(value, isCode);
  const holdsCode = value.type === 'RegularElement' && nonProseElements.test(String(value['name']));
  for (const [name, child] of Object.entries(value))
    if (name !== 'metadata') visit(child, isCode || (holdsCode && name === 'fragment'), onNode);
}

const isNode = (value: unknown): value is Node => typeof value === 'object' && value !== null && 'type' in value;

function messageUse(file: string, call: Node): MessageUse {
  const [id, values] = call['arguments'] as readonly (Node | undefined)[];
  const properties = (values?.['properties'] ?? []) as readonly Node[];
  return { file, id: String(id?.['value']), values: properties.map(({ key }) => String(nameOf(key))).sort() };
}

const nameOf = (node: unknown): unknown => (isNode(node) ? node['name'] : undefined);

function bareIn(node: Node): readonly string[] {
  if (node.type === 'Attribute' && visibleAttributes.test(String(node['name'])))
    return [node['value']].flat().flatMap((part) => (isNode(part) ? literalTextsIn(part) : []));
  return node.type === 'Fragment' ? (node['nodes'] as readonly Node[]).flatMap(literalTextsIn) : [];
}

/** Returns the literal texts that a node shows untranslated, including those in conditional branches. */
function literalTextsIn(node: unknown): readonly string[] {
  if (!isNode(node)) return [];
  if (node.type === 'ExpressionTag') return literalTextsIn(node['expression']);
  if (node.type === 'ConditionalExpression') return [node['consequent'], node['alternate']].flatMap(literalTextsIn);
  if (node.type === 'LogicalExpression') return [node['left'], node['right']].flatMap(literalTextsIn);
  const text = node.type === 'Text' ? node['data'] : node.type === 'Literal' ? node['value'] : '';
  return typeof text === 'string' && /\p{L}{2}/u.test(text) && !sameEverywhere.test(text.trim()) ? [text.trim()] : [];
}
