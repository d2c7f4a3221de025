import type { Dictionary } from '../../dictionary.ts';

/** The node's sentences about this machine, its network, and joining. */
export const machineSentences: Dictionary = {
  'This machine has stopped participating in the swarm: {1}': 'Dieser Rechner macht nicht mehr mit: <1>',
  'the journal in {1} was missing': 'das Protokoll in {1} fehlte',
  'the journal in {1} is a copy, as from a backup': 'das Protokoll in {1} ist eine Kopie, etwa aus einer Sicherung',
  'The other machine did not answer in time.': 'Der andere Rechner hat nicht rechtzeitig geantwortet.',
  'No other machine has a copy.': 'Kein anderer Rechner hat eine Kopie.',
  'Restore {1} from a backup, or, to start a new swarm, move it and {2} to another folder.':
    'Spiel {1} aus einer Sicherung zurück. Oder verschiebe es und {2} in einen anderen Ordner, um mit einem neuen Schwarm zu beginnen.',
  'A message that lies in a content with others': 'Eine Nachricht, die mit anderen in einem Inhalt liegt',
  'A message that is too large for the log': 'Eine Nachricht, die für das Protokoll zu groß ist,',
  'an input schema of the contract must check at once':
    'ein Fehler in Skein selbst: Eine Eingabe lässt sich nicht sofort prüfen',
  'this procedure takes no input': 'hier gibt es nichts einzugeben',
  'Leave the input out.': 'Lass die Eingabe weg.',
  '{1} was cancelled by its caller': '{1} wurde abgebrochen',
  '{1} failed inside this node': '{1} ist in diesem Rechner gescheitert',
  'The log of the node has the details; please report them.':
    'Einzelheiten stehen im Protokoll von Skein; bitte melde sie.',
  'caused by: {1}': 'Ursache: <1>',
  'must not be empty': 'darf nicht leer sein',
  'must {1}': 'muss <1>',
  'at least': 'mindestens',
  'at most': 'höchstens',
  'is missing': 'fehlt',
  'must be {1}': 'muss <1> sein',
  'must be one of: {1}': 'muss eines davon sein: {1}',
  'have {1} {2} characters': '<1> {2} Zeichen haben',
  'have {1} {2} entries': '<1> {2} Einträge haben',
  'be {1} {2} seconds': '<1> {2} Sekunden sein',
  'be {1} {2}': '<1> {2} sein',
  'this connection already has {1} calls open': 'über diese Verbindung laufen schon {1} Aufrufe',
  'Close a subscription first, or open another connection.':
    'Schließ ein anderes Fenster von Skein, oder öffne eine neue Verbindung.',
  'Restart the node; it continues from its disk.': 'Starte Skein neu; es macht mit dem weiter, was auf der Platte ist.',
  'Please report this message.': 'Bitte melde diesen Fehler.',
  'the lock was revoked: {1}': 'die Sperre wurde beendet: <1>',
  'the lock was revoked while this machine was disconnected':
    'die Sperre wurde beendet, während dieser Rechner keinen Kontakt hatte',
  'The read was cancelled.': 'Das Warten auf die Antwort wurde abgebrochen.',
  'The request was cancelled before it was sent.': 'Die Anfrage wurde abgebrochen, bevor sie abging.',
  'No answer to {1} within {2} s: it may have taken effect or may still do so.':
    'Keine Antwort auf {1} innerhalb von {2} s: Es kann schon gewirkt haben oder noch wirken.',
  'Check the current state before you try again.': 'Sieh nach, wie es jetzt steht, bevor du es wiederholst.',
  'No coordinator was found within {1} s for {2}.': 'Innerhalb von {1} s fand sich kein Koordinator für {2}.',
  'It takes effect once a coordinator is elected, if this machine is still running.':
    'Es wirkt, sobald es einen gibt, wenn dieser Rechner dann noch läuft.',
  'Wait until a majority of the voters is reachable.': 'Warte, bis eine Mehrheit der Wähler erreichbar ist.',
  'Stopped waiting for the answer; the request may still take effect.':
    'Das Warten auf die Antwort wurde abgebrochen; die Anfrage kann noch wirken.',
  'This machine has {1} requests unanswered.': 'Dieser Rechner hat {1} unbeantwortete Anfragen.',
  'Wait until some are answered, then try again.':
    'Warte, bis einige beantwortet sind, und versuch es dann noch einmal.',
  'The node stopped before the answer came: {1}': 'Skein wurde beendet, bevor die Antwort kam: <1>',
  'After a restart, check the current state before you try again.':
    'Sieh nach dem Neustart nach, wie es steht, bevor du es wiederholst.',
  'This machine already belongs to a swarm.': 'Dieser Rechner gehört schon zu einem Schwarm.',
  '{1} was removed from the swarm.': '{1} wurde aus dem Schwarm entfernt.',
  'This machine was removed from “{1}” by {2}.': 'Dieser Rechner wurde von {2} aus „{1}“ entfernt.',
  'The reason given was “{1}”.': 'Als Grund wurde „{1}“ angegeben.',
  'Ask for a new invitation and run “skein join LINK”, or create a swarm with “skein init NAME”.':
    'Bitte um eine neue Einladung und führe „skein join LINK“ aus, oder gründe mit „skein init NAME“ einen Schwarm.',
  'The plan may run on no other machine: remove it, and submit it again for another one.':
    'Der Plan darf auf keinem anderen Rechner laufen: Entferne ihn und lege ihn für einen anderen neu an.',
  'This machine is not in a swarm yet.': 'Dieser Rechner gehört noch zu keinem Schwarm.',
  'left the swarm': 'hat den Schwarm verlassen',
  'This machine is joining or leaving a swarm right now.':
    'Dieser Rechner tritt gerade einem Schwarm bei oder verlässt ihn.',
  'Try again in a moment.': 'Versuch es gleich noch einmal.',
  'There is not enough disk space to write {1}.': 'Es ist kein Platz mehr, um {1} zu schreiben.',
  'Free some space and try again.': 'Schaff etwas Platz und versuch es noch einmal.',
  '{1} could not be written ({2}).': '{1} konnte nicht geschrieben werden ({2}).',
  'Check that the folder exists and that you can write to it.':
    'Prüfe, ob es den Ordner gibt und du darin schreiben darfst.',
  '{1} has {2} bytes; the limit is {3}.': '{1} hat {2} Bytes; sinnvoll sind höchstens {3}.',
  'Restore it from a backup.': 'Spiel es aus einer Sicherung zurück.',
  '{1} could not be read ({2}).': '{1} konnte nicht gelesen werden ({2}).',
  'Check that you have permission to read the file.': 'Prüfe, ob du die Datei lesen darfst.',
  'its contents are invalid': 'ihr Inhalt ergibt keinen Sinn',
  'it does not start with skein://join/ or is too long': 'sie beginnt nicht mit skein://join/ oder ist zu lang',
  'it contains invalid characters or is truncated':
    'sie enthält Zeichen, die in keiner Einladung vorkommen, oder ist abgeschnitten',
  'it is cut short or mistyped': 'sie ist abgeschnitten oder vertippt',
  'The invitation was created by a newer version of Skein.': 'Die Einladung stammt von einer neueren Version.',
  'Update Skein on this machine, then use the link again.':
    'Aktualisiere Skein auf diesem Rechner und nimm den Link dann noch einmal.',
  'This invitation is incomplete or invalid: {1}.': 'Das ist keine vollständige Einladung: <1>.',
  'Copy the whole link again, or ask for a new invitation.':
    'Kopiere den ganzen Link noch einmal, oder bitte um eine neue Einladung.',
  'The membership list belongs to another swarm.': 'Die Mitgliederliste gehört zu einem anderen Schwarm.',
  'admit members': 'Mitglieder aufnehmen',
  'gets another role': 'bekommt eine andere Rolle',
  'remove members': 'Mitglieder entfernen',
  '{1} is not a member of this swarm.': '{1} gehört nicht zu diesem Schwarm.',
  'The signed record did not pass its own check.':
    'Der unterschriebene Eintrag hat die eigene Prüfung nicht bestanden.',
  'The membership list would exceed {1} records.': 'Die Mitgliederliste hätte mehr als {1} Einträge.',
  'Create a new swarm with the current members.': 'Gründe mit den jetzigen Mitgliedern einen neuen Schwarm.',
  'The received data is not a membership list.': 'Was ankam, ist keine Mitgliederliste.',
  'The membership list has a version this program does not know.':
    'Die Mitgliederliste hat eine Version, die dieses Programm nicht kennt.',
  'Update Skein on this machine.': 'Aktualisiere Skein auf diesem Rechner.',
  'A membership list has at most {1} records.': 'Eine Mitgliederliste hat höchstens {1} Einträge.',
  'This machine may not {1}: it is not an admin of the swarm.':
    'Dieser Rechner darf nicht <1>: Er ist kein Admin des Schwarms.',
  'Ask an admin to do it.': 'Bitte einen Admin darum.',
  'The invitation is for a different swarm than the one this machine is in.':
    'Die Einladung ist für einen anderen Schwarm als den dieses Rechners.',
  'Ask a member of that swarm for an invitation.': 'Bitte ein Mitglied jenes Schwarms um eine Einladung.',
  'The invitation was revoked.': 'Die Einladung wurde zurückgenommen.',
  'The invitation has already been used.': 'Die Einladung ist schon benutzt worden.',
  'The invitation has reached its limit of {1} machines.':
    'Die Einladung galt für {1} Rechner, und so viele haben sie benutzt.',
  'The invitation was closed after three wrong secrets.':
    'Die Einladung wurde nach drei falschen Versuchen geschlossen.',
  '{1} machines tried this invitation and disconnected before a decision.':
    '{1} Rechner haben mit dieser Einladung angefragt und keine Antwort bekommen.',
  'The invitation has expired.': 'Die Einladung ist abgelaufen.',
  'The secret in the link does not match this invitation.': 'Der Link passt nicht zu dieser Einladung.',
  'Ask for a new invitation.': 'Bitte um eine neue Einladung.',
  'The other machine uses the pairing protocol of an older version of Skein: an attacker on the network could make these words match.':
    'Der andere Rechner spricht wie eine ältere Version von Skein: Jemand dazwischen könnte dafür sorgen, dass diese Wörter übereinstimmen.',
  'If Skein is up to date on that machine, do not continue.': 'Wenn Skein dort aktuell ist, mach nicht weiter.',
  'The recovery order has a version this program does not know.':
    'Der Auftrag zur Wiederherstellung hat eine Version, die dieses Programm nicht kennt.',
  'Update Skein.': 'Aktualisiere Skein.',
  'The recovery order is for another swarm.': 'Der Auftrag zur Wiederherstellung ist für einen anderen Schwarm.',
  'The recovery order has no valid signature.': 'Der Auftrag zur Wiederherstellung hat keine gültige Unterschrift.',
  'The received data is not a recovery order.': 'Was ankam, ist kein Auftrag zur Wiederherstellung.',
  '{1} is damaged: {2}': '{1} ist beschädigt: <2>',
  'Restore it from a backup, or remove it and join the swarm again with a new invitation.':
    'Spiel es aus einer Sicherung zurück, oder entferne es und tritt dem Schwarm mit einer neuen Einladung wieder bei.',
  '{1} is not a valid name.': '{1} kann kein Name sein.',
  'Use 1 to {1} characters, none of them control characters.': 'Nimm 1 bis {1} Zeichen, keine Steuerzeichen.',
  'the other side closed it immediately': 'die andere Seite hat sofort beendet',
  'The stream with {1} broke: {2}.': 'Die Verbindung mit {1} brach ab: <2>.',
  'Try again once the machine is reachable.': 'Versuch es noch einmal, sobald der Rechner erreichbar ist.',
  'Opening {1} with {2} was cancelled.': '{1} mit {2} zu öffnen, wurde abgebrochen.',
  '{1} did not answer for {2} in time.': '{1} hat für {2} nicht rechtzeitig geantwortet.',
  'Try again.': 'Versuch es noch einmal.',
  '{1} cannot be reached for {2}: {3}.': '{1} ist für {2} nicht erreichbar: <3>.',
  'Check that the machine is on and connected to the network.': 'Prüfe, ob der Rechner an und im Netz ist.',
  'The connection to {1} was lost: {2}.': 'Die Leitung zu {1} brach ab: <2>.',
  '{1} does not contain an Ed25519 key.': '{1} enthält keinen Ed25519-Schlüssel.',
  'Restore it from a backup, or remove it and join the swarm again as a new machine.':
    'Spiel es aus einer Sicherung zurück, oder entferne es und tritt dem Schwarm als neuer Rechner wieder bei.',
  'This machine may not invite: it is not an admin of the swarm.':
    'Dieser Rechner darf nicht einladen: Er ist kein Admin des Schwarms.',
  'Ask an admin to invite.': 'Bitte einen Admin einzuladen.',
  '{1} invitations are open already.': '{1} Einladungen sind schon offen.',
  'Revoke one, or wait until one is used or expires.':
    'Nimm eine zurück, oder warte, bis eine benutzt ist oder abläuft.',
  'This machine made the invitation itself.': 'Dieser Rechner hat die Einladung selbst gemacht.',
  'Open the link on the machine that you want to add.': 'Öffne den Link auf dem Rechner, der beitreten soll.',
  'Joining was cancelled.': 'Der Beitritt wurde abgebrochen.',
  'Joining failed: {1}.': 'Der Beitritt ist gescheitert: <1>.',
  'Another machine answers at the address in the invitation.':
    'Unter der Adresse in der Einladung antwortet ein anderer Rechner.',
  'The inviting machine does not answer at {1}.': 'Der einladende Rechner antwortet nicht unter <1>.',
  'any address': 'irgendeiner Adresse',
  'Check that both machines are in the same network and that the inviting one still shows the invitation.':
    'Prüfe, ob beide Rechner im selben Netz sind und der einladende die Einladung noch zeigt.',
  'This machine did not join: the request was declined on this machine.':
    'Dieser Rechner ist nicht beigetreten: Jemand hier hat nein gesagt.',
  'The inviting machine does not know the secret of the invitation.':
    'Der einladende Rechner kennt das Geheimnis der Einladung nicht.',
  'The inviting machine answered with another swarm.':
    'Der einladende Rechner hat mit einem anderen Schwarm geantwortet.',
  'The inviting machine sent no valid grant for this one.':
    'Der einladende Rechner hat für diesen keine gültige Aufnahme geschickt.',
  'The inviting machine changed its part of the verification words after it received ours.':
    'Der einladende Rechner hat seinen Teil der Wörter neu gewählt, nachdem er unseren kannte.',
  'The inviting machine sent an unexpected pairing message.':
    'Der einladende Rechner hat etwas geantwortet, das hier nicht hingehört.',
  'Do not join; ask for a new invitation.': 'Tritt nicht bei; bitte um eine neue Einladung.',
  'The network is not running.': 'Das Netz läuft nicht.',
  'The record {1} was not stored: {2}.': 'Die Notiz {1} wurde nicht gespeichert: <2>.',
  'The lookup of record {1} timed out: the hash table did not answer.':
    'Ob es eine Notiz {1} gibt, ist nicht bekannt: Die Tabelle hat nicht rechtzeitig geantwortet.',
  'No record {1} of {2} was found: {3}.': 'Eine Notiz {1} von {2} fand sich nicht: <3>.',
  'No record {1} of {2} was found.': 'Eine Notiz {1} von {2} fand sich nicht.',
  'File {1} could not be announced: {2}.': 'Niemand hat vom Inhalt {1} erfahren: <2>.',
  'That machine has joined a swarm in the meantime.': 'Jener Rechner gehört inzwischen zu einem Schwarm.',
  '{1} disconnected or declined the request.': '{1} ist weg, oder jemand dort hat nein gesagt.',
  'The request was not confirmed in time.': 'Niemand hat sich rechtzeitig entschieden.',
  'The inviting machine declined the request.': 'Der einladende Rechner hat nein gesagt.',
  'Compare the words on both screens and ask for a new invitation.':
    'Vergleiche die Wörter auf beiden Bildschirmen und bitte um eine neue Einladung.',
  'Unexpected message during pairing.': 'Diese Nachricht gehört nicht in einen Beitritt.',
  'On this Mac, allow it in System Settings, Privacy & Security, Local Network, too.':
    'Erlaube es auf diesem Mac auch in den Systemeinstellungen unter „Datenschutz & Sicherheit“, „Lokales Netzwerk“.',
  'no connection is available for this service': 'dafür gibt es keine Leitung',
  '{1} sent more than {2} bytes of membership data.': '{1} hat mehr als {2} Bytes Mitgliederdaten geschickt.',
  'That machine is no longer visible on this network.': 'Jener Rechner ist in diesem Netz nicht mehr zu sehen.',
  'Check that Skein is running on that machine.': 'Sieh nach, ob Skein dort läuft.',
  'No machine with Skein answers at {1}.': 'Unter {1} antwortet kein Rechner mit Skein.',
  'Start Skein there, and allow port {1} in its firewall.': 'Starte Skein dort und lass Port {1} durch die Firewall.',
  'Or use a link: skein invite': 'Oder nimm einen Link: skein invite',
  '{1} does not answer or has disconnected.': '{1} antwortet nicht oder ist weg.',
  '{1} already belongs to the swarm.': '{1} gehört schon zum Schwarm.',
  'This machine does not look for others: it was started with --no-mdns.':
    'Dieser Rechner sucht nicht nach anderen: Er wurde mit --no-mdns gestartet.',
  'Start it without that option, or use a link: skein invite': 'Starte ihn ohne, oder nimm einen Link: skein invite',
  'That machine cannot admit members: it is not an admin of its swarm.':
    'Jener Rechner darf niemanden aufnehmen: Er ist kein Admin seines Schwarms.',
  'Ask an admin machine instead.': 'Frag an einem Rechner, der es ist.',
  'Neither machine belongs to a swarm.': 'Keiner der beiden Rechner gehört zu einem Schwarm.',
  'Create a swarm on one of them first.': 'Gründe zuerst einen, auf einem der beiden.',
  'The network is already running.': 'Das Netz läuft schon.',
  '{1} is not connected.': '{1} ist nicht verbunden.',
  '{1} did not answer a ping: {2}.': '{1} hat nicht geantwortet: <2>.',
  'port {1} on {2}': 'Port {1} auf {2}',
  'Another program is using {1}.': 'Ein anderes Programm benutzt <1>.',
  'Choose another port with --port, or stop that program.':
    'Wähle mit --port einen anderen Port, oder beende jenes Programm.',
  'This user may not listen on {1}.': 'Dieser Benutzer darf <1> nicht öffnen.',
  'Choose a port above 1023 with --port.': 'Wähle mit --port einen Port ab 1024.',
  'This machine has no address {1}.': 'Dieser Rechner hat keine Adresse {1}.',
  'Choose one of its addresses with --listen.': 'Wähle mit --listen eine eigene.',
  'The network could not start on {1}: {2}.': 'Das Netz konnte auf {1} nicht starten: <2>.',
  '{1} sent an invalid pairing message.': '{1} hat etwas geschickt, das nicht in einen Beitritt gehört.',
  'Check the path.': 'Prüfe den Pfad.',
  'The disk is full: {1} could not be written.': 'Die Platte ist voll: {1} konnte nicht geschrieben werden.',
  'Free some space; Skein tries again by itself.': 'Schaff etwas Platz; Skein versucht es von selbst noch einmal.',
  '{1} live views are open on this machine.': '{1} laufende Ansichten sind auf diesem Rechner offen.',
  'Close some windows or commands.': 'Schließ einige Fenster oder Befehle.',
  'Job {1} is private to {2} and the machines that run it.':
    'Auftrag {1} ist privat: Nur {2} und die Rechner, die ihn ausführen, sehen ihn.',
  'Read it on {1}.': 'Lies ihn auf {1}.',
  'No member is called {1}.': 'Kein Mitglied heißt {1}.',
  'Members are: {1}.': 'Mitglieder sind: {1}.',
  'Several members are called {1}.': 'Mehrere Mitglieder heißen {1}.',
  'Use the id of the one you mean.': 'Nimm die Kennung dessen, das du meinst.',
  '“{1}” is not a valid job or task.': '„{1}“ bezeichnet keinen Auftrag.',
  'Use a job number such as 81, a task such as 81.3, or last.':
    'Nimm eine Nummer wie 81, für eine Aufgabe 81.3, oder last.',
  'There is no job yet.': 'Es gibt noch keinen Auftrag.',
  'Submit one with “skein submit”.': 'Erteile einen mit „skein submit“.',
  'There is no job {1}.': 'Es gibt keinen Auftrag {1}.',
  'List the jobs with “skein ps”.': 'Alle Aufträge zeigt „skein ps“.',
  'Job {1} has no task {2}: it has {3}, counted from 0.':
    'Auftrag {1} hat keine Aufgabe {2}: Es sind <3>, gezählt ab 0.',
  'This directory cannot be used as a voter again.': 'Dieser Ordner kann nicht mehr zum Abstimmen dienen.',
  'Move it aside and join the swarm again.': 'Schieb ihn beiseite und tritt dem Schwarm neu bei.',
  '{1} is damaged.': '{1} ist beschädigt.',
  'runs on battery': 'läuft auf Akku',
  'is in use': 'wird gerade benutzt',
  'is unavailable until {1}{2}': 'ruht bis <1>{2}',
  'the machine is not taking tasks from others now ({1})': 'der Rechner arbeitet gerade nicht für andere (<1>)',
  'Create one with “skein init”, or join one with “skein join LINK”.':
    'Gründe einen mit „skein init“, oder tritt einem bei mit „skein join LINK“.',
  '{1} of {2}': '<1> von <2>',
  '{1} min': '{1} min',
  '{1}, {2}/s, {3} left': '<1>, {2}/s, noch {3}',
  'the other machine sent a message that is not JSON':
    'der andere Rechner hat eine Nachricht geschickt, die kein JSON ist',
  'The other machine sent nothing for {1} ms.': 'Der andere Rechner hat {1} ms lang nichts gesagt.',
  'the other machine sent {1}': 'der andere Rechner hat Unverständliches geschickt: {1}',
  'Check that both machines run the same version of Skein.':
    'Prüfe, ob auf beiden Rechnern dieselbe Version von Skein läuft.',
  'A machine that runs only some saved jobs': 'Ein Rechner, der nur manche gespeicherten Aufträge ausführt,',
  'Choosing saved jobs': 'Gespeicherte Aufträge auszuwählen,',
  '“{1}” is not among the allowed saved jobs.': '„{1}“ ist nicht ausgewählt.',
  'Allow it as well: --only saved:NAME': 'Wähle ihn auch aus: --only saved:NAME',
  'The saved job {1} has just been replaced.': 'Gerade hat jemand einen anderen Auftrag als {1} gespeichert.',
  'Review its command again.': 'Sieh dir seinen Befehl noch einmal an.',
  'The saved jobs have too many commands, or too long ones.':
    'Die gespeicherten Aufträge haben zu viele oder zu lange Befehle.',
  'Choose fewer, or their programs.': 'Wähle weniger aus, oder ihre Programme.',
  '“{1}” cannot be allowed: {2}.': '„{1}“ kann nicht erlaubt werden: <2>.',
  'whoever fills in “{1}” could have it run anything': 'wer „{1}“ ausfüllt, könnte damit alles ausführen',
  'Give “{1}” a default, which it then keeps here.': 'Gib „{1}“ einen üblichen Wert, der hier dann bleibt.',
  'its command is too long to share with all machines': 'sein Befehl ist zu lang, um ihn allen Rechnern mitzuteilen',
  'Move part of it into a script on this machine.': 'Mach einen Teil davon zu einem Programm dieses Rechners.',
  'it sets environment variables, which can make any program load other code':
    'er setzt Variablen, und damit lädt jedes Programm auch fremden Code',
  'Allow its program instead.': 'Wähle stattdessen sein Programm aus.',
  'its command contains invisible characters': 'in seinem Befehl stehen Zeichen, die niemand sieht',
  'result file names are inserted into a string in its command, where the program could interpret them as code':
    'die Namen von Ergebnissen werden Teil eines Textes in seinem Befehl und bedeuten dort, was sein Programm daraus macht',
  'Pass them as separate arguments: sh -c \'cat "$@" > all.txt\' sh {results}':
    'Gib sie als eigene Argumente an: sh -c \'cat "$@" > all.txt\' sh {results}',
  'it uses the results twice, so the end of the list is ambiguous':
    'er nennt die Ergebnisse zweimal, und niemand könnte sagen, wo sie enden',
  'Use them only once.': 'Nenne sie einmal.',
  'Choosing saved jobs that work on results': 'Gespeicherte Aufträge auszuwählen, die mit Ergebnissen arbeiten,',
  '“{1}” has no command.': '„{1}“ hat keinen Befehl.',
  'Show its definition: skein saved NAME': 'Sieh nach, was darin steht: skein saved NAME',
  '{1} comes with the files of the job, and whoever submits it chooses what is in them':
    '{1} kommt mit den Dateien des Auftrags, und was darin steht, bestimmt, wer ihn erteilt',
  'Install the program on this machine, and have the job call it by its name.':
    'Installiere das Programm auf diesem Rechner, und lass es den Auftrag bei seinem Namen nennen.',
  'runs {1} for others only as {2} had it when its owner allowed that':
    'führt {1} für andere nur so aus, wie es in <2> stand, als sein Besitzer das erlaubt hat',
  'runs {1} for others only without standard input': 'führt <1> für andere nur ohne Standardeingabe aus',
  'runs {1} for others only without links among its files':
    'führt <1> für andere nur aus, wenn unter den Dateien keine Links sind',
  'runs {1} for others only with plain names, not with “{2}”':
    'führt <1> für andere nur mit einfachen Namen aus, nicht mit „{2}“',
};
