/** Frames of two minor versions of Blender differ, and an older one loses data of a newer file. */
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { executableRequirements, satisfiesVersion } from '../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { isJobAllowedOn } from '../../../core/tasks/job.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { SelectedFile } from '../../files/inputs/folder-walk.ts';
import type { Machines } from '../planning.ts';

/** More than one block of Zstandard. */
const headBytes = 256 * 1_024;

/** The version that saved a file, such as `4.2`, from `BLENDER-v402` or `BLENDER17-01v0500`. Null for any other file. */
export async function savedVersionOf(path: string): Promise<string | null> {
  let head: Buffer = await buffer(createReadStream(toFsPath(path), { end: headBytes })).catch(() => Buffer.alloc(0));
  const decoder = head[0] === 0x1f ? createGunzip() : head[0] === 0x28 ? createZstdDecompress() : null;
  if (decoder !== null) {
    const packed = head;
    head = await new Promise<Buffer>((resolve) => {
      const giveUp = (): void => resolve(packed);
      decoder.on('data', (chunk: Buffer) => (resolve(chunk), decoder.destroy()));
      decoder.on('error', giveUp).on('close', giveUp).end(packed);
    });
  }
  const [, major, minor] = /^BLENDER(?:[-_]v|\d\d-\d\dv)(\d\d?)(\d\d)/i.exec(head.toString('latin1', 0, 32)) ?? [];
  return major === undefined ? null : `${Number(major)}.${Number(minor)}`;
}

export const isAtLeast = (version: string, least: string): boolean =>
  satisfiesVersion(version, { sign: '>=', version: least });

/** The oldest version that opens all of the files. */
export async function leastVersionFor(files: readonly SelectedFile[]): Promise<string> {
  let least = '2.93';
  for (const path of new Set(files.map(({ absolute }) => absolute))) {
    const version = await savedVersionOf(path);
    if (version !== null && isAtLeast(version, least)) least = version;
  }
  return least;
}

export interface Installation {
  readonly node: NodeId;
  readonly version: string;
  /** Zero for this machine if it would not run the job. */
  readonly slots: number;
}

/** The minor versions on this machine, and on the online machines that would run the job. */
export async function findInstallations(machines: Machines, spec: JobSpec): Promise<readonly Installation[]> {
  const slots = new Map([[machines.self, 0], ...machines.slotsFor(spec)]);
  const required = executableRequirements(spec.needs ?? []).filter(({ program }) => program === 'blender');
  return [...(await machines.versionsOf('blender', [...slots.keys()]))].flatMap(([node, { version }]) => {
    const minor = /^\d+\.\d+/.exec(version ?? '')?.[0];
    if (version === null || minor === undefined) return [];
    const isWanted = required.every(({ wanted }) => wanted === null || satisfiesVersion(version, wanted));
    return isWanted || node === machines.self
      ? { node, version: minor, slots: isWanted ? (slots.get(node) ?? 0) : 0 }
      : [];
  });
}

/** Prefers what the user would get here, then the files' own version, then the one with the most slots. Null if none can render. */
export function chooseVersion(
  installations: readonly Installation[],
  least: string,
  self: NodeId,
): { readonly version: string; readonly slots: number } | null {
  const able = installations.filter(({ version, slots }) => slots > 0 && isAtLeast(version, least));
  const choices = [...Map.groupBy(able, ({ version }) => version)]
    .map(([version, group]) => ({ version, slots: group.reduce((sum, { slots }) => sum + slots, 0) }))
    .sort((one, other) => other.slots - one.slots);
  const own = installations.find(({ node }) => node === self)?.version;
  return (
    choices.find(({ version }) => version === own) ??
    choices.find(({ version }) => version === least) ??
    choices[0] ??
    null
  );
}

/** Restricts a job to one version. `slots` is how many of its tasks may run at a time. */
export function pinVersion(
  machines: Machines,
  spec: JobSpec,
  least: string,
  installations: readonly Installation[],
): { readonly spec: JobSpec; readonly version: string; readonly slots: number; readonly remarks: readonly Text[] } {
  const { needs = [], notOn = [] } = spec;
  const chosen = chooseVersion(installations, least, machines.self);
  const own = installations.find(({ node }) => node === machines.self)?.version;
  // If the machines that will render are away, only this one can say which version to wait for.
  const isOwnUsable = own !== undefined && isAtLeast(own, least) && !needs.some((need) => need.startsWith('blender='));
  const version = chosen?.version ?? (isOwnUsable ? own : undefined);
  // The job would fail on the available machines before those return.
  const available = [...machines.slotsFor(spec).keys()];
  const waits =
    chosen === null && machines.members().some((node) => isJobAllowedOn(spec, node) && !available.includes(node));
  const others = installations.flatMap((each) =>
    each.slots === 0 || each.version === version ? [] : `${machines.nameOf(each.node)} (${each.version})`,
  );
  return {
    spec: {
      ...spec,
      needs: [...new Set([...needs, version === undefined ? `blender>=${least}` : `blender=${version}`])],
      ...(waits && available.length > 0 && { notOn: [...notOn, ...available].sort() }),
    },
    version: version ?? least,
    slots: chosen?.slots ?? machines.members().length,
    remarks: [
      ...(version && own && own !== version ? [msg('blender.notOwnVersion', { version, own })] : []),
      ...(others.length > 0
        ? [msg('blender.otherVersions', { version: version ?? least, names: formatNameList(others) })]
        : []),
    ],
  };
}
