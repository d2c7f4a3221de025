import { join } from 'node:path';
import { placeholdersIn } from '../../../common/placeholders.ts';
import type { Work } from '../../../files/ledger/done-tasks.ts';
import { hashOfArgv, identityOf, pathKey } from '../../../files/ledger/runs.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { valuesOfItem, type InputSet } from '../plan/submission-plan.ts';
import { uniqueNamesOf } from '../plan/unique-names.ts';
import { literalOutputs } from '../record/expected-outputs.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { workOf } from './skip-up-to-date.ts';

/**
 * Keeps `{unique}` stable across the jobs of one command. A file keeps the name that its earlier
 * result has, and avoids the name of another file's result, even if that other file has been deleted.
 */
export async function stabilizeUniqueNames(
  peer: ResultLookupDependencies,
  plan: InputSet,
): Promise<readonly PlannedItem[]> {
  const { spec } = plan;
  if ((plan.job.submission.batch ?? 1) > 1) return plan.items;
  const outputs = spec.outputs.filter((output) => output.includes('{unique}'));
  const used = placeholdersIn(spec.argv);
  // The ledger knows the source of a result only by its task's command line.
  if (outputs.length === 0 || used.includes('index') || !(used.includes('file') || used.includes('name')))
    return plan.items;
  const work = await workOf(plan);
  const choiceOf = (item: PlannedItem) => ({
    item,
    argv: hashOfArgv(spec, valuesOfItem(item)),
    paths: literalOutputs(outputs, valuesOfItem(item)).map((name) => join(work.folder, name)),
  });
  const choices = plan.items.map((item) => {
    if (item.file === null) return [];
    const { short, long } = uniqueNamesOf(item.file.path);
    return [short, long].map((unique) => choiceOf({ ...item, named: { ...item.named, unique } }));
  });

  // Pending results are read before delivered ones, so that a result which arrives in between is not missed.
  const expected = await expectedOwners(peer, work);
  const delivered = await deliveredOwners(
    peer,
    work,
    choices.flat().flatMap(({ paths }) => paths),
  );
  const owners = new Map([...delivered, ...expected]);
  const ownersOf = (paths: readonly string[]): string[] => paths.flatMap((path) => owners.get(pathKey(path)) ?? []);
  return plan.items.map((item, index) => {
    const [short, long] = choices[index] ?? [];
    if (short === undefined || long === undefined) return item;
    const alreadyUsed = [long, short].find(({ paths, argv }) => ownersOf(paths).includes(argv));
    if (alreadyUsed !== undefined) return alreadyUsed.item;
    const isShortNameTaken = ownersOf(short.paths).length > 0;
    return isShortNameTaken ? long.item : item;
  });
}

/** The `hashOfArgv` of the task that a result belongs to, by `pathKey`. */
type Owners = ReadonlyMap<string, string>;

/** The results that this command's jobs have yet to deliver. */
async function expectedOwners(peer: ResultLookupDependencies, work: Work): Promise<Owners> {
  const owners = new Map<string, string>();
  for (const { id, submitter, spec, manifest, endedAt } of peer.replica.state().tasks.jobs()) {
    if (submitter !== peer.self || identityOf(spec).command !== work.command) continue;
    const record = endedAt === null || peer.delivery.isDelivering(id) ? await peer.submissions.read(manifest) : null;
    if (record === null || record.perTask || (await realFolder(record.folder)) !== work.folder) continue;
    for (const item of (await peer.manifests.read(manifest))?.items ?? [])
      for (const name of literalOutputs(spec.outputs, item))
        owners.set(pathKey(join(work.folder, name)), hashOfArgv(spec, item));
  }
  return owners;
}

/** The results that this command has delivered to these paths, and that still exist. */
async function deliveredOwners(
  { ledger, store }: ResultLookupDependencies,
  work: Work,
  paths: readonly string[],
): Promise<Owners> {
  const delivered = [...(await ledger.files.resultsAt(paths))].flatMap(([path, results]) => {
    const argv = results.find(({ run }) => run.command === work.command && run.folder === work.folder)?.argv;
    return argv ? { path, argv } : [];
  });
  const stats = await store.statReader.stat(delivered.map(({ path }) => path));
  return new Map(
    delivered.filter((_, index) => stats[index]?.type === 'file').map(({ path, argv }) => [pathKey(path), argv]),
  );
}
