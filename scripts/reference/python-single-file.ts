import { readFileSync } from 'node:fs';

/** Skein 0.2 told users to copy this file into their projects, so it must work on its own. */
export const pythonSingleFile = new URL('../../examples/python/skein.py', import.meta.url);

const header = `# Generated from python/skein by “npm run reference”: the client in one file, without the executor. Copy it into your project.\n`;

/** Joins `client.py` and the modules that it imports, each after those that it needs. */
export function renderPythonSingleFile(): string {
  const bodies = new Map<string, string>();
  const imports = new Set<string>();
  const add = (name: string): string => {
    const source = readFileSync(new URL(`../../python/skein/${name}.py`, import.meta.url), 'utf8');
    const docstring = source.slice(0, source.indexOf('from __future__'));
    const body = source
      .slice(docstring.length)
      .replaceAll(/^(?:from \.(\w+)|from|import) .*\n/gm, (line, own?: string) => {
        if (own === undefined) imports.add(line);
        else if (!bodies.has(own)) add(own);
        return '';
      });
    bodies.set(name, body.trim());
    return docstring;
  };
  const docstring = add('client');
  return `${header}${docstring}${[...imports].sort().join('')}\n${[...bodies.values()].join('\n\n\n')}\n`;
}
