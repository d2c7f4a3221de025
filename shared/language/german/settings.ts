import type { Words } from '../words.ts';

/** The page Settings. */
export const settings: Words = {
  'Network: files each second': 'Netz: Dateien je Sekunde',
  'Such as 5M: so much comes and goes at most, your own files too.':
    'Etwa 5M: so viel kommt und geht höchstens, auch deine eigenen Dateien.',
  Power: 'Energie',
  'Stay awake while running tasks or transferring files':
    'Wach bleiben, solange Aufgaben laufen oder Dateien übertragen werden',
  'Only while plugged in. Closing the lid still puts this machine to sleep.':
    'Nur am Stromnetz. Zuklappen versetzt diesen Rechner weiterhin in den Ruhezustand.',
  'Cores for others': 'Kerne für andere',
  'Memory for others': 'Speicher für andere',
  'Such as 4 and 8G: so much for all their work together, and only while yours leaves it free.':
    'Etwa 4 und 8G: so viel für all ihre Arbeit zusammen, und nur solange deine es frei lässt.',
  'This browser keeps nothing for Skein. Allow it to, or choose the language in its own settings.':
    'Dieser Browser merkt sich nichts für Skein. Erlaube es ihm, oder wähle die Sprache in seinen eigenen Einstellungen.',
  Comfortable: 'Geräumig',
  Compact: 'Kompakt',
  Appearance: 'Aussehen',
  Theme: 'Farben',
  Rows: 'Zeilen',
  'Invitation link as a code to scan': 'Einladungslink als Code zum Scannen',
  'Open this link on the other machine, or paste it there under':
    'Öffne diesen Link auf dem anderen Rechner, oder füg ihn dort ein unter',
  'Open this link on each machine, or paste it there under':
    'Öffne diesen Link auf jedem Rechner, oder füg ihn dort ein unter',
  'Invitation link': 'Einladungslink',
  'Copy the link': 'Link kopieren',
  'Copy as a command': 'Als Befehl kopieren',
  'As {1}': 'Als {1}',
  'works once': 'gilt einmal',
  '{1} of {2} used': '{1} von {2} benutzt',
  'Only programs on this machine can use it: the machine is on no network now, or listens to itself alone.':
    'Nur Programme auf diesem Rechner können sie benutzen: Er ist gerade in keinem Netz oder hört nur auf sich selbst.',
  'sees what happens': 'sieht, was geschieht',
  'may also submit work': 'darf auch Aufträge erteilen',
  'may also run work, if its owner says so': 'darf auch Arbeit ausführen, wenn sein Besitzer es erlaubt',
  'may also invite and remove machines': 'darf auch Rechner einladen und entfernen',
  'ten minutes': 'zehn Minuten',
  'an hour': 'eine Stunde',
  'a day': 'einen Tag',
  'Invite machines': 'Rechner einladen',
  'Machines nearby need no link': 'Rechner in der Nähe brauchen keinen Link',
  'The last invitation is over. Nobody can use it any more.':
    'Die letzte Einladung ist vorbei. Niemand kann sie mehr benutzen.',
  'What new machines may do': 'Was neue Rechner dürfen',
  'How many machines': 'Wie viele Rechner',
  'Good for': 'Gilt für',
  'You will be asked to let each machine in, after comparing words on both screens.':
    'Du wirst für jeden Rechner gefragt, nachdem du die Wörter auf beiden Bildschirmen verglichen hast.',
  'Making it…': 'Wird gemacht…',
  'Make an invitation': 'Einladung machen',
  'Open invitations': 'Offene Einladungen',
  'As {1} · {2} of {3} used': 'Als {1} · {2} von {3} benutzt',
  'New invitation': 'Neue Einladung',
  '{1} freed.': '{1} freigegeben.',
  'Files kept on this machine': 'Auf diesem Rechner aufgehobene Dateien',
  'What is kept could not be read': 'Was aufgehoben ist, konnte nicht gelesen werden',
  'Inputs and results stay for a while, so that the next run starts sooner. What nobody uses goes by itself.':
    'Eingaben und Ergebnisse bleiben eine Weile, damit der nächste Lauf eher beginnt. Was niemand benutzt, geht von selbst.',
  'of at most {1}': 'von höchstens {1}',
  'Nothing to free': 'Nichts freizugeben',
  'Free {1}': '{1} freigeben',
  In: 'In',
  Limit: 'Grenze',
  Automatic: 'Automatisch',
  'My own': 'Eigene',
  'Limit in GiB': 'Grenze in GiB',
  'A quarter of the free space, and never more than 20 GiB.':
    'Ein Viertel des freien Platzes, und nie mehr als 20 GiB.',
  'Saving…': 'Wird gespeichert…',
  Save: 'Speichern',
  'This machine left “{1}”.': 'Dieser Rechner hat „{1}“ verlassen.',
  'Leave the swarm': 'Schwarm verlassen',
  'This machine stops taking part. What runs here is stopped; its tasks run again elsewhere.':
    'Dieser Rechner macht dann nicht mehr mit. Was hier läuft, wird angehalten; seine Aufgaben laufen woanders noch einmal.',
  'Leave…': 'Verlassen…',
  'Leave “{1}”': '„{1}“ verlassen',
  'To come back, this machine needs a new invitation. Results that were not delivered here yet are lost to it.':
    'Um zurückzukommen, braucht dieser Rechner eine neue Einladung. Ergebnisse, die hier noch nicht ankamen, sind für ihn verloren.',
  'Type the swarm’s name:': 'Tippe den Namen des Schwarms ein:',
  Stay: 'Bleiben',
  Leave: 'Verlassen',
  'Only while nobody is at this machine': 'Nur solange niemand an diesem Rechner sitzt',
  'Only on mains, not on battery': 'Nur am Stromnetz, nicht auf Akku',
  Hours: 'Zeiten',
  'any time': 'jederzeit',
  'Such as 22:00-07:00, weekends. At other times the programs of others stand still; your own jobs always run.':
    'Etwa 22:00-07:00, Wochenende. Zu anderen Zeiten stehen die Programme anderer still; deine eigenen Aufträge laufen immer.',
  'Others may wake this machine when work waits for it':
    'Andere dürfen diesen Rechner wecken, wenn Arbeit auf ihn wartet',
  'Wake-on-LAN has to be switched on in its BIOS and in its system, too.':
    'Dafür muss Wake-on-LAN auch in seinem BIOS und in seinem System eingeschaltet sein.',
  'Only these programs': 'Nur diese Programme',
  any: 'alle',
  'Such as ffmpeg, lame: those of this machine, never a file that comes with a job.':
    'Etwa ffmpeg, lame: die dieses Rechners, nie eine Datei, die mit einem Auftrag kommt.',
  '{1} can start any other program: whoever may use them can do here whatever you can.':
    '{1} können jedes andere Programm starten: Wer sie benutzen darf, kann hier alles, was du kannst.',
  'Ask me first, each time': 'Mich jedes Mal vorher fragen',
  'A job of mine has ended that took more than 30 seconds':
    'Ein Auftrag von mir ist zu Ende, der länger als 30 Sekunden gedauert hat',
  'Another machine wants to run something here, and I am asked first':
    'Ein anderer Rechner möchte hier etwas ausführen, und ich werde vorher gefragt',
  'Somebody sends a file or a text': 'Jemand schickt eine Datei oder einen Text',
  'Tell me while I look at something else': 'Sag mir Bescheid, während ich etwas anderes ansehe',
  'The browser asks once whether this page may.': 'Der Browser fragt einmal, ob diese Seite es darf.',
  'Let Skein tell me': 'Skein darf Bescheid sagen',
  'This browser was told not to show notifications of this page. Its settings for the page can change that.':
    'Dieser Browser soll keine Mitteilungen dieser Seite zeigen. Ändern lässt sich das in seinen Einstellungen für die Seite.',
  'Until I resume': 'Bis ich weitermache',
  Pause: 'Pause',
  'This machine takes no new tasks until you resume.':
    'Dieser Rechner nimmt keine neuen Aufgaben, bis du weitermachst.',
  'This machine takes no new tasks until {1}, for another {2}.':
    'Dieser Rechner nimmt keine neuen Aufgaben bis {1}, noch {2} lang.',
  'Takes no new tasks for a while. What runs goes on, and a restart does not end the pause.':
    'Nimmt eine Weile keine neuen Aufgaben. Was läuft, läuft weiter, und ein Neustart beendet die Pause nicht.',
  'Pause this machine': 'Diesen Rechner pausieren',
  'Nobody else': 'Niemand sonst',
  'Only work you submit here runs here.': 'Hier läuft nur Arbeit, die du hier abschickst.',
  'Machines I choose': 'Rechner, die ich wähle',
  'Any command from the machines ticked below.': 'Jeder Befehl von den unten angekreuzten Rechnern.',
  'Everyone in the swarm': 'Alle im Schwarm',
  'Any command from any member, with your rights. Choose this only among machines you trust.':
    'Jeder Befehl von jedem Mitglied, mit deinen Rechten. Nimm das nur unter Rechnern, denen du vertraust.',
  '{1}. It counts from the next task on.': '{1}. Das gilt ab der nächsten Aufgabe.',
  'What may run on this machine': 'Was auf diesem Rechner laufen darf',
  'The rules of this machine could not be changed': 'Die Regeln dieses Rechners konnten nicht geändert werden',
  'The rules of this machine could not be read': 'Die Regeln dieses Rechners konnten nicht gelesen werden',
  'Run work from': 'Arbeit ausführen von',
  'No other machine belongs to this swarm yet.': 'Zu diesem Schwarm gehört noch kein anderer Rechner.',
  'Slots: tasks at the same time': 'Plätze: Aufgaben zur selben Zeit',
  'Jobs can ask for a machine by its tags.': 'Aufträge können einen Rechner nach seinen Schlagwörtern verlangen.',
  'Not saved yet.': 'Noch nicht gespeichert.',
  'The owner of a machine decides. Nobody else can change this.':
    'Der Besitzer eines Rechners entscheidet. Niemand sonst kann das ändern.',
  Sandbox: 'Abschottung',
  'Keep the work of others away from my files: it sees the programs of this system and its own folder':
    'Die Arbeit anderer von meinen Dateien fernhalten: Sie sieht die Programme dieses Systems und ihren eigenen Ordner',
  'Let it use the network': 'Darf das Netz benutzen',
  'It does not hold, so nothing of others runs here.': 'Sie hält nicht, darum läuft hier nichts von anderen.',
  'Answered for good': 'Für immer beantwortet',
  'Always yes to': 'Immer ja zu',
  'Always no to': 'Immer nein zu',
  'Start Skein when I log in, so that this machine is in the swarm whenever it is on':
    'Skein starten, wenn ich mich anmelde, damit dieser Rechner im Schwarm ist, sobald er an ist',
  Start: 'Start',
  Swarm: 'Schwarm',
  Name: 'Name',
  'Copy the identity of the swarm': 'Kennung des Schwarms kopieren',
  'Reached at': 'Erreichbar unter',
  'no address yet': 'noch keine Adresse',
  'State kept in': 'Daten liegen in',
  'Running since': 'Läuft seit',
  '{1}, version {2}': '{1}, Version {2}',
  'And these saved jobs': 'Und diese gespeicherten Aufträge',
  'Add a saved job…': 'Auftrag hinzufügen …',
  'Saved jobs that others may run here': 'Gespeicherte Aufträge, die andere hier ausführen dürfen',
  'Take out': 'Herausnehmen',
  'Take out {1}': '{1} herausnehmen',
  '{{1}} a number': '{{1}} eine Zahl',
  '{{1}} plain words': '{{1}} einfache Wörter',
  'Others fill in: {1}.': 'Andere füllen aus: {1}.',
  '{1} may run what comes with a job: whoever submits it can then do here whatever you can.':
    '{1} führt vielleicht aus, was mit einem Auftrag kommt: Wer ihn erteilt, kann hier dann alles, was du kannst.',
  '“{1}” has changed since you allowed it. As it is now, it does not run here.':
    '„{1}“ wurde geändert, seit du ihn erlaubt hast. So, wie er jetzt ist, läuft er hier nicht.',
  'Look at it and allow it as it is now': 'Ansehen und so erlauben, wie er jetzt ist',
  'It is saved no more. Its command still runs here.':
    'Er ist nicht mehr gespeichert. Sein Befehl läuft hier weiterhin.',
  'Each with the command that it has when you choose it, whatever is saved under its name later.':
    'Jeden mit dem Befehl, den er hat, wenn du ihn auswählst, was auch immer später unter seinem Namen gespeichert wird.',
};
