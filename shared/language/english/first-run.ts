export const firstRun = {
  'firstRun.swarmCreated': '“{name}” is founded.',
  'firstRun.swarmCreatedHint': 'Invite the next machine when you like.',
  'firstRun.joinedHint':
    'It runs nothing for others until you say so in Settings. Did the inviting screen show other words than “{words}”? Then leave the swarm.',
  'firstRun.removedTitle': 'This machine is no longer in its swarm',
  'firstRun.removedHint': 'To join again, ask for a new invitation. You can also create a swarm of your own.',
  'firstRun.title': 'Share work across the machines you already own',
  'firstRun.about':
    'No server, no account. Machines that belong together form a swarm; one of them coordinates, and when it goes away another takes its turn.',
  'firstRun.noNearbyMachines':
    'None yet. Start Skein on another machine in this network: each then shows the other here, and a click begins.',
  'firstRun.createASwarm': 'Create a swarm',
  'firstRun.createIntroStart': 'This machine,',
  'firstRun.createIntroEnd': ', becomes its first member. It runs nothing for others until you say so.',
  'firstRun.swarmName': 'Name of the swarm',
  'firstRun.createFailed': 'The swarm was not created',
  'firstRun.creating': 'Creating…',
  'firstRun.askForInvitation': 'Ask a machine of the swarm for an invitation:',
  'firstRun.inviteInSettings': ', or Settings, Invite.',
  'firstRun.invitation': 'Invitation',
  'firstRun.linkHint': 'Words around the link do not matter.',
  'firstRun.linkMissing': 'There is no skein://join/ link in this text yet.',
  'firstRun.linkComplete': 'The link is complete. Whoever invited you will be asked.',
  'firstRun.findingInviter': 'Looking for the machine that made the invitation…',
  'firstRun.compareWords':
    'Found it. Its screen shows these words too; if they differ, somebody sits in between: let the other side turn this machine away.',
  'firstRun.awaitingApproval': 'Waiting until the other side lets this machine in.',
  'firstRun.joinFailed': 'This machine did not join',
  'firstRun.joinByAddress': 'Not in the list? Type the address or name of a machine that is in a swarm:',
  'firstRun.askIt': 'Ask it',
};
