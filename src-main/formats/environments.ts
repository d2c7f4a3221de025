/** Package pins as they are stored and sent, and the requests with which machines share packages. */
import * as z from 'zod/mini';
import { packageChannel, packageSpecCharsMax, platforms } from '../../shared/domain/environment.ts';
import { programUsesMax } from '../../shared/domain/program-use.ts';
import { msg } from '../../shared/language/msg.ts';
import { count, failureField, hashField, KiB, MiB, text } from './fields.ts';
import { defineRequest, explained, message, noObservers } from './request-type.ts';

const packagesMax = 2_000;
export const solvedSpecsMax = 1_000;
const listOf = <Value>(schema: z.ZodMiniType<Value>, lengthMax: number) =>
  z.array(schema).check(z.maxLength(lengthMax));

/** A name and optionally a version and build. It cannot be an option, a file, an address or another channel. */
export const packageSpecField = text(packageSpecCharsMax).check(
  z.regex(/^[a-z0-9_][a-z0-9_.-]*(?:[ =<>!~][\w .*=<>!~,|+()]*[\w*)])?$/),
  z.refine((spec) => !/\.(conda|bz2|txt|ya?ml|lock|json)$/.test(spec)),
);

const platformField = z.enum(platforms);
const sha256Field = z.string().check(z.regex(/^[0-9a-f]{64}$/));
const pin = {
  channel: z.literal(packageChannel),
  subdir: z.enum([...platforms, 'noarch']),
  file: text(200).check(z.regex(/^\w[\w.+!-]*$/)),
  sha256: sha256Field,
  bytes: count,
};
export const pinField = z.object(pin);
const storedPins = listOf(z.object({ ...pin, hash: hashField }), packagesMax);
const build = { platform: platformField, glibc: z.optional(text(20).check(z.regex(/^\d+(\.\d+)*$/))) };
const builds = listOf(z.object({ ...build, packages: listOf(pinField, packagesMax) }), platforms.length);
const uses = listOf(text(200), programUsesMax);

export const environmentDetailsField = z.object({
  builds: listOf(z.object({ ...build, packages: storedPins, installer: storedPins }), platforms.length),
  checks: uses,
  script: z.optional(text(20_000)),
});

/** A spec that may end in the platforms to which it applies. */
const selectedSpecField = text(2 * packageSpecCharsMax).check(
  z.refine((spec) => packageSpecField.safeParse(spec.replace(/ \[[\w,-]+\]$/, '')).success),
);

const solveRequest = {
  specs: listOf(selectedSpecField, solvedSpecsMax).check(z.minLength(1)),
  platforms: listOf(platformField, platforms.length).check(z.minLength(1)),
};

/** The result of solving `specs` for `platforms`. A platform for which they could not be solved has no build. */
export const packageLockField = z.object({ ...solveRequest, builds, solvedAt: z.number() });

const who = noObservers(msg('run.submitterIsObserver'));
const failed = z.object({ failure: failureField });
/** The blobs of the requested files, in their order; null for those that the machine lacks. */
const blobs = listOf(z.nullable(hashField), packagesMax);
const pins = listOf(pinField, packagesMax);

export const environmentRequests = {
  /** Which of these programs, or which of their features, the machine lacks. */
  checkPrograms: defineRequest({
    service: 'check-programs',
    who,
    request: message(4 * KiB, z.object({ uses })),
    response: message(4 * KiB, z.object({ missing: uses })),
    // The programs have to be started.
    timeoutMs: 10_000,
  }),
  /** Whether the machine has installed one of these builds for the asker. */
  environmentStatus: defineRequest({
    service: 'environment-status',
    who,
    request: message(KiB, z.object({ ids: listOf(sha256Field, platforms.length) })),
    response: message(256, z.object({ isReady: z.boolean(), hasInstaller: z.boolean() })),
    timeoutMs: 2_000,
  }),
  findPackages: defineRequest({
    service: 'find-packages',
    who,
    request: message(MiB, z.object({ pins })),
    response: message(MiB, z.object({ blobs })),
    timeoutMs: 3_000,
  }),
  /** This and the next request are for a machine that cannot reach the channel itself. */
  solvePackages: defineRequest({
    service: 'solve-packages',
    who,
    request: message(128 * KiB, z.object({ ...solveRequest, again: z.optional(z.boolean()) })),
    response: explained(4 * MiB, z.union([failed, z.object({ builds })])),
    keepsAlive: true,
    perPeerMax: 2,
  }),
  downloadPackages: defineRequest({
    service: 'download-packages',
    who,
    request: message(MiB, z.object({ platform: platformField, pins })),
    response: explained(MiB, z.union([failed, z.object({ blobs })])),
    keepsAlive: true,
    perPeerMax: 2,
  }),
};
