export const firstRun = {
  'firstRun.swarmCreated': '“{name}” was created.',
  'firstRun.swarmCreatedHint': 'Invite the next machine when you like.',
  'firstRun.joinedHint':
    'It runs nothing for others until you allow it in Settings. If the inviting screen did not show “{words}”, leave the swarm.',
  'firstRun.removedTitle': 'This machine is no longer in its swarm',
  'firstRun.removedHint': 'To join again, ask for a new invitation. You can also create a swarm of your own.',
  'firstRun.title': 'Share work across the machines you already own',
  'firstRun.about':
    'No server, no account. Your machines form a swarm. One of them coordinates, and another takes over when it goes offline.',
  'firstRun.noNearbyMachines':
    'None yet. Start Skein on another machine in this network. It will appear here, and you can connect with one click.',
  'firstRun.createASwarm': 'Create a swarm',
  'firstRun.createIntroStart': 'This machine,',
  'firstRun.createIntroEnd': ', becomes its first member. It runs nothing for others until you allow it.',
  'firstRun.swarmName': 'Name of the swarm',
  'firstRun.createFailed': 'The swarm was not created',
  'firstRun.creating': 'Creating…',
  'firstRun.askForInvitation': 'On an admin’s machine, click “Invite” and paste the link here.',
  'firstRun.invitation': 'Invitation',
  'firstRun.linkHint': 'Text around the link is ignored.',
  'firstRun.linkMissing': 'There is no skein://join/ link in this text yet.',
  'firstRun.linkComplete': 'The link is complete. Whoever invited you will be asked.',
  'firstRun.findingInviter': 'Looking for the machine that made the invitation…',
  'firstRun.compareWords':
    'Found it. Its screen should show the same words. If they differ, someone is intercepting the connection: ask the other side to reject this machine.',
  'firstRun.awaitingApproval': 'Waiting until the other side lets this machine in.',
  'firstRun.joinFailed': 'This machine did not join',
  'firstRun.joinByAddress': 'Not in the list? Type the address or name of a machine that is in a swarm:',
  'firstRun.askIt': 'Ask it',
};
