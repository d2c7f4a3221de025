import type { NodeId } from '../../../../shared/domain/ids.ts';
import { isWanted, programNeeds, type ProgramNeed } from '../../../../shared/domain/needs.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { ProgramSearch } from '../../../ports/program-search.ts';
import type { ProgramVersion } from '../../../ports/program-version.ts';

export interface ProgramAnswer {
  readonly has: boolean | null;
  readonly version: string | null;
}

/** Asks machines whether they have a program. Machines that do not answer are missing from the result. */
interface ProgramLookup {
  ask(program: string, nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, boolean>>;
  askVersions(program: string, nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, ProgramAnswer>>;
}

export interface ProgramsHere {
  readonly hasProgram: ProgramSearch;
  readonly versionOf: ProgramVersion;
}

/** What this machine lacks of the programs that a job needs, in a sentence; null when it has them all. */
export async function missingProgram(
  { needs = [] }: JobSpec,
  { hasProgram, versionOf }: ProgramsHere,
): Promise<string | null> {
  for (const { program, wanted } of programNeeds(needs)) {
    if (!(await hasProgram(program, process.env['PATH']))) return `there is no program ${program} on this machine`;
    const version = wanted === null ? null : await versionOf(program);
    if (wanted !== null && (version === null || !isWanted(version, wanted)))
      return `${program} ${version ?? 'of an unknown version'} is here, and the job needs ${wanted.sign}${wanted.version}`;
  }
  return null;
}

/** Which machines have all of these; who lacks one has `false`, and who did not answer is not there. */
export async function whoHas(
  questions: ProgramLookup,
  needed: readonly ProgramNeed[],
  nodes: readonly NodeId[],
): Promise<ReadonlyMap<NodeId, boolean>> {
  const answers = await Promise.all(
    needed.map(async ({ program, wanted }) => {
      if (wanted === null) return questions.ask(program, nodes);
      const versions = await questions.askVersions(program, nodes);
      return new Map([...versions].map(([node, answer]) => [node, isThere(answer, wanted)]));
    }),
  );
  const all = new Map<NodeId, boolean>();
  for (const node of nodes) {
    const ofNode = answers.map((each) => each.get(node));
    if (ofNode.includes(false)) all.set(node, false);
    else if (!ofNode.includes(undefined)) all.set(node, true);
  }
  return all;
}

const isThere = ({ has, version }: ProgramAnswer, wanted: NonNullable<ProgramNeed['wanted']>): boolean =>
  has === true && version !== null && isWanted(version, wanted);
