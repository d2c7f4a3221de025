import type { NodeId } from '../../../shared/domain/ids.ts';
import { installedLocalesMax, localeCharsMax } from '../../../shared/domain/locale.ts';
import {
  graphicsMax,
  tagCharsMax,
  tagsMax,
  type MachineAttributes,
} from '../../../shared/domain/machine-attributes.ts';
import { wakeInterfacesMax, type WakeOnLanInfo, type WakeOnLanInterface } from '../../../shared/domain/wake-on-lan.ts';
import { localesLevel, viewsLevel } from '../levels/feature-levels.ts';
import { idCharsMax, membersMax, nameCharsMax } from '../machine/limits.ts';
import { acceptLimits } from './accept-limits-schema.ts';
import { added, count, flag, list, record, required, text, boxedList, type FieldsOf } from './schema.ts';

/** The same limit as the settings form for this field. */
const hoursCharsMax = 1_000;

const card = record<WakeOnLanInterface>('WakeCard', {
  address: required(1, text(nameCharsMax)),
  network: required(2, text(nameCharsMax)),
});

const wakeable = record<WakeOnLanInfo>('Wakeable', {
  cards: list(1, card, wakeInterfacesMax),
  slots: required(2, count),
  members: list(3, text<NodeId>(idCharsMax), membersMax),
  limits: added(4, acceptLimits),
  hours: required(5, text(hoursCharsMax)),
});

export const machineAttributeFields: FieldsOf<MachineAttributes> = {
  os: required(1, text(nameCharsMax)),
  arch: required(2, text(nameCharsMax)),
  processor: required(3, text(nameCharsMax)),
  cores: required(4, count),
  memoryBytes: required(5, count),
  diskBytes: required(6, count),
  graphics: list(7, text(nameCharsMax), graphicsMax),
  tags: list(8, text(tagCharsMax), tagsMax),
  vram: added(10, boxedList('Vram', count, graphicsMax)),
  wake: added(9, wakeable),
  hasView: added(11, flag, viewsLevel),
  locales: added(12, boxedList('Locales', text(localeCharsMax), installedLocalesMax), localesLevel),
};

export const machineAttributes = record('MachineFacts', machineAttributeFields);
