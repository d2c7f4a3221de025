export const coordination = {
  'coordination.lockRevoked': 'the lock was revoked: {cause}',
  'coordination.lockRevokedWhileAway': 'the lock was revoked while this machine was disconnected',
  'coordination.keyWithoutSession':
    'This machine has no valid session now, so it cannot create a key that is tied to one.',
  'coordination.waitForCoordinator': 'Wait until a coordinator is reachable again.',
  'coordination.prefixOrRange': 'A range has either a prefix or a start and an end, not both.',
  'coordination.revisionOrValue': 'Give either an expected revision or an expected value.',
  'coordination.noSuchKey': 'There is no key {key}.',
  'coordination.revisionChanged': 'The key {key} has revision {revision} now.',
  'coordination.readAgain': 'Read it again: skein kv get {key}',
  'coordination.unexpectedAnswer': 'a transaction was answered with {type}',
  'coordination.tooManyWatches': '{max} watches are open on this machine.',
  'coordination.closeWatches': 'Close some of them.',
  'coordination.revisionCompacted':
    'Changes since revision {wanted} are no longer available: {oldest} is the oldest revision to watch from.',
  'coordination.readThenWatch':
    'Read the range again, then watch from the revision after that reading ({oldest} or later).',
  'coordination.lockWithoutSession': 'This machine has no valid session now, so it cannot hold a lock.',
  'coordination.stoppedWaiting': 'Stopped waiting for the lock {name}.',
  'coordination.queuePositionLost':
    'The place in the queue for the lock {name} was lost: this machine was disconnected for too long.',
  'coordination.requestAgain': 'Request the lock again.',
  'coordination.handoffUnconfirmed':
    'A lock was handed over on this machine, and the swarm has not confirmed that yet.',
  'coordination.invalidLockName': 'A lock name has 1 to 200 characters and no control characters.',
  'coordination.grantedTooLate': 'the lock was granted after the lease may have expired',
  'coordination.lockTimedOut': 'The lock {name} was not granted within {waitMs} ms.',
  'coordination.seeHolder': 'See who holds it with “skein lock list”.',
  'coordination.forLabel': 'for “{label}”',
  'coordination.lockHeldBy': 'The lock {name} is held by {machine}{purpose}.',
  'coordination.waitOrRetry': 'Wait for it, or try again later.',
  'coordination.notHeldHere': 'The lock {name} is not held here with token {token}.',
  'coordination.acquireFirst': 'Acquire the lock first; stop the program now.',
  'coordination.unknownLock': 'The lock {name} has not been used recently.',
  'coordination.listLocks': 'See all of them with “skein lock list”.',
  'coordination.leaseNotRenewed': 'the lease could not be renewed in time and may have expired',
} as const;
