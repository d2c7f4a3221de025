/** A Vite plugin that writes `licenses.md`. Vite's own lists a package without a text if that has no licence file. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';

const root = fileURLToPath(new URL('../..', import.meta.url));
/** A shorter licence file only names or links its licence. */
const fullTextCharsMin = 500;
/** The MPL requires saying where the sources are. */
const heading =
  '# Licences\n\nSkein bundles these packages. The source of each is in the npm registry, under its name and version.';

/** `stylesheets` names the packages that reach the bundle as CSS. Fails the build if a licence's text is missing. */
export const bundledLicences = (stylesheets: readonly string[] = []): Plugin => ({
  name: 'bundled-licences',
  generateBundle(_, bundle) {
    const modules = Object.values(bundle).flatMap((chunk) => (chunk.type === 'chunk' ? chunk.moduleIds : []));
    const files = [...modules, ...stylesheets.map((name) => join(root, 'node_modules', name, 'package.json'))];
    const packages = Map.groupBy(
      files,
      (file) => /^[^\0]*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0],
    );
    const sections = [...packages].flatMap(([folder, own]) => (folder === undefined ? [] : [sectionOf(folder, own)]));
    if (sections.length === 0) return;
    const apache = sections.some((section) => section.includes(seeApache))
      ? [`## Apache License 2.0\n\n${readFileSync(join(root, 'assets', 'LICENSE-apache'), 'utf8')}`]
      : [];
    const source = [heading, ...new Set(sections.sort()), ...apache].join('\n\n');
    this.emitFile({ type: 'asset', fileName: 'licenses.md', source: `${source}\n` });
  },
});

const seeApache = 'Used under the Apache License 2.0, which is at the end of this file.';

function sectionOf(folder: string, files: readonly string[]): string {
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8').trim();
  const { name, version, license = '' } = JSON.parse(read('package.json')) as Record<string, string | undefined>;
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[cs]e|copying|notice)/i.test(file))
    .map(read);
  if (!texts.some((text) => text.length >= fullTextCharsMin)) {
    if (!license.includes('Apache-2.0'))
      throw new Error(`${name} is bundled, but has no text of its licence (${license})`);
    texts.push(seeApache);
  }
  return [`## ${name} ${version} ${license}`.trim(), ...texts, ...new Set(files.flatMap(copyrightHeader))].join('\n\n');
}

/** A file may be under another licence than its package, and say so in a comment that bundling drops. */
function copyrightHeader(file: string): string[] {
  if (!/\.[cm]?js$/.test(file)) return [];
  const [, header = ''] =
    /^(?:["']use strict["'];\s*)?((?:\/\/.*\r?\n)+|\/\*[^]*?\*\/)/.exec(readFileSync(file, 'utf8')) ?? [];
  return /copyright/i.test(header) ? [header.replaceAll(/^ ?(\/\/|\/\*[*!]?|\*\/?) ?/gm, '').trim()] : [];
}
