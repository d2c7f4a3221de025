import { isObject } from '../../shared/domain/json.ts';
import { english } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';

/** A level of a name that is a wildcard in MQTT or NATS, or the star of a glob. */
const wildcard = /(?<=^|[/.])[#+>](?=$|[/.])|\*/;

/** Warns of a subscription to a name that looks like a pattern. It stays valid, since a topic may have such a name. */
export function wildcardWarnings(procedure: string, input: unknown): readonly string[] {
  // A subscriber that resumes has been told already.
  if (procedure !== 'topics.subscribe' || !isObject(input) || input['cursor'] !== undefined) return [];
  const topic = typeof input['topic'] === 'string' ? input['topic'].slice(0, 100) : '';
  const at = topic.search(wildcard);
  return at < 0 ? [] : [english(msg('messaging.noWildcards', { topic, start: topic.slice(0, at) }))];
}
