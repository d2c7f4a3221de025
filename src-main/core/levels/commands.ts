/**
 * Proposed by the coordinator once every member supports this feature level. Takes effect only if no open session
 * reports a lower level.
 */
export interface LevelCommand {
  readonly type: 'level-raised';
  readonly level: number;
}
