import type { Command } from 'commander';
import { findClosestWord } from '../../../../shared/domain/did-you-mean.ts';

/** For each Skein command, the names that other tools use for it. */
export const commandSynonyms: Readonly<Record<string, string>> = {
  ps: 'jobs job tasks list squeue',
  logs: 'output result results out stdout tail cat',
  cancel: 'kill stop abort rm delete del',
  remove: 'rm delete del clean prune',
  again: 'rerun redo repeat restart',
  run: 'exec execute ssh',
  'submit --every': 'schedule cron crontab timer',
  'peer ls': 'peers machines machine members nodes node hosts devices',
  'peer revoke': 'kick ban rm delete del',
  'daemon start': 'start up',
  'daemon stop': 'stop down quit exit shutdown',
  open: 'gui ui web dashboard window app browser',
  status: 'info state top',
  join: 'connect pair login link',
  invite: 'add share',
  send: 'cp copy scp push',
  accept: 'allow permit lend',
  'service on': 'install enable autostart',
  kv: 'get set put keys',
  topic: 'publish subscribe pub sub',
  'lock release': 'unlock',
};

/** Synonyms take precedence over similar spellings. */
const commandsForSynonym = (word: string): readonly string[] =>
  Object.entries(commandSynonyms).flatMap(([command, synonyms]) =>
    synonyms.split(' ').includes(word) ? [`skein ${command}`] : [],
  );

/** Returns a "Did you mean …?" hint for an unknown command, or a pointer to the help. */
export function suggestCommand(parent: Command, word: string): string {
  const known = parent.parent === null ? commandsForSynonym(word.toLowerCase()) : [];
  if (known.length > 0) return `In Skein, use: ${known.join(', or ')}`;
  const names = parent.commands.flatMap((command) => [command.name(), ...command.aliases()]);
  const best = findClosestWord(names, word);
  return best === null ? 'See: skein help' : `Did you mean “${best}”?`;
}
