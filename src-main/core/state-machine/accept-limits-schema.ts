import {
  consentsMax,
  consentSubjects,
  allowlistEntriesMax,
  programCharsMax,
  type AcceptLimits,
  type OwnerConsent,
} from '../../../shared/domain/accept-limits.ts';
import {
  allowedCharsMax,
  allowedCommandsMax,
  allowedNameCharsMax,
  type AllowedCommand,
} from '../../../shared/domain/allowed-commands.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import { argvLengthMax } from '../../../shared/domain/task.ts';
import { idCharsMax, membersMax, nameCharsMax } from '../machine/limits.ts';
import type { Capacity } from './command.ts';
import {
  added,
  boxedList,
  count,
  flag,
  list,
  record,
  required,
  text,
  enumeration,
  union,
  number,
  type FieldsOf,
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

export const acceptLimitsFields: FieldsOf<AcceptLimits> = {
  only: list(1, text(programCharsMax), allowlistEntriesMax),
  asks: required(2, flag),
  answers: list(3, answer, consentsMax),
  cores: added(4, count),
  memoryBytes: added(5, count),
  saved: added(6, allowedCommands),
};

export const acceptLimits = record<AcceptLimits>('AcceptLimits', acceptLimitsFields);

const acceptPolicy = union<AcceptPolicy, 'from'>('AcceptPolicy', 'from', {
  nobody: [1, 'Nobody', {}],
  everyone: [2, 'Everyone', {}],
  listed: [3, 'Listed', { members: list(1, text<NodeId>(idCharsMax), membersMax) }],
});

export const capacity = record<Capacity>('Capacity', {
  slots: required(1, count),
  os: required(2, text(nameCharsMax)),
  arch: required(3, text(nameCharsMax)),
  memoryBytes: required(4, number),
  accepts: required(5, acceptPolicy),
  limits: added(6, acceptLimits),
});
