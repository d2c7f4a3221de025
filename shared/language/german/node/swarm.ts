import type { Dictionary } from '../../dictionary.ts';

/** The node's sentences about the swarm: who coordinates, who belongs, who holds a lock. */
export const swarmSentences: Dictionary = {
  '{1} is the coordinator: another machine takes over within seconds.':
    '{1} koordiniert: Ein anderer Rechner übernimmt innerhalb von Sekunden.',
  'Tasks running there now: {1}.': 'Aufgaben, die gerade dort laufen: {1}.',
  'Locks that it holds: {1}.': 'Sperren, die er hält: {1}.',
  'Other machines can acquire them after about {1} s.': 'Andere können sie nach etwa {1} s haben.',
  'No changes can be committed until it is back: {1} of {2} voters would be left, and {3} must agree.':
    'Bis er zurück ist, kann nichts Neues entschieden werden: {1} von {2} Wählern wären noch da, und {3} müssen zustimmen.',
  '{1} is now the coordinator': '{1} koordiniert jetzt',
  'A late result of task {1} was refused: a newer attempt counts':
    'Ein verspätetes Ergebnis der Aufgabe {1} wurde abgelehnt: Ein neuerer Versuch zählt',
  'Lock “{1}” is free for others': 'Die Sperre „{1}“ ist frei für andere',
  'Task {1} goes to {2}': 'Aufgabe {1} geht an {2}',
  'Tasks {1} go to {2}': 'Die Aufgaben {1} gehen an {2}',
  'Tasks {1} and {2} more go to {3}': 'Die Aufgaben {1} und {2} weitere gehen an {3}',
  '{1} is back': '{1} ist zurück',
  '{1} has not come back: check that it is running and connected to the network.':
    '{1} ist nicht zurückgekommen: Sieh nach, ob er läuft und im Netzwerk ist.',
  '{1} notices that {2} is silent': '{1} bemerkt, dass {2} schweigt',
  'unplug another machine': 'den Stecker eines anderen ziehen',
  '{1} is already offline.': '{1} ist schon weg.',
  'Choose a machine that is online.': 'Zieh den Stecker eines Rechners, der da ist.',
  '{1} runs an earlier version of Skein, which cannot do that.':
    '{1} hat eine ältere Version von Skein, die das nicht kann.',
  'Update it, or pull its network cable by hand.': 'Aktualisiere ihn, oder zieh sein Netzwerkkabel von Hand.',
  'This machine is already unplugged.': 'Der Stecker dieses Rechners ist schon gezogen.',
  'Plug it in first: skein peer plug': 'Steck ihn erst wieder ein: skein peer plug',
  'This machine was unplugged for {1} s at the request of {2}':
    'Der Stecker dieses Rechners wurde für {1} s gezogen, auf Wunsch von {2}',
  'This machine is plugged in again': 'Dieser Rechner ist wieder eingesteckt',
  '{1} of {2} tasks are done so far.': 'Bisher sind {1} von {2} Aufgaben fertig.',
  'No job ran meanwhile, so none could be lost.': 'Inzwischen lief kein Auftrag, also konnte keiner verloren gehen.',
  'Start a job, then unplug the machine again.': 'Starte einen, und zieh den Stecker noch einmal.',
  '{1} of {2} tasks are done, each once.': '{1} von {2} Aufgaben sind fertig, jede einmal.',
  'None is missing.': 'Keine fehlt.',
  'The task is done, once: nothing was lost.': 'Die Aufgabe ist fertig, einmal: Nichts ging verloren.',
  'All {1} tasks are done, each once: nothing was lost.':
    'Alle {1} Aufgaben sind fertig, jede einmal: Nichts ging verloren.',
  'Job {1} has {2} of its {3} tasks.': 'Auftrag {1} hat {2} seiner {3} Aufgaben.',
  'Task {1} counts as done more than once.': 'Aufgabe {1} zählt mehr als einmal als fertig.',
  '{1} of {2} tasks of job {3} failed, such as {4}: {5}.':
    '{1} von {2} Aufgaben des Auftrags {3} sind gescheitert, etwa {4}: <5>.',
  'no coordinator seen since startup': 'seit dem Start war kein Koordinator zu hören',
  'the voters changed': 'die Wähler haben gewechselt',
  'the connection to the coordinator closed': 'die Verbindung zum Koordinator ging zu',
  'this machine woke up': 'dieser Rechner ist aufgewacht',
  'not enough voters answered': 'nicht genug Wähler haben geantwortet',
  'no voter of higher rank answered': 'kein Wähler von höherem Rang hat geantwortet',
  'the voter of higher rank did not take over in time': 'der Wähler von höherem Rang hat nicht rechtzeitig übernommen',
  'no majority answered the election in time': 'der Wahlgang fand nicht rechtzeitig eine Mehrheit',
  'the coordinator was silent for {1} ms': 'der Koordinator schwieg {1} ms lang',
  'it was the coordinator until the voters changed': 'er hat koordiniert, bis die Wähler wechselten',
  'the coordinator asks for votes': 'der Koordinator bittet um Stimmen',
  'another voter is still in contact with the coordinator': 'ein anderer Wähler hört den Koordinator noch',
  'a voter of lower rank started an election': 'ein Wähler von niedrigerem Rang hat gefragt',
  'a voter of higher rank is still in contact with the coordinator':
    'ein Wähler von höherem Rang hört den Koordinator noch',
  'voters of higher rank cannot reach a quorum': 'Wähler von höherem Rang erreichen keine Mehrheit',
  'lock {1} is in use as {2}, not as {3}': 'die Sperre {1} wird als <2> benutzt, nicht als <3>',
  'Everyone who uses a name must use it in the same way.':
    'Alle, die einen Namen benutzen, müssen ihn auf dieselbe Art benutzen.',
  'Wait until it is free, or take another name.': 'Warte, bis sie frei ist, oder nimm einen anderen Namen.',
  'a semaphore of {1}': 'Sperre mit {1} Zugängen',
  'a lock for readers and writers': 'Sperre für Lesende und Schreibende',
  'a request names 1 to {1} locks': 'eine Anfrage nennt 1 bis {1} Sperren',
  'a request names one lock twice': 'eine Anfrage nennt eine Sperre zweimal',
  'a semaphore has 1 to {1} permits': 'eine Sperre hat 1 bis {1} Zugänge',
  'a lock delay is at most {1} s': 'die Schonzeit einer Sperre dauert höchstens {1} s',
  'lock {1} is a semaphore: it has no readers and writers':
    'die Sperre {1} hat Zugänge: Lesende und Schreibende unterscheidet sie nicht',
  'lock {1} has no delay since slot {2}': 'die Sperre {1} hat keine Schonzeit seit Eintrag {2}',
  'It is over already.': 'Sie ist schon vorbei.',
  '{1} has asked for {2} before, in another way': '{1} hat schon einmal nach {2} gefragt, auf andere Art',
  'Release what it holds first.': 'Gib zuerst frei, was es hält.',
  'A reader never becomes a writer in place: two of them would wait for each other.':
    'Wer liest, fängt nicht einfach an zu schreiben: Zwei davon würden aufeinander warten.',
  '{1} locks are held': '{1} Sperren sind belegt',
  'Release some, or use fewer different names.': 'Gib einige frei, oder nimm weniger verschiedene Namen.',
  '{1} wait for lock {2}': '{1} warten auf die Sperre {2}',
  'Try again later.': 'Versuch es später noch einmal.',
  'is held by {1} with token {2}': 'wird von {1} mit Token {2} gehalten',
  'was lost by {1} and is not given to anyone for {2} s': 'ging {1} verloren und wird {2} s lang niemandem gegeben',
  'has others in line': 'hat andere in der Reihe',
  'lock {1} {2}': 'Sperre {1} <2>',
  'Wait for it, or try again later.': 'Warte darauf, oder versuch es später noch einmal.',
  'Asked by {1}.': 'Gefragt hat {1}.',
  'nobody holds it': 'niemand hält sie',
  '{1} holds it with token {2}{3}': '{1} hält sie mit Token {2}<3>',
  'and {1} more': 'und {1} weitere',
  'lock {1} is not held with token {2}: {3}': 'die Sperre {1} wird nicht mit Token {2} gehalten: <3>',
  'Look at the lock again; whoever worked under the old token must stop.':
    'Sieh dir die Sperre noch einmal an; wer unter dem alten Token gearbeitet hat, muss aufhören.',
  'session {1} belongs to another machine': 'Sitzung {1} gehört einem anderen Rechner',
  'Restart this node.': 'Starte Skein neu.',
  'session {1} is an earlier run than {2}, which is alive': 'Sitzung {1} ist ein früherer Lauf als {2}, der noch läuft',
  'Only the latest run of a machine may open a session.':
    'Nur der letzte Lauf eines Rechners darf eine Sitzung öffnen.',
  'Check that its state directory is not used twice.': 'Prüfe, ob sein Datenordner zweimal benutzt wird.',
  '{1} sessions are open': '{1} Sitzungen sind offen',
  'Wait until a machine leaves, or revoke one.': 'Warte, bis ein Rechner geht, oder entferne einen.',
  'session {1} is not alive: it expired, was closed, or a later run of its machine replaced it':
    'Sitzung {1} ist vorbei: Sie lief ab, wurde geschlossen, oder ein späterer Lauf ihres Rechners hat sie ersetzt',
  'Open a new session.': 'Öffne eine neue Sitzung.',
  'Whatever the old one held or ran is lost.': 'Was die alte hielt oder ausführte, ist verloren.',
  'leave the swarm': 'den Schwarm verlassen',
  'shut down': 'sich ausschalten',
  'its machine is about to {1}': 'sein Rechner will gleich <1>',
  'it is the preferred coordinator': 'er ist als Koordinator gefragter',
  'handed over: {1}': 'übergeben: <1>',
  'the disk of this machine is full': 'die Platte dieses Rechners ist voll',
  'a new epoch is being opened': 'eine neue Epoche beginnt',
  'no quorum of voters answered for {1} ms': '{1} ms lang hat keine Mehrheit der Wähler geantwortet',
  'follows the coordinator': 'folgt dem Koordinator',
  'a majority of the voters elected it': 'er hat die Mehrheit für sich',
  '{1} needs every machine of the swarm to run a newer version of Skein{2}.':
    '<1> braucht auf jedem Rechner des Schwarms eine neuere Version von Skein<2>.',
  'Update Skein there, or remove machines that will not come back; then try again.':
    'Aktualisiere Skein dort, oder entferne Rechner, die nicht wiederkommen; versuch es dann noch einmal.',
  'the last of them has just been updated': 'der letzte davon wurde gerade aktualisiert',
  'and some machines still run an older version or have not reported theirs: {1}{2}':
    'und es gibt noch Rechner mit einer älteren Version oder solche, die seither nicht zu hören waren: <1><2>',
  'the state of this machine differs from that of the majority':
    'was dieser Rechner hat, weicht von dem ab, was eine Mehrheit hat',
  'the swarm uses features that this version of Skein does not support':
    'der Schwarm ist auf einem Stand, den dieses Programm nicht versteht',
  'the coordinator is silent': 'der Koordinator schweigt',
  'a higher ballot took precedence': 'ein anderer Wahlgang hatte Vorrang',
  'too many requests of this machine are unanswered': 'zu viele Anfragen dieses Rechners sind unbeantwortet',
  'the disk of the coordinator is full': 'die Platte des Koordinators ist voll',
  'this machine is not the coordinator': 'dieser Rechner koordiniert nicht',
  'the coordinator has too many requests waiting': 'beim Koordinator warten zu viele Anfragen',
  '{1} reads of this machine are unanswered': '{1} Leseanfragen dieses Rechners sind unbeantwortet',
  'No coordinator was found within {1} s to confirm that the data is current.':
    'Innerhalb von {1} s fand sich kein Koordinator, der sagen könnte, wie weit das Protokoll ist.',
  'Wait until a majority of the voters is reachable, or read the local copy.':
    'Warte, bis eine Mehrheit der Wähler erreichbar ist, oder lies, was dieser Rechner weiß.',
  'The coordinator did not confirm within {1} s that the data is current.':
    'Der Koordinator hat nicht innerhalb von {1} s gesagt, wie weit das Protokoll ist.',
  'Try again, or read the local copy.': 'Versuch es noch einmal, oder lies, was dieser Rechner weiß.',
  'This machine did not catch up with the log within {1} s.':
    'Dieser Rechner hat das Protokoll nicht innerhalb von {1} s eingeholt.',
  'Try again in a moment, or read the local copy.':
    'Versuch es gleich noch einmal, oder lies, was dieser Rechner weiß.',
  'An entry without a command: a barrier, a filled gap or a change of voters':
    'Ein Eintrag ohne Befehl: eine Marke, eine geschlossene Lücke oder ein Wechsel der Wähler',
  'refused: {1}': 'abgelehnt: <1>',
  'granted, token {1}': 'erteilt, Token {1}',
  'waiting at position {1}': 'wartet an Stelle {1}',
  'job {1}': 'Auftrag {1}',
  'condition not met': 'galt nicht',
  '{1} changed': '{1} geändert',
  'This machine does not know the voters yet.': 'Dieser Rechner weiß noch nicht, wer abstimmt.',
  'the home base, {1}': 'am Stammrechner, {1}',
  '{1} of {2} voters can be reached and {3} are needed: no changes can be committed.':
    '{1} von {2} Wählern sind erreichbar, und {3} sind nötig: Nichts Neues kann entschieden werden.',
  'The swarm depends on {1}: while it is off, no changes can be committed.':
    'Alles hängt <1>: Solange er aus ist, kann nichts Neues entschieden werden.',
  '{1} of {2} voters {3} already offline: if one more fails, no changes can be committed.':
    '{1} von {2} Wählern schon aus: Noch einer, und nichts Neues kann entschieden werden.',
  '{1}{2} of {3} voters can go offline without interrupting work.':
    '<1><2> von {3} Wählern darf ausfallen, und es geht weiter.',
  '{1} of {2} voters {3} offline; {4} more can fail.': '{1} von {2} Wählern aus; {4} weitere dürfen ausfallen.',
  'This machine waits for any member that knows the swarm’s state.':
    'Dieser Rechner wartet auf irgendein Mitglied, das den Stand des Schwarms kennt.',
  'The voters that are online are electing a coordinator.': 'Die Wähler, die da sind, wählen einen von sich.',
  'The swarm is waiting for {1} to come back: {2} voters are needed.':
    'Alle warten, dass <1> zurückkommt: {2} Wähler sind nötig.',
  '{1} {2} for a machine.': '{1} <2> auf einen Rechner.',
  'task waits': 'Aufgabe wartet',
  'tasks wait': 'Aufgaben warten',
  '{1} {2} for a lock.': '{1} <2> auf eine Sperre.',
  'request waits': 'Anfrage wartet',
  'requests wait': 'Anfragen warten',
  'This machine stopped participating': 'Dieser Rechner macht nicht mehr mit',
  'Voters: {1}': 'Wähler: {1}',
  'configuration {1}, from slot {2} on': 'Besetzung {1}, ab Eintrag {2}',
  'Snapshot up to slot {1}': 'Zwischenstand bis Eintrag {1}',
  'created here': 'hier angelegt',
  'received from another machine': 'von einem anderen Rechner übernommen',
  'There is no coordinator': 'Niemand koordiniert',
  'Lost contact with the coordinator {1}': '{1} ist als Koordinator nicht mehr zu hören',
  '{1} is the coordinator': '{1} koordiniert',
  'at slot {1}': 'bei Eintrag {1}',
  '{1} has a different {2} than the others {3}': '<1> hat <2> anders als die anderen, <3>',
  '{1} and another machine differ in their {2} {3}': '{1} und ein anderer Rechner haben verschiedene Stände: <2>, <3>',
  'a majority agrees, so it sets its own state aside and copies theirs':
    'eine Mehrheit ist sich einig, also legt er seine Aufzeichnung beiseite und lernt von den anderen',
  'there is no third copy to decide which is right; both continue and nothing is discarded':
    'es gibt keine dritte Kopie, die zeigt, wer recht hat; beide machen weiter, und nichts wird weggeworfen',
  'this machine': 'dieser Rechner',
  'It sets its state aside and copies it from the other machines automatically.':
    'Er legt seine Aufzeichnung beiseite und lernt von selbst von den anderen.',
  'Check its memory and its disk.': 'Prüfe seinen Speicher und seine Platte.',
  'it is damaged, or of another machine or version':
    'sie ist beschädigt oder von einem anderen Rechner oder einer anderen Version',
  'Only an admin can choose the coordinator.': 'Nur ein Admin kann sagen, welcher Rechner für alle entscheidet.',
  'Run this on a machine with the admin role: skein peer list shows the roles.':
    'Mach das auf einem Rechner mit der Rolle Admin: skein peer list zeigt die Rollen.',
  'This machine is not connected to a network.': 'Dieser Rechner ist in keinem Netz.',
  'Connect it to the network of your other machines.': 'Verbinde ihn mit dem Netz deiner anderen Rechner.',
  'This machine is connected to a network: {1}.': 'Dieser Rechner ist in einem Netz: {1}.',
  'A VPN is on ({1}).': 'Ein VPN ist an ({1}).',
  'Some VPNs block access to the local network.': 'Manche trennen einen Rechner von denen im eigenen Netz.',
  'If a machine is missing, allow the local network in the settings of the VPN, or turn it off for a moment.':
    'Wenn ein Rechner fehlt, erlaube in den Einstellungen des VPN das lokale Netz, oder schalte es kurz aus.',
  'Skein was started with --no-mdns: it does not look for other machines.':
    'Skein wurde mit --no-mdns gestartet: Es sucht nicht nach anderen Rechnern.',
  'Start it without that option, or join with a link.': 'Starte es ohne, oder tritt mit einem Link bei.',
  'Another machine has the same key as this one, at {1}: one is a copy of the other.':
    'Ein anderer Rechner hat denselben Schlüssel wie dieser, unter {1}: Einer ist eine Kopie des anderen.',
  'Only one of them can be in the swarm.': 'Nur einer davon kann im Schwarm sein.',
  'On the copy, create a new key: skein doctor --new-key.':
    'Lass Skein auf der Kopie einen neuen Schlüssel machen: skein doctor --new-key.',
  'It can then join as a separate machine.': 'Dann kann sie als eigener Rechner beitreten.',
  'Local discovery (mDNS) does not work: this machine does not receive its own query.':
    'Dieser Rechner kann sein Netz nicht fragen, wer da ist: Seine eigene Frage kommt nicht zurück.',
  'Let Skein use UDP port 5353 in the firewall of this machine, and local networks in its privacy settings.':
    'Erlaube Skein in der Firewall dieses Rechners den UDP-Port 5353 und in seinen Datenschutzeinstellungen lokale Netze.',
  'No other device in the network answers.': 'Kein anderes Gerät im Netz antwortet.',
  'Guest networks and some routers isolate devices from each other.':
    'Gastnetze und manche Router trennen Geräte voneinander.',
  'Use the main network on both machines.': 'Nimm auf beiden Rechnern das Hauptnetz.',
  'Or join with an address: skein join 192.168.1.20': 'Oder tritt mit einer Adresse bei: skein join 192.168.1.20',
  'Local discovery works on this network: {1} answered.':
    'Geräte in diesem Netz hören einander: {1} haben geantwortet.',
  '{1} reaches this machine.': '{1} erreicht diesen Rechner.',
  '“{1}” is not a host name or address.': '„{1}“ ist weder ein Hostname noch eine Adresse.',
  'Write it like desk.local, 192.168.1.20, 192.168.1.20:41731 or [fd00::20]:41731.':
    'Beispiele: desk.local, 192.168.1.20, 192.168.1.20:41731 oder [fd00::20]:41731.',
  'If that one has a firewall, run this there: skein doctor': 'Hat er eine Firewall, führe dort aus: skein doctor',
  'The machine at {1} is not a member of this swarm.': 'Der Rechner unter {1} ist kein Mitglied dieses Schwarms.',
  'Invite it: skein invite': 'Lade ihn ein: skein invite',
  '{1} is this machine.': '{1} ist dieser Rechner.',
  'Enter the address of another member.': 'Gib die Adresse eines anderen Mitglieds ein.',
  'The name “{1}” could not be resolved.': 'Der Name „{1}“ konnte nicht aufgelöst werden.',
  'Use the IP address.': 'Verwende die IP-Adresse.',
  'To see it, run this on that machine: skein doctor': 'Dieser Befehl zeigt sie auf dem anderen Rechner: skein doctor',
  'No member answers at {1}.': 'Unter {1} antwortet kein Mitglied.',
  'Check that Skein runs there.': 'Prüfe, ob Skein dort läuft.',
  'To see its address, port and firewall rule, run this on that machine: skein doctor':
    'Dieser Befehl zeigt dort Adresse, Port und Firewall-Regel: skein doctor',
  'Skein listens for members on TCP port {1}.': 'Skein wartet auf TCP-Port {1} auf Verbindungen von Mitgliedern.',
  'If this machine has a firewall, allow TCP ports {1} and UDP port 5353:':
    'Hat dieser Rechner eine Firewall, gib die TCP-Ports {1} und den UDP-Port 5353 frei:',
  'Other machines can connect, so a router may be isolating these two.':
    'Andere kommen durch, vielleicht trennt also ein Router diese Rechner.',
  'If it is the firewall, allow TCP ports {1}:': 'Liegt es an der Firewall, gib die TCP-Ports {1} frei:',
  '{1} cannot connect to this machine directly.': 'Von {1} aus ist dieser Rechner nicht direkt erreichbar.',
  'No other member has confirmed that this machine accepts connections.':
    'Kein anderes Mitglied hat bestätigt, dass dieser Rechner Verbindungen annimmt.',
  'Traffic with {1} is relayed through {2}.': 'Der Datenverkehr mit {1} wird über {2} weitergeleitet.',
  'That is slower, and needs a relaying member to stay on.':
    'Das ist langsamer, und ein weiterleitendes Mitglied muss eingeschaltet bleiben.',
  'For a direct connection it is enough that one of the two machines accepts connections from the other.':
    'Für eine direkte Verbindung genügt es, dass einer der beiden Rechner Verbindungen des anderen annimmt.',
  'If an address has changed: skein peer connect HOST': 'Falls sich eine Adresse geändert hat: skein peer connect HOST',
  'The clock of {1} is {2} min {3} this one.': 'Die Uhr von {1} geht {2} min <3>.',
  'Times in lists and on files are off by the same amount.':
    'Zeitangaben in Listen und von Dateien weichen um so viel ab.',
  'ahead of': 'vor',
  'Turn on automatic time synchronization on both machines.': 'Lass beide Rechner ihre Zeit aus dem Netz holen.',
  'no swarm yet': 'noch kein Schwarm',
  'Skein is seen nearby on {1}.': 'Skein ist in der Nähe zu sehen auf <1>.',
  'This machine has not joined a swarm yet.': 'Dieser Rechner ist noch in keinem Schwarm.',
  'Start Skein on the other machine, then: skein nearby': 'Starte Skein auf dem anderen Rechner, dann: skein nearby',
  'Join one of them: skein join NAME': 'Tritt einem davon bei: skein join NAME',
  'All {1} machines of “{2}” are online.': 'Alle {1} Rechner von „{2}“ sind da.',
  '{1} {2} offline, of the {3} machines of “{4}”.': 'Nicht da: <1>, von {3} Rechnern in „{4}“.',
  'Check that they are on, on the same network and running Skein; then run skein doctor on them.':
    'Sieh nach, ob sie an sind, im selben Netz, und ob Skein dort läuft; starte dann dort skein doctor.',
  'A lock name has 1 to 200 characters and no control characters.':
    'Der Name einer Sperre hat 1 bis 200 Zeichen und keine Steuerzeichen.',
  'the lock was granted after the lease may have expired': 'die Zusage kam, als auf die Frist kein Verlass mehr war',
  'The lock {1} was not granted within {2} ms.': 'Die Sperre {1} wurde nicht innerhalb von {2} ms erteilt.',
  'See who holds it with “skein lock list”.': 'Wer sie hält, zeigt „skein lock list“.',
  'for “{1}”': 'für „{1}“',
  'The lock {1} is held by {2}{3}.': 'Die Sperre {1} hält gerade {2}<3>.',
  'The lock {1} is not held here with token {2}.': 'Die Sperre {1} wird hier nicht mit Token {2} gehalten.',
  'Acquire the lock first; stop the program now.': 'Nimm zuerst die Sperre; beende das Programm jetzt.',
  'The lock {1} has not been used recently.': 'Die Sperre {1} hat in letzter Zeit niemand benutzt.',
  'See all of them with “skein lock list”.': 'Alle zeigt „skein lock list“.',
  'the lease could not be renewed in time and may have expired':
    'die Frist konnte nicht rechtzeitig verlängert werden: Sie kann vorbei sein',
  'A lock was handed over on this machine, and the swarm has not confirmed that yet.':
    'Eine Sperre hat auf diesem Rechner den Inhaber gewechselt, und der Schwarm weiß es noch nicht.',
  'Wait until a coordinator is reachable again.': 'Warte, bis wieder ein Koordinator zu hören ist.',
  'This machine has no valid session now, so it cannot hold a lock.':
    'Dieser Rechner hat gerade keine gültige Sitzung, also kann er keine Sperre halten.',
  'Stopped waiting for the lock {1}.': 'Das Warten auf die Sperre {1} wurde abgebrochen.',
  'The place in the queue for the lock {1} was lost: this machine was disconnected for too long.':
    'Der Platz in der Reihe für die Sperre {1} ging verloren: Dieser Rechner hatte zu lange keinen Kontakt.',
  'Request the lock again.': 'Frag noch einmal nach der Sperre.',
  'This machine is in contact with a coordinator: the swarm is working.':
    'Dieser Rechner hört einen Koordinator: Der Schwarm funktioniert.',
  'If that is wrong, try again in a minute.': 'Wenn das nicht stimmt, versuch es in einer Minute noch einmal.',
  'This machine is online: there is no need to abandon it.': 'Dieser Rechner ist da: Er muss nicht aufgegeben werden.',
  'Epoch {1} has ended or was promised to another machine.':
    'Epoche {1} ist vorbei, oder jemand anders hat die Zusage.',
  'or {1} h must pass': 'oder {1} h müssen vergehen',
  'A second admin must confirm it{1}.': 'Ein zweiter Admin muss es bestätigen<1>.',
  'Run “skein recover” on a machine of another admin.': 'Starte „skein recover“ auf dem Rechner eines anderen Admins.',
  'The recovery order is signed by a machine that is not an admin.':
    'Der Auftrag zur Wiederherstellung ist von einem Rechner unterschrieben, der kein Admin ist.',
  'The same admin has given a later order since.': 'Derselbe Admin hat seither einen späteren Auftrag gegeben.',
  'Run “skein recover” again.': 'Starte „skein recover“ noch einmal.',
  '{1} admins have asked for a new quorum already.': '{1} Admins haben schon um eine neue Mehrheit gebeten.',
  'Confirm one of them.': 'Bestätige eine davon.',
  'This machine has not synchronized with the swarm yet: it has no state to recover from.':
    'Dieser Rechner hat vom Schwarm noch nichts gehört: Er hat nichts, womit es weitergehen könnte.',
  'Only an admin can force a new quorum.': 'Nur ein Admin kann eine neue Mehrheit erzwingen.',
  'Run this on an admin machine.': 'Mach das auf dem Rechner eines Admins.',
  'Enough voters can be reached: there is nothing to recover.':
    'Genug Wähler sind erreichbar: Es gibt nichts wiederherzustellen.',
  'If no coordinator is elected within a minute, look at “skein status” on each machine.':
    'Wenn innerhalb einer Minute kein Koordinator gewählt ist, sieh auf jedem Rechner in „skein status“ nach.',
  '{1} can be reached or has no vote.': '{1} ist erreichbar oder hat keine Stimme.',
  'Name only what “skein recover” lists.': 'Nenne nur, was „skein recover“ auflistet.',
  'To continue, {1} must be abandoned too.': 'Damit es weitergeht, muss auch {1} aufgegeben werden.',
  'Add: --abandon {1}': 'Füg hinzu: --abandon {1}',
  'If those machines are still running somewhere, the same job may run twice, and what they agree on is set aside.':
    'Wenn jene Rechner irgendwo noch laufen, kann derselbe Auftrag zweimal laufen, und was sie beschließen, wird beiseitegelegt.',
  'without {1}': 'ohne {1}',
  'A new quorum was forced{1}: epoch {2} has started.':
    'Eine neue Mehrheit wurde erzwungen<1>: Epoche {2} hat begonnen.',
  'form a new quorum from the remaining disks': 'die vorhandenen Platten neu abstimmen zu lassen',
  'continue without {1}': 'ohne {1} weiterzumachen',
  '{1} asks to {2}.': '{1} bittet darum, <2>.',
  '{1} does not want to {2}.': '{1} ist dagegen, <2>.',
  'Fewer admins want to {1}.': 'Weniger Admins sind dafür, <1>.',
  '{1} wants to {2}, too.': '{1} ist auch dafür, <2>.',
  'does not agree to the new epoch': 'stimmt der neuen Epoche nicht zu',
  'does not promise the new epoch': 'sagt der neuen Epoche nicht zu',
  'does not open the new epoch': 'öffnet die neue Epoche nicht',
  'Only an admin who has confirmed an order can ask for it to be carried out.':
    'Nur ein Admin, der einen Auftrag bestätigt hat, kann darum bitten, ihn auszuführen.',
  'Other voters than the order names cannot be reached from there.':
    'Von dort sind andere Wähler nicht erreichbar, als der Auftrag nennt.',
  'Epoch {1} is not open after {2} s.': 'Epoche {1} ist nach {2} s nicht offen.',
  'Only an admin can object to a new quorum.': 'Nur ein Admin kann einer neuen Mehrheit widersprechen.',
  'Asking the owner first': 'Den Besitzer vorher zu fragen,',
  'prefer it as coordinator': 'koordinieren, wann immer es geht',
  'use it as coordinator only as a last resort': 'nur koordinieren, wenn sonst niemand kann',
  'rank it automatically': 'koordinieren, wie die Erfahrung es nahelegt',
  'No coordinator: {1}': 'Kein Koordinator: <1>',
  '{1} is the coordinator: {2}': '{1} koordiniert: <2>',
  'Voters are now {1}': 'Wähler sind jetzt {1}',
  '{1} is online': '{1} ist da',
  '{1} is offline: its session expired': '{1} ist weg: Seine Sitzung lief ab',
  '{1} has closed its session': '{1} hat seine Sitzung beendet',
  'Lock {1} granted to': 'Sperre {1} erteilt an',
  'Lock {1} granted to {2} with token {3}': 'Sperre {1} erteilt an {2} mit Token {3}',
  'Lock {1} (token {2}) ended: {3}': 'Sperre {1} (Token {2}) beendet: <3>',
  'Lock {1} is now shared: {2} keeps it for reading (token {3})':
    'Sperre {1} ist jetzt geteilt: {2} liest weiter (Token {3})',
  'Lock {1} is available again: its delay has ended': 'Sperre {1} ist wieder zu haben: Ihre Schonzeit ist vorbei',
  '{1} submitted {2}': '{1} hat <2> abgeschickt',
  'A late result of {1}.{2} (attempt {3}) was refused: {4}':
    'Ein spätes Ergebnis von {1}.{2} (Versuch {3}) wurde abgelehnt: <4>',
  '{1} changed the preference for {2}: {3}': '{1} bittet {2}: <3>',
  '{1} in band {2}': '{1} in Gruppe {2}',
  'Coordinator preference, from 0 to 4: {1}': 'Als Koordinator gefragt, von 0 bis 4: <1>',
  'All machines now support feature level {1}: its new features are available':
    'Jeder Rechner kann jetzt Stand {1}: Was er gebracht hat, ist benutzbar',
  '{1} of {2} tasks done': '{1} von {2} Aufgaben fertig',
  '{1} has {2}{3}': '<1> ist <2><3>',
  'ended: {1}': 'ist zu Ende: <1>',
  'Task {1}.{2} of {3} on {4}: {5}': 'Aufgabe {1}.{2} von <3> auf {4}: <5>',
  'This machine cannot detect {1}.': 'Dieser Rechner kann nicht feststellen, <1>.',
  'This works only while the Skein desktop app is running.': 'Er kann es, solange die Desktop-App von Skein läuft.',
  'whether it runs on battery': 'ob er auf Akku läuft',
  'whether someone is using it': 'ob jemand ihn benutzt',
  'This machine has joined and is waiting for a coordinator.':
    'Dieser Rechner ist beigetreten und wartet darauf, von einem Koordinator zu hören.',
  'No majority for {1} s: {2} of {3} voters can be reached, {4} needed.':
    'Seit {1} s keine Mehrheit: {2} von {3} Wählern sind erreichbar, {4} nötig.',
  '{1} {2} missing.': 'Es fehlt: <1>.',
  'No coordinator for {1} s, although enough voters can be reached: their disks may have been lost or restored from a backup.':
    'Seit {1} s kein Koordinator, obwohl genug Wähler erreichbar sind: Vielleicht gingen ihre Platten verloren oder stammen aus einer Sicherung.',
  'An admin can form a new quorum, on the Consensus screen or with “skein recover”.':
    'Ein Admin kann sie neu abstimmen lassen, auf der Seite „Konsens“ oder mit „skein recover“.',
  'No coordinator for {1} s: the voters are electing one.':
    'Seit {1} s kein Koordinator: Die Wähler wählen gerade einen.',
  'The newest entry of the log is': 'Der neueste Eintrag des Protokolls liegt',
  '{1} entries of the log are': '{1} Einträge des Protokolls liegen',
  '{1} on one disk only: no other machine has confirmed a copy yet.':
    '<1> nur auf einer Platte: Kein anderer Rechner hat bisher eine Kopie bestätigt.',
  '{1} more may fail': 'noch verkraftbar: {1}',
  '{1} cannot be reached: {2}.': 'Nicht erreichbar: <1>; <2>.',
  '{1} asks {2}: see the Consensus screen, or “skein recover”.':
    '{1} bittet <2>: Siehe die Seite „Konsens“ oder „skein recover“.',
  'for that': 'darum',
  'to continue without {1}': 'darum, ohne {1} weiterzumachen',
  '{1} has': '{1} hat',
  '{1} machines have': '{1} Rechner haben',
  '{1} free slots while work of job {2} waits: {3}.': '<1> freie Plätze, während Arbeit von Auftrag {2} wartet: <3>.',
  'Job {1} is not waiting for your approval.': 'Auftrag {1} wartet nicht auf dein Wort.',
  'List the jobs that are: skein accept': 'Was wartet, zeigt: skein accept',
  'Up to {1} answers are kept.': 'Bis zu {1} Antworten werden gespeichert.',
  'Answer permanently with --always, or clear old answers: skein accept commands --ask-again':
    'Antworte für immer, mit --always, oder vergiss alte Antworten: skein accept commands --ask-again',
  'That machine is no longer waiting.': 'Jener Rechner wartet nicht mehr.',
  'It may have disconnected, or the request was already answered.':
    'Er ist vielleicht weg, oder jemand hat schon entschieden.',
  'This machine is taking tasks from others again': 'Dieser Rechner arbeitet wieder für andere',
  'This machine is not taking tasks from others now: it {1}': 'Dieser Rechner arbeitet gerade nicht für andere: <1>',
  'This machine is no longer paused': 'Die Pause dieses Rechners ist vorbei',
  'The number of slots must be a whole number.': 'Plätze sind ganze Zahlen.',
  'The owner of this machine changed what it runs': 'Der Besitzer dieses Rechners hat geändert, was er ausführt',
  'The owner of this machine changed its transfer speed limit':
    'Der Besitzer dieses Rechners hat geändert, wie schnell Dateien kommen und gehen',
  'The owner of this machine changed its storage limit':
    'Der Besitzer dieses Rechners hat geändert, wie viel er aufhebt',
  'The owner of this machine changed its tags': 'Der Besitzer dieses Rechners hat dessen Schlagwörter geändert',
  'This machine is paused: it takes no new tasks': 'Dieser Rechner macht Pause: Er nimmt keine neuen Aufgaben',
  'This machine takes tasks again': 'Dieser Rechner nimmt wieder Aufgaben',
  'The owner of this machine said {1} to job {2}': 'Der Besitzer dieses Rechners hat <1> zu Auftrag {2} gesagt',
  'A machine has up to {1} tags.': 'Ein Rechner hat bis zu {1} Schlagwörter.',
  'not here': 'nicht da',
  'only its own work': 'nur eigene Arbeit',
  'every member': 'jedem Mitglied',
  'at most 1 core': 'höchstens 1 Kern',
  'at most {1} cores': 'höchstens {1} Kerne',
  'at most {1} of memory': 'höchstens {1} Speicher',
  'after its owner approves': 'sobald sein Besitzer ja sagt',
  'This machine is already in the swarm {1}.': 'Dieser Rechner ist schon im Schwarm {1}.',
  'Leave it first with “skein leave”.': 'Verlass ihn zuerst mit „skein leave“.',
  'There is no such invitation.': 'Diese Einladung gibt es nicht.',
  'It may have expired.': 'Sie ist vielleicht vorbei.',
  'See “skein invitations”.': 'Siehe „skein invitations“.',
  'This is the machine itself.': 'Das ist der Rechner selbst.',
  'Use “skein leave” on it.': 'Nimm dort „skein leave“.',
  'This machine is the only admin: without it, no machine could be invited or removed.':
    'Dieser Rechner ist der einzige Admin: Ohne ihn könnte niemand mehr eingeladen oder entfernt werden.',
  'Invite another machine with the admin role first.': 'Lade zuerst einen anderen Rechner mit der Rolle Admin ein.',
  'a feature level that it cannot read': 'ein Stand, den er nicht lesen kann',
  'feature level {1}': 'Stand {1}',
  'This machine runs Skein {1}, which supports feature levels up to {2}; the swarm has moved to {3}.':
    'Dieser Rechner hat Skein {1}, das das Protokoll des Schwarms bis Stand {2} versteht; der Schwarm ist bei <3>.',
  'Its data is kept, and it resumes where it stopped.':
    'Was auf seiner Platte ist, bleibt, und er macht von dort aus weiter.',
  'It is not participating now.': 'Er macht gerade nicht mit.',
  'The swarm uses feature level {1} of {2}': 'Der Schwarm benutzt Stand {1} von {2}',
  '{1} and is about to upgrade.': '<1> und geht gleich weiter.',
  '{1}: the newest features are unavailable until Skein is updated on {2}.':
    '<1>: Was die neueste Version gebracht hat, wartet, bis Skein auf <2> aktualisiert ist.',
  'wake other machines': 'andere Rechner wecken',
  '{1} is awake.': '{1} ist wach.',
  '{1} does not let others wake it.': '{1} lässt sich nicht von anderen wecken.',
  'On that machine: skein accept commands --wake': 'Auf jenem Rechner: skein accept commands --wake',
  'No online machine can wake {1}.': 'Kein Rechner, der da ist, konnte {1} wecken.',
  'Only a machine in the same network can wake it.': 'Nur ein Rechner im selben Netz kann ihn wecken.',
  'The hours can have up to {1} ranges.': 'Zeiten haben bis zu {1} Teile.',
  '“{1}” is not a valid range of hours.': '„{1}“ sind keine Zeiten.',
  'For example: 22:00-07:00, or mon-fri 18:00-08:00, weekends':
    'Schreib zum Beispiel: 22:00-07:00 oder Mo-Fr 18:00-08:00, Wochenende',
};
