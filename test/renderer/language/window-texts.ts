import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse, type AST } from 'svelte/compiler';

const root = fileURLToPath(new URL('../../../', import.meta.url));
/** The UI, and the desktop app's own texts around it. */
const folders = ['src-renderer', 'src-main/hosts/electron'];

/** Attributes and props whose values users read. */
const visibleAttributes =
  /^(title|placeholder|alt|about|label|legend|note|caption|text|otherwise|failureTitle|aria-label)$/;
/** Elements whose content is code or styling rather than prose. */
const nonProseElements = /^(code|kbd|style|script)$/;
/** Names, commands and example input, which are the same in every language. */
const sameEverywhere =
  /^(Skein|Language \/ Sprache|V|GiB|&[a-z]+;|skein[ :].*|ffmpeg.*|\*\..*|settings\.json|name,size\nholiday,1200|photos|node_modules|nightly-backup|config\/colour|studio, fast|gpu, ram.*|command: .*|cwebp .*|\{stem\}.*)$/s;

export interface WindowTexts {
  /** The English source of every translated text, with a file that contains it. */
  readonly keys: ReadonlyMap<string, string>;
  /** Texts that are shown without translation. */
  readonly bare: readonly string[];
}

type Node = Readonly<Record<string, unknown>> & { readonly type: string };

export function windowTexts(): WindowTexts {
  const keys = new Map<string, string>();
  const bare: string[] = [];
  const files = folders.flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  );
  for (const file of files.filter((each) => /\.(svelte|ts)$/.test(each))) {
    const text = readFileSync(`${root}${file}`, 'utf8');
    const source = file.endsWith('.ts') ? `<script lang="ts">${text}</script>` : text;
    const parsed: AST.Root = parse(source, { modern: true });
    const add = (key: string): unknown => keys.has(key) || keys.set(key, file);
    visit([parsed.module, parsed.instance, parsed.fragment], add, (found) => bare.push(`${file}: ${found}`));
  }
  return { keys, bare };
}

function visit(value: unknown, add: (key: string) => void, reportBare: (text: string) => void): void {
  if (Array.isArray(value)) return value.forEach((each) => visit(each, add, reportBare));
  if (!isNode(value)) return;
  for (const key of keysIn(value)) add(key);
  for (const text of bareIn(value)) reportBare(text);
  if (value.type === 'RegularElement' && nonProseElements.test(String(value['name'])))
    return visit(value['attributes'], add, reportBare);
  for (const [name, child] of Object.entries(value)) if (name !== 'metadata') visit(child, add, reportBare);
}

const isNode = (value: unknown): value is Node => typeof value === 'object' && value !== null && 'type' in value;

/** Returns the translation keys of t`…` and `formatCount(3, 'task')`. */
function keysIn(node: Node): readonly string[] {
  if (node.type === 'TaggedTemplateExpression' && nameOf(node['tag']) === 't') {
    const { quasis } = node['quasi'] as { readonly quasis: readonly { readonly value: { readonly cooked: string } }[] };
    const parts = quasis.map(({ value }) => value.cooked);
    return [
      parts
        .reduce((text, part, at) => `${text}{${at}}${part}`)
        .replace(/\s+/g, ' ')
        .trim(),
    ];
  }
  if (node.type !== 'CallExpression' || nameOf(node['callee']) !== 'formatCount') return [];
  const [, one, many] = node['arguments'] as readonly ({ readonly value?: string } | undefined)[];
  return one?.value === undefined ? [] : [`{1} ${one.value}`, `{1} ${many?.value ?? `${one.value}s`}`];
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
