import type { pairing as english } from '../english/pairing.ts';

export const pairing: Record<keyof typeof english, string> = {
  'pairing.title': 'Zwei Rechner verbinden',
  'pairing.stepFound': 'Gefunden',
  'pairing.stepCompare': 'Vergleichen',
  'pairing.stepAllow': 'Erlauben',
  'pairing.connecting': '{name} wird gefragt …',
  'pairing.asksToJoin': '{name} möchte beitreten',
  'pairing.invites': 'Zu {name} in „{swarm}“ beitreten?',
  'pairing.expectedWords': 'Sein Bildschirm sollte zeigen: {words}',
  'pairing.compare': 'Zeigt der Bildschirm von {name} ({system}) dieselben Wörter?',
  'pairing.role': 'Rolle des neuen Mitglieds: {role}',
  'pairing.awaitingOtherSide': 'Warten auf {name} …',
  'pairing.confirmThere': 'Bestätige dieselben Wörter auch dort.',
  'pairing.admitted': '{name} gehört jetzt zu „{swarm}“.',
  'pairing.nextStep': 'Zieh Dateien auf dieses Fenster, um einen Auftrag zu starten.',
  'pairing.whoSeesWhat': 'Wer sieht was?',
  'pairing.sandboxedExcept':
    'Sie können dann hier Programme ausführen. Aufgaben von {names} haben volle Rechte und können deine Dateien nutzen. Die aller anderen Rechner laufen in einer Sandbox, die sie verbirgt.',
  'pairing.failed': 'Die Rechner wurden nicht verbunden',
  'pairing.retryThere': 'Ein neuer Versuch beginnt auf {name}.',
  'pairing.withdrawn': '{name} hat abgelehnt oder ist nicht mehr da.',
  'pairing.alreadyMember': 'Dieser Rechner ist schon in „{swarm}“',
  'pairing.leaveFirst':
    'Du hast eine Einladung geöffnet, aber ein Rechner gehört nur zu einem Schwarm. Verlasse zuerst diesen, um einem anderen beizutreten. Der Link ist dann schon eingetragen.',
  'pairing.goToLeaving': 'In den Einstellungen verlassen …',
  'pairing.letIn': '{name} beitreten lassen?',
  'pairing.accepts': 'Auf diesem Rechner läuft: {policy}',
  'pairing.goesOn': 'Du hast bestätigt. Die Rechner verbinden sich, sobald {name} das auch tut.',
  'pairing.leaveAndJoin': 'Gleiche Wörter: verlassen und beitreten',
  'pairing.aloneIn': ', ist allein in „{swarm}“',
  'pairing.awaitingRequest': 'Sobald der Link geöffnet wird, zeigen beide Bildschirme vier Wörter zum Vergleichen.',
};
