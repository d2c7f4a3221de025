export const dht = {
  'dht.noAnswer': 'no answer',
  'dht.hopNoCloser': 'answered in {took} ms',
  'dht.hopKnew': 'answered in {took} ms, and pointed to {names}',
  'dht.lookupPath': 'Machines asked to find it',
  'dht.lookupAlone': 'No lookup is needed: this machine knows no other machines.',
  'dht.about':
    'Short texts under a name, spread over the machines. They work even while most machines are off, but may be out of date.',
  'dht.searchPlaceholder': 'Name of a record, or checksum of a file',
  'dht.lookUp': 'Look up',
  'dht.providers': 'Who has this content',
  'dht.latency': 'answers in {roundTripMs} ms',
  'dht.noProviders': 'No reachable machine has announced it.',
  'dht.noRecord': 'No machine has a record of this name.',
  'dht.whereItLies': 'Where it is stored',
  'dht.closestFirst':
    'The name is turned into a number, its hash ({hash}…). The machines whose own numbers begin most like it keep the record.',
  'dht.commonBits': '{bits, plural, one {# bit} other {# bits}} in common',
  'dht.localRecords': 'Records of this machine',
  'dht.noLocalRecords': 'This machine has no records yet',
  'dht.newRecord': 'New record',
  'dht.emptyHint':
    'Store a record, and look it up by its name on any machine. You will see which machines keep it, and how it is found.',
  'dht.storedHereOnly': 'Saved on this machine. It is copied to the others when they can be reached.',
};
