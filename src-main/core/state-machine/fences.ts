import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { Fence } from '../../../shared/domain/fence.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import type { Command } from './command.ts';

/** The locks that must still be held for the command to be applied. */
export const fencesOf = (command: Command): readonly Fence[] => ('fences' in command ? (command.fences ?? []) : []);

export const lockLost = ({ name, token }: Fence): Failure =>
  makeFailure(
    'precondition-failed',
    msgToStore('stored.fenceLost', { name, token }),
    msgToStore('stored.lockAndReadAgain'),
  );
