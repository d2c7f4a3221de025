export const services = {
  'services.copyTheAddress': 'Copy the address',
  'services.closePort': 'Close port',
  'services.portTooltip': 'A port on this machine that leads to {name}, while this window is open',
  'services.openPort': 'Open a port here',
  'services.about':
    'Programs that machines offer to each other. Calls and ports go to an instance that answers, and fail over to another when it stops.',
  'services.loadFailed': 'The services could not be read',
  'services.emptyTitle': 'No program is offered',
  'services.emptyHint':
    'A web page, a database, SSH or any command of one machine can be used from all others, without an open port in the network. It is offered while the command runs.',
  'services.instancesOf': 'Where {name} runs',
  'services.release': 'Release',
  'services.away': 'Away',
  'services.backoffTooltip': 'It failed, so others are tried first',
  'services.backoff': 'skipped for {duration}',
  'services.answers': 'answers',
  'services.countersHint': 'Open, done and failed count the calls and connections of this machine.',
};
