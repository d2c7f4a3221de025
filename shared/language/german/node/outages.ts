import type { Dictionary } from '../../dictionary.ts';

/** The node's sentences about jobs while machines are unreachable or broken. */
export const outageSentences: Dictionary = {
  'the job log holds a job that its owner has not signed':
    'das Auftragsprotokoll enthält einen Auftrag, den sein Besitzer nicht signiert hat',
  'the snapshot of a job log is incomplete': 'der Zwischenstand eines Auftragsprotokolls ist unvollständig',
  'A job that survives lost contact': 'Ein Auftrag, der Verbindungsabbrüche übersteht,',
  'Attempts lost with their machines: {1}.': 'Mit ihren Rechnern verlorene Versuche: {1}.',
  'an attempt was lost with its machine': 'ein Versuch ging mit seinem Rechner verloren',
  'job number {1} is not available': 'die Auftragsnummer {1} ist nicht verfügbar',
  'Jobs continue on the machines that are online; locks, queues and values wait.':
    'Aufträge laufen auf den erreichbaren Rechnern weiter; Sperren, Warteschlangen und Werte warten.',
  'New tasks, locks, queues and values wait.': 'Neue Aufgaben, Sperren, Warteschlangen und Werte warten.',
  'Some results were lost with the machine that made them.':
    'Einige Ergebnisse gingen mit dem Rechner verloren, der sie erzeugt hat.',
  'There is not enough disk space for them.': 'Dafür ist kein Platz.',
  'The job was not submitted: locks, queues and --at-once need a majority of the voters.':
    'Der Auftrag wurde nicht angenommen: Sperren, Warteschlangen und --at-once brauchen eine Mehrheit der Wähler.',
  'They keep running, and others start them too after {1} s at the earliest.':
    'Sie laufen weiter, und andere beginnen sie frühestens nach {1} s ebenfalls.',
  'There is no coordinator: locks, queues and values wait':
    'Niemand koordiniert: Sperren, Warteschlangen und Werte warten',
  '{1} is considered lost: its locks are released': '{1} wird aufgegeben: Andere bekommen seine Sperren',
  'one more failure stops locks, queues and values': 'ein weiterer Ausfall hält Sperren, Warteschlangen und Werte an',
  'Turn on the missing machines.': 'Schalte die fehlenden Rechner ein.',
  'If they are gone for good: skein recover': 'Wenn sie für immer weg sind: skein recover',
  '{1} was removed from the swarm': '{1} wurde aus dem Schwarm entfernt',
  'the command that was waiting for it has exited': 'niemand wartet mehr darauf',
  'The machine that submitted this job is unreachable.':
    'Der Rechner, von dem dieser Auftrag stammt, ist nicht erreichbar.',
  'A job log is damaged.': 'Ein Auftragsprotokoll ist beschädigt.',
  'the command that waits for it was unreachable': 'der Befehl, der darauf wartet, war nicht erreichbar',
  'results were lost with {1}, which was removed': 'Ergebnisse gingen mit {1} verloren, der entfernt wurde',
  'Run the task again with “skein retry {1}.{2}”.': 'Wiederhole die Aufgabe mit „skein retry {1}.{2}“.',
  'its files were unreachable': 'ihre Dateien waren nicht erreichbar',
  'another job has the same number': 'ein anderer Auftrag hat dieselbe Nummer',
  'another attempt has replaced it': 'ein anderer Versuch hat ihn ersetzt',
  'this job needs a majority of the voters, and no coordinator is reachable':
    'dieser Auftrag braucht eine Mehrheit der Wähler, und kein Koordinator ist zu hören',
  '{1} is unreachable, and no other machine has taken over its jobs yet':
    '{1} ist nicht erreichbar, und noch hat kein anderer Rechner seine Aufträge übernommen',
  'this machine was disconnected and is catching up with the others':
    'dieser Rechner war getrennt und wartet darauf, was die anderen erledigt haben',
  'it will be retried in {1}; last time: {2}': 'nächster Versuch in {1}; zuletzt: {2}',
  'only {1} may start its tasks, and it is unreachable': 'nur {1} darf seine Aufgaben starten und ist nicht erreichbar',
  'its remaining inputs are on {1}, which is unreachable':
    'die übrigen Eingaben liegen auf {1}, und der ist nicht erreichbar',
  '{1} is unreachable and may still be running it': '{1} ist nicht erreichbar und arbeitet vielleicht noch daran',
  '{1} is back, and about to report': '{1} ist zurück und meldet sich gleich',
  'a second attempt starts when a slot is idle': 'ein zweiter Versuch beginnt, sobald ein Platz ungenutzt ist',
  'a second attempt may start in {1}': 'ein zweiter Versuch beginnt frühestens in {1}',
  'results are on their way from {1}': 'Ergebnisse sind von {1} unterwegs',
  'results are still on {1}, which is unreachable': 'Ergebnisse liegen noch auf {1}, und der ist nicht erreichbar',
  'It waits: {1}.': 'Wartet: {1}.',
  'Keep this machine on: {1}.': 'Lass diesen Rechner an: {1}.',
  'You can close this machine now.': 'Du kannst diesen Rechner jetzt zuklappen.',
  'The results arrive when it is back.': 'Die Ergebnisse kommen, wenn er zurück ist.',
  'not all machines have been updated': 'noch sind nicht alle Rechner aktualisiert',
  'this job needs a majority, and the others have none without it':
    'dieser Auftrag braucht eine Mehrheit, und ohne ihn haben die anderen keine',
  'only it may start the tasks of this job': 'nur er darf die Aufgaben dieses Auftrags starten',
  'it runs a task that no other machine can take over':
    'auf ihm läuft eine Aufgabe, die kein anderer Rechner übernehmen kann',
  'no other machine can take over this job now': 'kein anderer Rechner kann diesen Auftrag gerade übernehmen',
  'Keep this machine on: the inputs still have to be copied to {1}.':
    'Lass diesen Rechner an: Die Eingaben sind noch nach {1} zu kopieren.',
  'Keep this machine on: the inputs could not be copied to {1}.':
    'Lass diesen Rechner an: Die Eingaben ließen sich nicht nach {1} kopieren.',
  'Keep this machine on: {1} still to copy to {2}.': 'Lass diesen Rechner an: Noch {1} sind nach {2} zu kopieren.',
  'A fault on this machine prevents tasks from running here: {1}':
    'Wegen eines Fehlers auf diesem Rechner laufen hier keine Aufgaben: {1}',
  'This machine cannot store its list of jobs: {1}': 'Dieser Rechner kann seine Auftragsliste nicht speichern: {1}',
  'Check the free space and the permissions of its home folder.':
    'Prüfe den freien Platz und die Zugriffsrechte seines Ordners.',
  'Skein tries again by itself.': 'Skein versucht es von selbst wieder.',
  'Results wait here for the machines that asked for them: {1}.': 'Hier warten Ergebnisse auf ihre Auftraggeber: {1}.',
  'The last delivery failed: {1}': 'Die letzte Zustellung schlug fehl: {1}',
  'Last error, on {1}: {2}': 'Letzter Fehler, auf {1}: {2}',
  'The owner of {1} can allow it with “skein accept”.': 'Der Besitzer von {1} kann es mit „skein accept“ erlauben.',
  'Turn on {1}.': 'Schalte {1} ein.',
  'Turn on the voters that “skein status” names.': 'Schalte die Wähler ein, die „skein status“ nennt.',
  'See “skein doctor”.': 'Siehe „skein doctor“.',
  'Turn on {1}, or start the task again with “skein cancel {2}” and “skein retry {3}”.':
    'Schalte {1} ein, oder starte die Aufgabe mit „skein cancel {2}“ und „skein retry {3}“ neu.',
  'Turn on {1}, or wait.': 'Schalte {1} ein, oder warte.',
  'Turn on {1}, or run the task again with “skein retry {2}.{3}”.':
    'Schalte {1} ein, oder wiederhole die Aufgabe mit „skein retry {2}.{3}“.',
};
