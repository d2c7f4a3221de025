/**
 * On macOS, converts the file names in a project's plan to composed Unicode (NFC), as git does. Finder stores names
 * decomposed, and on a worker those would not match the names in the project's scripts and ignore files.
 */
import { composed, composesNames } from '../../../../os/composed-names.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { filesOfPlan } from './planned-files.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** A word is anything between spaces and ASCII punctuation. */
const wordPattern = /[^\0-/:-@[-`{-\x7f]+/g;

/** Returns the plan unchanged on other systems, and for a job that is not a project. */
export function withComposedNames(plan: SubmissionPlan): SubmissionPlan {
  const { spec, workspace, projectList, long } = plan;
  if (!composesNames || spec.workdir === undefined || workspace === undefined) return plan;
  const names = [...plan.shared, ...filesOfPlan(plan)].map(({ path }) => path);
  const composeText = wordComposerFor([...names, ...(plan.unsent ?? []), ...spec.outputs]);
  const { exclude, git, nested } = workspace.ignore;
  return {
    ...plan,
    shared: plan.shared.map(composedEntry),
    items: plan.items.map((item) => composedItem(item, composeText)),
    long: long?.type === 'lines' ? { ...long, text: composeText(long.text) } : long,
    folders: plan.folders?.map(composedEntry) ?? [],
    namedPaths: new Set([...plan.namedPaths].map(composed)),
    ...(projectList && { projectList: { ...projectList, named: new Set([...projectList.named].map(composed)) } }),
    workspace: {
      ...workspace,
      setupDir: composed(workspace.setupDir),
      ignore: {
        exclude: exclude.map(composed),
        git: git.map(composed),
        nested: nested?.map((repository) => ({ path: composed(repository.path), git: repository.git.map(composed) })),
      },
    },
    spec: {
      ...spec,
      argv: spec.argv.map(composeText),
      env: mapValues(spec.env, composeText),
      outputs: spec.outputs.map(composed),
      workdir: composed(spec.workdir),
      ...(spec.stdoutTo !== undefined && { stdoutTo: composed(spec.stdoutTo) }),
      ...(spec.setup !== undefined && { setup: composeText(spec.setup) }),
    },
  };
}

/** Returns a function that composes, in any text, the words that occur decomposed in these paths. The rest stays as it was typed. */
function wordComposerFor(paths: readonly string[]): (text: string) => string {
  const decomposedWords = new Set(
    paths.filter((path) => composed(path) !== path).flatMap((path) => path.match(wordPattern) ?? []),
  );
  return (text) => {
    if (decomposedWords.size === 0) return text;
    return text.replace(wordPattern, (word) => (decomposedWords.has(word) ? composed(word) : word));
  };
}

function composedEntry<Entry extends SelectedEntry>(entry: Entry): Entry {
  const path = composed(entry.path);
  if (entry.type === 'link') return { ...entry, path, target: composed(entry.target) };
  return path === entry.path ? entry : { ...entry, path };
}

function composedItem(item: PlannedItem, composeText: (text: string) => string): PlannedItem {
  const { file, sentAs, line, named, namedFiles, folders } = item;
  return {
    ...item,
    file: file && composedEntry(file),
    line: line && composeText(line),
    ...(sentAs !== undefined && { sentAs: composed(sentAs) }),
    ...(named && { named: mapValues(named, composeText) }),
    ...(namedFiles && { namedFiles: namedFiles.map(composedEntry) }),
    ...(folders && { folders: folders.map(composedEntry) }),
  };
}

const mapValues = (
  values: Readonly<Record<string, string>>,
  change: (text: string) => string,
): Record<string, string> => Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value)]));
