import type { coordination as english } from '../../english/node/coordination.ts';

export const coordination: Record<keyof typeof english, string> = {
  'coordination.lockRevoked': 'die Sperre wurde beendet: <t>{cause}</t>',
  'coordination.lockRevokedWhileAway': 'die Sperre wurde beendet, während dieser Rechner keinen Kontakt hatte',
  'coordination.keyWithoutSession':
    'Dieser Rechner hat gerade keine gültige Sitzung, also kann kein Schlüssel mit ihr enden.',
  'coordination.waitForCoordinator': 'Warte, bis wieder ein Koordinator zu hören ist.',
  'coordination.prefixOrRange':
    'Ein Bereich hat einen Anfang der Namen oder einen ersten und letzten Schlüssel, nicht beides.',
  'coordination.revisionOrValue': 'Sag, was erwartet wird: eine Revision oder ein Wert.',
  'coordination.noSuchKey': 'Es gibt keinen Schlüssel {key}.',
  'coordination.keyExists': 'Den Schlüssel {key} gibt es schon.',
  'coordination.chooseOtherKey': 'Wähle einen anderen Namen, oder öffne den Schlüssel, um ihn zu ändern.',
  'coordination.revisionChanged': 'Der Schlüssel {key} hat jetzt Revision {revision}.',
  'coordination.readAgain': 'Öffne ihn noch einmal, um den aktuellen Wert zu sehen.',
  'coordination.unexpectedAnswer': 'Die Anfrage bekam wegen eines Fehlers in Skein selbst eine unerwartete Antwort.',
  'coordination.tooManyWatches': '{max} Beobachtungen sind auf diesem Rechner offen.',
  'coordination.closeWatches': 'Schließ einige davon.',
  'coordination.revisionCompacted':
    'Änderungen ab Revision {wanted} sind nicht mehr alle da: {oldest} ist die älteste Revision, ab der man zusehen kann.',
  'coordination.readThenWatch':
    'Lies den Bereich noch einmal und sieh dann ab der Revision danach zu ({oldest} oder später).',
  'coordination.lockWithoutSession':
    'Dieser Rechner hat gerade keinen Kontakt zu einem Koordinator, also kann er keine Sperre halten.',
  'coordination.stoppedWaiting': 'Das Warten auf die Sperre {name} wurde abgebrochen.',
  'coordination.queuePositionLost':
    'Der Platz in der Reihe für die Sperre {name} ging verloren: Dieser Rechner hatte zu lange keinen Kontakt.',
  'coordination.requestAgain': 'Frag noch einmal nach der Sperre.',
  'coordination.handoffUnconfirmed':
    'Eine Sperre hat auf diesem Rechner den Inhaber gewechselt, und der Schwarm weiß es noch nicht.',
  'coordination.invalidLockName': 'Der Name einer Sperre hat 1 bis 200 Zeichen und keine Steuerzeichen.',
  'coordination.grantedTooLate': 'die Zusage kam, als auf die Frist kein Verlass mehr war',
  'coordination.lockTimedOut': 'Die Sperre {name} wurde nicht innerhalb von {duration} erteilt.',
  'coordination.lockUnconfirmed':
    'Die Anfrage nach der Sperre {name} blieb ohne Antwort. Vielleicht hält dieser Rechner sie.',
  'coordination.seeHolder': 'Die Seite „Sperren“ zeigt, wer sie hält.',
  'coordination.forLabel': 'für „{label}“',
  'coordination.lockHeldBy': 'Die Sperre {name} hält gerade {machine}<t>{purpose}</t>.',
  'coordination.waitOrRetry': 'Warte darauf, oder versuch es später noch einmal.',
  'coordination.badFence': '„{fence}“ ist kein Nachweis einer Sperre.',
  'coordination.passFencesOn': 'Gib die „fences“ einer erteilten Sperre unverändert weiter.',
  'coordination.notHeldHere': 'Die Sperre {name} wird hier nicht mit Token {token} gehalten.',
  'coordination.acquireFirst': 'Nimm zuerst die Sperre; beende das Programm jetzt.',
  'coordination.unknownLock': 'Die Sperre {name} hat in letzter Zeit niemand benutzt.',
  'coordination.listLocks': 'Die Seite „Sperren“ zeigt alle.',
  'coordination.leaseNotRenewed': 'die Frist konnte nicht rechtzeitig verlängert werden: Sie kann vorbei sein',
  'coordination.lockUnavailable': 'Die Sperre {name} ist nicht verfügbar. <t>{status}</t>',
  'lock.free': 'niemand hält sie',
  'lock.held': 'gehalten von <t>{who}</t>',
  'lock.heldForReading': 'zum Lesen gehalten von <t>{who}</t>',
  'lock.untilReleased': 'bis sie zurückgegeben wird',
  'lock.permitsUsed': '{count} von {permits} Anteilen belegt',
  'lock.jobOn': 'einer Aufgabe von Auftrag {job} auf {machine}',
  'lock.you': 'dir',
  'lock.personAt': 'jemandem an {machine}',
  'lock.programOn': 'einem Programm auf {machine}',
  'lock.holderUnreachable': '{name} ist von hier nicht erreichbar',
  'lock.holderAsleep': '{name} schläft',
  'lock.holderOff': 'auf {name} läuft Skein nicht',
  'lock.delayed':
    'für bis zu {duration} blockiert, weil sie auf {who} verloren ging und die Arbeit dort vielleicht noch läuft',
  'lock.partlyDelayed': 'der auf {who} verlorene Anteil ist für bis zu {duration} blockiert',
  'lock.nextWhenStarted': '<t>{who}</t> bekommt sie, sobald seine Aufgabe beginnt',
  'lock.nextNeedsOthers': '<t>{who}</t> ist an der Reihe, braucht aber auch {others}',
  'lock.oneWaits': '<t>{who}</t> wartet darauf',
  'lock.severalWait': '{count} warten darauf: <t>{who}</t>',
  'lock.noCoordinator': 'kein Koordinator ist erreichbar, darum kann der Inhaber gewechselt haben',
  'lock.lastFree': 'zuletzt hielt sie niemand',
  'lock.lastHeld': 'zuletzt gehalten von <t>{who}</t>',
  'coordination.otherParties':
    'Die Barriere {name} wartet auf {parties} Teilnehmer. Alle müssen dieselbe Zahl angeben.',
};
