/** Checks a job's `--needs` requirements for executables and their versions, on this machine or by asking others. */
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import {
  satisfiesVersion,
  executableRequirements,
  type ExecutableRequirement,
} from '../../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ExecutableCheck } from '../../../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe } from '../../../../ports/executable-version.ts';
import type { ProgramAnswer, ProgramQueries } from '../../../programs/program-queries.ts';

export interface ExecutableLookup {
  readonly hasProgram: ExecutableCheck;
  readonly versionOf: ExecutableVersionProbe;
}

/** A sentence about the first required executable that this machine lacks; null if it has them all. */
export async function findMissingExecutable(
  { needs = [] }: JobSpec,
  { hasProgram, versionOf }: ExecutableLookup,
): Promise<Text | null> {
  for (const { program, wanted } of executableRequirements(needs)) {
    if (!(await hasProgram(program, process.env['PATH']))) return msg('run.programMissing', { program });
    if (wanted === null) continue;
    const version = await versionOf(program);
    if (version === null || !satisfiesVersion(version, wanted))
      return msg('run.wrongVersion', {
        program,
        version: version ?? msg('run.unknownVersion'),
        sign: wanted.sign,
        needed: wanted.version,
      });
  }
  return null;
}

/** Whether each machine has all the required executables. Machines that did not answer are left out. */
export async function probeRequiredExecutables(
  probe: Pick<ProgramQueries, 'ask' | 'askVersions'>,
  needed: readonly ExecutableRequirement[],
  nodes: readonly NodeId[],
): Promise<ReadonlyMap<NodeId, boolean>> {
  const answers = await Promise.all(
    needed.map(async ({ program, wanted }) => {
      if (wanted === null) return probe.ask(program, nodes);
      const versions = await probe.askVersions(program, nodes);
      return new Map([...versions].map(([node, answer]) => [node, hasWantedVersion(answer, wanted)]));
    }),
  );
  const hasAllByNode = new Map<NodeId, boolean>();
  for (const node of nodes) {
    const nodeAnswers = answers.map((byNode) => byNode.get(node));
    if (nodeAnswers.includes(false)) hasAllByNode.set(node, false);
    else if (!nodeAnswers.includes(undefined)) hasAllByNode.set(node, true);
  }
  return hasAllByNode;
}

const hasWantedVersion = (
  { has, version }: ProgramAnswer,
  wanted: NonNullable<ExecutableRequirement['wanted']>,
): boolean => has === true && version !== null && satisfiesVersion(version, wanted);
