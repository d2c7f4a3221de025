export const queues = {
  'queues.inWork': 'In work',
  'queues.messagesOf': 'Messages of {name}',
  'queues.queueGone': 'This queue is empty and gone. The next message makes it anew.',
  'queues.tryAllAgain': 'Try all again',
  'queues.takeAway': 'Take away',
  'queues.noText': '(no text)',
  'queues.claimedBy': 'With {name}.',
  'queues.attemptOfMax': 'Try {tries} of {triesMax}.',
  'queues.messageOrigin': 'From {name}, {ago}',
  'queues.retryMessage': 'Try again: message {id}',
  'queues.oldestShown': 'The oldest {messages, plural, one {# message} other {# messages}}.',
  'queues.newMessage': 'New message',
  'queues.about':
    'Messages that wait until a program has dealt with them. Each goes to one program at a time, and to another when that fails.',
  'queues.loadFailed': 'The queues could not be read',
  'queues.noQueuesYet': 'No queues yet',
  'queues.emptyHint':
    'Work that comes in bit by bit: one machine puts messages, programs on others take them, and nothing is lost when one of them stops.',
  'queues.tableOfQueues': 'Table of queues',
  'queues.programsThatWait': 'Programs that wait',
  'queues.delayedCount': '({count} later)',
};
