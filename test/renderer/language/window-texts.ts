import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse, type AST } from 'svelte/compiler';

const root = fileURLToPath(new URL('../../../', import.meta.url));
/** The pages, and what the desktop app says around them. */
const rooms = ['src-renderer', 'src-main/hosts/electron'];

/** What people read of an element or a part, besides its content. */
const readAttributes =
  /^(title|placeholder|alt|about|label|legend|note|caption|text|otherwise|failureTitle|aria-label)$/;
/** Their content is typed, or drawn. */
const notWords = /^(code|kbd|style|script)$/;
/** Names, commands and what is typed: the same in every language. */
const sameEverywhere =
  /^(Skein|Language \/ Sprache|V|GiB|&[a-z]+;|skein[ :].*|ffmpeg.*|\*\..*|settings\.json|name,size\nholiday,1200|photos|node_modules|nightly-backup|config\/colour|studio, fast|gpu, ram.*|command: .*|cwebp .*|\{stem\}.*)$/s;

export interface WindowTexts {
  /** The English of every text that is given in the reader's language, and a file that has it. */
  readonly keys: ReadonlyMap<string, string>;
  /** Texts that a page shows as they are. */
  readonly bare: readonly string[];
}

type Node = Readonly<Record<string, unknown>> & { readonly type: string };

export function windowTexts(): WindowTexts {
  const keys = new Map<string, string>();
  const bare: string[] = [];
  const files = rooms.flatMap((room) =>
    readdirSync(`${root}${room}`, { recursive: true, encoding: 'utf8' }).map((file) => `${room}/${file}`),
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

function visit(value: unknown, add: (key: string) => void, complain: (text: string) => void): void {
  if (Array.isArray(value)) return value.forEach((each) => visit(each, add, complain));
  if (!isNode(value)) return;
  for (const key of keysIn(value)) add(key);
  for (const text of bareIn(value)) complain(text);
  if (value.type === 'RegularElement' && notWords.test(String(value['name'])))
    return visit(value['attributes'], add, complain);
  for (const [name, child] of Object.entries(value)) if (name !== 'metadata') visit(child, add, complain);
}

const isNode = (value: unknown): value is Node => typeof value === 'object' && value !== null && 'type' in value;

/** What is looked up for t`…`, `phrase('…')` and `formatCount(3, 'task')`. */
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
  if (node.type === 'Attribute' && readAttributes.test(String(node['name'])))
    return [node['value']].flat().flatMap((part) => (isNode(part) ? wordsIn(part) : []));
  return node.type === 'Fragment' ? (node['nodes'] as readonly Node[]).flatMap(wordsIn) : [];
}

/** What a page shows of it without looking for it in another language, also where it chooses between texts. */
function wordsIn(node: unknown): readonly string[] {
  if (!isNode(node)) return [];
  if (node.type === 'ExpressionTag') return wordsIn(node['expression']);
  if (node.type === 'ConditionalExpression') return [node['consequent'], node['alternate']].flatMap(wordsIn);
  if (node.type === 'LogicalExpression') return [node['left'], node['right']].flatMap(wordsIn);
  const text = node.type === 'Text' ? node['data'] : node.type === 'Literal' ? node['value'] : '';
  return typeof text === 'string' && /\p{L}{2}/u.test(text) && !sameEverywhere.test(text.trim()) ? [text.trim()] : [];
}
