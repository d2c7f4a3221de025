import type { recovery as english } from '../../english/node/recovery.ts';

export const recovery: Record<keyof typeof english, string> = {
  'recovery.doesNotAgree': 'stimmt der neuen Epoche nicht zu',
  'recovery.doesNotPromise': 'sagt der neuen Epoche nicht zu',
  'recovery.doesNotOpen': 'öffnet die neue Epoche nicht',
  'recovery.orderNotConfirmed': 'Nur ein Admin, der einen Auftrag bestätigt hat, kann darum bitten, ihn auszuführen.',
  'recovery.otherVotersUnreachable': 'Von dort sind andere Wähler nicht erreichbar, als der Auftrag nennt.',
  'recovery.epochTimedOut': 'Epoche {epoch} ist nach {seconds} s nicht offen.',
  'recovery.noReason': 'er hat keinen Grund genannt',
  'recovery.runAgain': 'Versuche es auf der Seite „Konsens“ noch einmal.',
  'recovery.onlyAdminObjects': 'Nur ein Admin kann einer neuen Mehrheit widersprechen.',
  'recovery.runOnAdmin': 'Mach das auf dem Rechner eines Admins.',
  'recovery.swarmIsWorking': 'Dieser Rechner hört einen Koordinator: Der Schwarm funktioniert.',
  'recovery.retryInAMinute': 'Wenn das nicht stimmt, versuch es in einer Minute noch einmal.',
  'recovery.machineIsOnline': 'Dieser Rechner ist da: Er muss nicht aufgegeben werden.',
  'recovery.epochSuperseded': 'Epoche {epoch} ist vorbei, oder jemand anders hat die Zusage.',
  'recovery.orWait': 'oder {hours} h müssen vergehen',
  'recovery.needsSecondAdmin': 'Ein zweiter Admin muss es bestätigen<t>{otherwise}</t>.',
  'recovery.runOnOtherAdmin': 'Öffne die Seite „Konsens“ am Rechner eines anderen Admins.',
  'recovery.signerIsNoAdmin':
    'Der Auftrag zur Wiederherstellung ist von einem Rechner unterschrieben, der kein Admin ist.',
  'recovery.orderSuperseded': 'Derselbe Admin hat seither einen späteren Auftrag gegeben.',
  'recovery.tooManyOrders': '{max} Admins haben schon um eine neue Mehrheit gebeten.',
  'recovery.confirmAnOrder': 'Bestätige eine davon.',
  'recovery.votesLost':
    'Keine Mehrheit. Seit einem Plattenfehler oder dem Einspielen einer Sicherung ohne Stimme: <t>{names}</t>.',
  'recovery.votersRemoved':
    'Keine Mehrheit seit dem Entfernen von <t>{names}</t>: Sperren, Warteschlangen und Werte warten. Ein Admin kann auf der Seite „Konsens“ eine neue Mehrheit bilden.',
  'recovery.removedVotersWarning':
    'Eine Änderung, die keiner der hier genannten Rechner erhalten hat, geht verloren. Schalte also möglichst erst die anderen Mitglieder ein.',
  'recovery.formNewMajority': 'Ein Admin kann auf der Seite „Konsens“ eine neue Mehrheit bilden.',
  'recovery.turnOnOrFormMajority':
    'Schalte <t>{names}</t> ein. Geht das nicht, kann ein Admin auf der Seite „Konsens“ eine neue Mehrheit bilden.',
  'recovery.waitingForMajority': 'Sperren, Warteschlangen und Werte warten, bis es wieder eine Mehrheit gibt.',
  'recovery.lossWarning':
    'Das Protokoll bleibt bis Eintrag {entry} erhalten. Spätere Änderungen, die nur auf <t>{names}</t> gespeichert waren, sind verloren, auch wenn sie bestätigt wurden.',
  'recovery.noState': 'Dieser Rechner hat vom Schwarm noch nichts gehört: Er hat nichts, womit es weitergehen könnte.',
  'recovery.onlyAdminForces': 'Nur ein Admin kann eine neue Mehrheit erzwingen.',
  'recovery.nothingToRecover': 'Genug Wähler sind erreichbar: Es gibt nichts wiederherzustellen.',
  'recovery.checkStatus':
    'Wird binnen einer Minute kein Koordinator gewählt, sieh dir auf jedem Rechner die Übersicht an.',
  'recovery.cannotAbandon': '{machines} ist erreichbar oder hat keine Stimme.',
  'recovery.nameListedVoters': 'Schließe diesen Dialog und öffne ihn noch einmal.',
  'recovery.mustAbandon': 'Damit es weitergeht, muss auch {machines} aufgegeben werden.',
  'recovery.addAbandonFlag': 'Bestätige, dass diese endgültig weg sind: {machines}',
  'recovery.splitBrainWarning':
    'Wenn jene Rechner irgendwo noch laufen, kann derselbe Auftrag zweimal laufen, und was sie beschließen, wird beiseitegelegt.',
  'recovery.without': 'ohne {names}',
  'recovery.forced': 'Eine neue Mehrheit wurde erzwungen<t>{without}</t>: Epoche {epoch} hat begonnen.',
  'recovery.formNewQuorum': 'die vorhandenen Platten neu abstimmen zu lassen',
  'recovery.continueWithout': 'ohne {machines} weiterzumachen',
  'recovery.requested': '{machine} bittet darum, <t>{what}</t>.',
  'recovery.objected': '{machine} ist dagegen, <t>{what}</t>.',
  'recovery.withdrawn': 'Weniger Admins sind dafür, <t>{what}</t>.',
  'recovery.confirmed': '{machine} ist auch dafür, <t>{what}</t>.',
  'recovery.unknownOrderVersion':
    'Der Auftrag zur Wiederherstellung hat eine Version, die dieses Programm nicht kennt.',
  'recovery.updateSkein': 'Aktualisiere Skein.',
  'recovery.foreignOrder': 'Der Auftrag zur Wiederherstellung ist für einen anderen Schwarm.',
  'recovery.unsignedOrder': 'Der Auftrag zur Wiederherstellung hat keine gültige Unterschrift.',
  'recovery.notAnOrder': 'Was ankam, ist kein Auftrag zur Wiederherstellung.',
  'recovery.orStartOver': 'Wenn kein Admin mehr da ist, gründe auf der Seite „Rechner“ einen neuen Schwarm.',
};
