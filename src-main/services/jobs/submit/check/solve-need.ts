import { platformNames, type Platform } from '../../../../../shared/domain/environment.ts';
import { FailureError, toResult, usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { PackageLock, SolveOptions } from '../../../environments/package-exchange.ts';
import { membersOf } from '../plan/possible-workers.ts';
import { platformsOf, type JobEnvironmentDependencies, type Need } from './program-survey.ts';

/** Solves packages for the platforms that their environment file allows. Throws a FailureError. */
export async function solveNeed(
  peer: JobEnvironmentDependencies,
  { title, specs, platforms, request }: Need,
  options: SolveOptions,
): Promise<PackageLock> {
  const isListed = (platform: Platform): boolean => request?.platforms.includes(platform) ?? true;
  if (platforms.length > 0 && !platforms.some(isListed)) {
    const system = platforms.map((platform) => platformNames[platform]).join(', ');
    throw usageError(
      msg('packages.notListed', { system }),
      msg('packages.addPlatform', { names: platforms.join(', ') }),
    );
  }
  // Solving for all members keeps the versions the same when the next job is for other machines.
  const known = [...new Set([...platformsOf(peer, membersOf(peer)), ...platforms])].filter(isListed);
  const { fallback, otherChannels = [] } = request ?? {};
  const solved = await toResult(() => peer.packages.solve(title, specs, known, { ...options, fallback }));
  if (solved.ok) return { ...solved.value, builds: solved.value.builds.filter(({ platform }) => isListed(platform)) };
  if (solved.failure.code !== 'bad-input' || otherChannels.length === 0) throw new FailureError(solved.failure);
  throw usageError(solved.failure.message, msg('packages.mayNeedChannel', { names: otherChannels.join(', ') }));
}
