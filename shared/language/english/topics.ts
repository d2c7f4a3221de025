export const topics = {
  'topics.paneLabel': 'Messages in {name}',
  'topics.listeners': 'Listening now: {listeners}',
  'topics.subscribeFailed': 'The messages could not be read',
  'topics.messagesOf': 'Messages of {name}',
  'topics.missedFrom': '{count} from {name} missed',
  'topics.missed': '{count} missed',
  'topics.earlier':
    '{count, plural, one {# earlier message is} other {# earlier messages are}} missing from this list.',
  'topics.earlierAtMost':
    'Up to {count, plural, one {# earlier message is} other {# earlier messages are}} missing from this list.',
  'topics.noMessages': 'Nothing yet. Messages published from now on appear here.',
  'topics.publishPlaceholder': 'Message for all who listen',
  'topics.publishFailed': 'The message was not published',
  'topics.totalNeedsMajority': 'Too many machines are offline. Choose “{order}”, or wait.',
  'topics.waitingForMajority': 'Waiting for most of the machines to agree on the order…',
  'topics.tell': 'Publish',
  'topics.about': 'A topic is a channel: each message goes to all programs and people who are listening to it.',
  'topics.loadFailed': 'The topics could not be read',
  'topics.emptyTitle': 'No recent messages',
  'topics.emptyHint':
    'A build is ready, a sensor has a value, somebody is at the door: one program publishes it, and any number of others receive it.',
  'topics.tableOfTopics': 'Table of topics',
  'topics.topic': 'Topic',
  'topics.aMinute': 'Per minute',
  'topics.kept': 'Messages kept',
  'topics.last': 'Latest',
  'topics.order': 'Order of delivery',
};
