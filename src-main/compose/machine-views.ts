import { realpath } from 'node:fs/promises';
import { msg } from '../../shared/language/msg.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import type { ViewFlaw } from '../ports/file-view.ts';
import { MachineViews } from '../services/files/view/machine-views.ts';
import { MountFolder } from '../services/files/view/mount-folder.ts';
import { createViewDriver } from './view-driver.ts';

function whyRuledOut(isOn: boolean): ViewFlaw | null {
  if (process.platform !== 'linux') return { reason: msg('fuse.linuxOnly'), isAbsent: true };
  return isOn ? null : { reason: msg('fuse.turnedOff'), remedy: msg('fuse.turnOn'), isAbsent: true };
}

export async function createMachineViews(
  home: string,
  isOn: boolean | undefined,
  tested: (flaw: ViewFlaw | null) => void,
): Promise<MachineViews> {
  return new MachineViews({
    ruledOut: whyRuledOut(isOn ?? process.env['SKEIN_VIEW'] !== 'off'),
    folder: new MountFolder(await realpath(home)),
    createDriver: createViewDriver,
    clock: systemClock,
    tested,
  });
}
