export const doctor = {
  'doctor.noNetwork': 'This machine is not connected to a network.',
  'doctor.connectToNetwork': 'Connect it to the network of your other machines.',
  'doctor.connected': 'This machine is connected to a network: {addresses}.',
  'doctor.listening': 'Skein listens for members on TCP port {port}.',
  'doctor.vpnOn': 'A VPN is on ({name}). Some VPNs block access to the local network.',
  'doctor.allowLanInVpn':
    'If a machine is missing, allow the local network in the settings of the VPN, or turn it off for a moment.',
  'doctor.discoveryOff': 'Skein was started with --no-mdns: it does not look for other machines.',
  'doctor.enableDiscovery': 'Start it without that option, or join with a link.',
  'doctor.isCopy': 'The machine {copy} is a copy of “{name}”, and has the same key as the original, {original}.',
  'doctor.sameKey': 'Several machines run as “{name}” with the same key: {machines}. One is a copy of the other.',
  'doctor.mailWaits': 'Mail for that name waits until this is fixed.',
  'doctor.keepKeyIfOtherGone':
    'Only one of them is connected. If the other is gone for good or has a new key, run this on the one that remains: skein doctor --keep-key',
  'doctor.notIdentified':
    '“{name}” has had a copy, and the machine that is connected has not said which of them it is. If this lasts, update Skein there.',
  'doctor.duplicateKey':
    'Another machine has the same key as this one, at {address}: one is a copy of the other. Only one of them can be in the swarm.',
  'doctor.createNewKey':
    'On the copy, create a new key: skein doctor --new-key. It can then join as a separate machine.',
  'doctor.multicastBlocked': 'Local discovery (mDNS) does not work: this machine does not receive its own query.',
  'doctor.allowLocalNetwork':
    'Allow Skein, “node” or your terminal in System Settings, Privacy & Security, Local Network. If the app or terminal that started Skein has quit since, stop Skein and start it again. A firewall must allow UDP port 5353.',
  'doctor.allowMdns':
    'Let Skein use UDP port 5353 in the firewall of this machine, and local networks in its privacy settings.',
  'doctor.nobodyAnswers':
    'No other device in the network answers. Guest networks and some routers isolate devices from each other.',
  'doctor.useMainNetwork': 'Use the main network on both machines. Or join with an address: skein join 192.168.1.20',
  'doctor.discoveryWorks': 'Local discovery works on this network: {others} answered.',
  'doctor.reachableFrom': '{name} reaches this machine.',
  'doctor.openPorts': 'If this machine has a firewall, allow TCP ports {ports} and UDP port 5353:',
  'doctor.routerMayIsolate':
    'Other machines can connect, so a router may be isolating these two. If it is the firewall, allow TCP ports {ports}:',
  'doctor.unreachableFrom': '{machines} cannot connect to this machine directly.',
  'doctor.reachabilityUnconfirmed': 'No other member has confirmed that this machine accepts connections.',
  'doctor.relayed':
    'Traffic with {peers} is relayed through {via}. That is slower, and needs a relaying member to stay on.',
  'doctor.oneSideIsEnough':
    'For a direct connection it is enough that one of the two machines accepts connections from the other.',
  'doctor.synchronizeClocks': 'Turn on automatic time synchronization on both machines.',
  'doctor.noSwarmYet': 'no swarm yet',
  'doctor.seenNearby': 'Skein is seen nearby on {machines}.',
  'doctor.notJoined': 'This machine has not joined a swarm yet.',
  'doctor.startOtherMachine': 'Start Skein on the other machine, then: skein nearby',
  'doctor.joinNearby': 'Join one of them: skein join NAME',
  'doctor.allOnline': 'All {members} machines of “{name}” are online.',
  'doctor.checkOfflineMachines':
    'Check that they are on, on the same network and running Skein; then run skein doctor on them. If an address has changed: skein peer connect HOST',
  'doctor.clockAhead':
    'The clock of {name} is {minutes} min ahead of this one. Times in lists and on files are off by the same amount.',
  'doctor.clockBehind':
    'The clock of {name} is {minutes} min behind this one. Times in lists and on files are off by the same amount.',
  'doctor.oneOffline': '{names} is offline, of the {members} machines of “{name}”.',
  'doctor.severalOffline': '{names} are offline, of the {members} machines of “{name}”.',
  'doctor.windowsFirewallSteps':
    'In Windows Security > Firewall & network protection > Allow an app through firewall, tick “{program}”, or add it. If you cancelled the firewall’s prompt, it stays blocked until then.',
  'doctor.macFirewallSteps':
    'In System Settings > Network > Firewall > Options, allow incoming connections for “{program}”.',
} as const;
