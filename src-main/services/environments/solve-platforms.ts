import { packageNameOf, versionIn, type Build, type Platform } from '../../../shared/domain/environment.ts';
import { FailureError, toResult, type Failure } from '../../../shared/domain/failure.ts';
import { specsOn } from './platform-selectors.ts';

type Solve = (specs: readonly string[], platform: Platform) => Promise<Build>;

/** The requested packages of a build, each limited to its minor version. */
const versionsOf = (specs: readonly string[], build: Build): readonly string[] =>
  specs.map(packageNameOf).map((name) => `${name}=${(versionIn(build, name) ?? '*').split('.').slice(0, 2).join('.')}`);

/**
 * Solves for several platforms so that the requested packages have the same minor version on all, since a task's result
 * must not depend on its machine. Platforms that have no such build are left out; earlier ones are preferred. Throws a
 * FailureError if none is left.
 */
export async function solvePlatforms(
  solve: Solve,
  specs: readonly string[],
  platforms: readonly Platform[],
): Promise<readonly Build[]> {
  let firstFailure: Failure | undefined;
  const tryToSolve = async (wanted: readonly string[], platform: Platform): Promise<Build[]> => {
    const solved = await toResult(() => solve(specsOn(wanted, platform), platform));
    if (solved.ok) return [solved.value];
    if (solved.failure.code !== 'bad-input') throw new FailureError(solved.failure);
    firstFailure ??= solved.failure;
    return [];
  };
  const newest: Build[] = [];
  for (const platform of platforms) newest.push(...(await tryToSolve(specs, platform)));
  if (newest.length === 0 && firstFailure !== undefined) throw new FailureError(firstFailure);

  const [first = [], ...others] = newest.map(({ platform }) => specsOn(specs, platform));
  const common = first.filter((spec) => others.every((list) => list.includes(spec)));
  let best: Build[] = [];
  for (const [key, [model]] of Map.groupBy(newest, (build) => versionsOf(common, build).join())) {
    if (model === undefined || best.length === newest.length) break;
    const matching: Build[] = [];
    for (const build of newest)
      if (versionsOf(common, build).join() === key) matching.push(build);
      else matching.push(...(await tryToSolve([...specs, ...versionsOf(common, model)], build.platform)));
    const agreeing = matching.filter((build) => versionsOf(common, build).join() === key);
    if (agreeing.length > best.length) best = agreeing;
  }
  return best;
}
