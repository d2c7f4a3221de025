import {
  acceptLimitsLevel,
  consentsMax,
  consentSubjects,
  sharedCapacityLevel,
  allowlistEntriesMax,
  programCharsMax,
  type AcceptLimits,
  type OwnerConsent,
} from '../../../shared/domain/accept-limits.ts';
import {
  allowedCharsMax,
  allowedCommandsLevel,
  allowedCommandsMax,
  allowedNameCharsMax,
  type AllowedCommand,
} from '../../../shared/domain/allowed-commands.ts';
import { argvLengthMax } from '../../../shared/domain/task.ts';
import { msg } from '../../../shared/language/msg.ts';
import { idCharsMax } from '../machine/limits.ts';
import type { Capacity } from './command.ts';
import {
  added,
  boxedList,
  count,
  flag,
  list,
  requiredLevelIn,
  record,
  required,
  text,
  enumeration,
  type FieldsOf,
  type LevelRequirement,
} from './schema.ts';

const placeholdersMax = 50;

const answer = record<OwnerConsent>('OwnerAnswer', {
  about: required(1, enumeration(consentSubjects)),
  value: required(2, text(idCharsMax)),
  yes: required(3, flag),
});

const placeholderName = text(allowedNameCharsMax);

export const allowedCommands = boxedList(
  'AllowedCommands',
  record<AllowedCommand>('AllowedCommand', {
    name: required(1, text(allowedNameCharsMax)),
    argv: list(2, text(allowedCharsMax), argvLengthMax),
    numbers: list(3, placeholderName, placeholdersMax),
    words: list(4, placeholderName, placeholdersMax),
    input: required(5, flag),
  }),
  allowedCommandsMax,
);

const partialSharing: LevelRequirement = {
  level: sharedCapacityLevel,
  what: msg('feature.partialSharing'),
};

export const acceptLimitsFields: FieldsOf<AcceptLimits> = {
  only: list(1, text(programCharsMax), allowlistEntriesMax),
  asks: required(2, flag),
  answers: list(3, answer, consentsMax),
  cores: added(4, count, partialSharing),
  memoryBytes: added(5, count, partialSharing),
  saved: added(6, allowedCommands, { level: allowedCommandsLevel, what: msg('feature.savedJobsOnly') }),
};

export const acceptLimits = record<AcceptLimits>('AcceptLimits', acceptLimitsFields);

export const acceptLimitsRequiredLevel = ({ capacity }: { readonly capacity: Capacity }): LevelRequirement | null =>
  capacity.limits === undefined
    ? null
    : (requiredLevelIn(acceptLimitsFields, capacity.limits) ?? {
        level: acceptLimitsLevel,
        what: msg('feature.restrictedPrograms'),
      });
