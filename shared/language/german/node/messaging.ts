import type { messaging as english } from '../../english/node/messaging.ts';

export const messaging: Record<keyof typeof english, string> = {
  'messaging.noHttp': 'kein HTTP',
  'messaging.healthCheckFailed': 'Das Programm beantwortet seine Prüfung mit <t>{statusCode}</t>.',
  'messaging.callServices': 'Dienste aufrufen',
  'messaging.unknownPolicy': '„{policyName}“ ist keine Art zu wählen.',
  'messaging.choosePolicy': 'Nimm eins davon: {choices}.',
  'messaging.unreachable': '{machine} ist nicht erreichbar.',
  'messaging.checkOrListServices':
    'Prüfe, ob er an und verbunden ist, oder sieh auf der Seite „Dienste“ nach, wer den Dienst noch anbietet.',
  'messaging.serviceWithdrawn': 'Jener Rechner bietet das nicht mehr an.',
  'messaging.observersMayNotCall': 'Beobachter dürfen keine Dienste benutzen.',
  'messaging.callerNotAllowed': 'Der Besitzer jenes Rechners lässt diesen den Dienst nicht benutzen.',
  'messaging.tooManyServices': 'Dieser Rechner bietet schon {max} Dienste an.',
  'messaging.registerWithoutSession':
    'Dieser Rechner hat gerade keine gültige Sitzung: Der Schwarm kann es nicht erfahren.',
  'messaging.notOfferedThere': 'Jener Rechner bietet „{service}“ nicht an.',
  'messaging.differentOffers': 'Unter „{service}“ werden verschiedene Programme angeboten, auf {machines}.',
  'messaging.chooseOffer': 'Wähle einen der Rechner.',
  'messaging.renameOffer': 'Biete sie unter verschiedenen Namen an.',
  'messaging.pinnedOfferGone':
    'Das Programm hinter dieser Adresse wird gerade nicht angeboten, und ein anderes heißt „{service}“.',
  'messaging.listProviders': 'Die Seite „Dienste“ zeigt, welche Rechner ihn anbieten.',
  'messaging.notOffered': 'Niemand bietet gerade „{service}“ an.',
  'messaging.notOfferedInReach':
    'Kein erreichbarer Rechner bietet „{service}“ an. Ohne Mehrheit ist nicht bekannt, ob ein anderer es tut.',
  'messaging.listServices': 'Die Seite „Dienste“ zeigt, was es gibt.',
  'messaging.offerServices': 'Dienste anbieten',
  'messaging.connectToServices': 'sich mit Diensten verbinden',
  'messaging.observersMayNotPutRecords': 'Beobachter dürfen die Einträge anderer lesen, aber keine veröffentlichen.',
  'messaging.tooManyRecords': 'Dieser Rechner hat {max} Einträge in der Tabelle.',
  'messaging.recordsTooLarge':
    'Die Namen und Werte der Einträge dieses Rechners hätten {bytes} Bytes; die Grenze ist {max}.',
  'messaging.removeRecord': 'Entferne zuerst einen davon.',
  'messaging.recordTooLarge': 'Der Eintrag hat in UTF-8 {bytes} Bytes; die Grenze ist {max}.',
  'messaging.recordWillBeRetried': 'Dieser Rechner behält den Eintrag und versucht es jede Minute erneut.',
  'messaging.recipientCannotStore': 'Der andere Rechner kann gerade keine Nachrichten speichern.',
  'messaging.observersMayNotSend': 'Beobachter dürfen nichts schicken.',
  'messaging.recipientDiskFull': 'Seine Platte hat gerade keinen Platz.',
  'messaging.freeSpaceAndResend': 'Schaff dort etwas Platz und schick sie dann noch einmal.',
  'messaging.machineAway': '{machine} ist weg.',
  'messaging.machineSilent': '{machine} antwortet nicht.',
  'messaging.machineCannotStore': '{machine} kann gerade keine Nachrichten speichern.',
  'messaging.mayHaveArrived': 'Sie ist vielleicht angekommen.',
  'messaging.noPendingMessage': 'Keine Nachricht mit der Nummer {id} wartet hier.',
  'messaging.tooManyMailboxes': 'er hat schon {max} Postfächer',
  'messaging.mailboxFull': 'im Postfach „{box}“ liegen <t>{max}</t>',
  'messaging.senderQuotaInBoxFull': 'im Postfach „{box}“ liegen <t>{max}</t> von einem Rechner',
  'messaging.senderQuotaFull': 'in seinen Postfächern liegen <t>{max}</t> von einem Rechner',
  'messaging.mailboxesFull': 'in seinen Postfächern liegen <t>{max}</t>',
  'messaging.outboxFull': 'Hier warten höchstens <t>{max}</t> für {machine}.',
  'messaging.outboxFullForBox': 'Hier warten höchstens <t>{max}</t> für das Postfach „{box}“ auf {machine}.',
  'messaging.cancelPending': 'Nimm einige der Nachrichten zurück, die auf {machine} warten.',
  'messaging.messagesOrBytes': '{messages} Nachrichten oder {bytes}',
  'messaging.noSpace': 'Dafür ist kein Platz: <t>{what}</t>.',
  'messaging.resendAfterReading': 'Schick sie noch einmal, wenn ein Programm dort einige gelesen hat.',
  'messaging.restoreMailFolder':
    'Spiel jenen Ordner aus einer Sicherung zurück, oder schieb ihn weg, um mit leeren Postfächern zu beginnen.',
  'messaging.freeOrRepairDisk': 'Schaff etwas Platz oder bring die Platte in Ordnung: Sie kommen von selbst wieder.',
  'messaging.storeFailed': 'Nachrichten lassen sich hier weder lesen noch speichern: <t>{message}</t>',
  'messaging.messageCancelled': 'Die Nachricht wurde zurückgenommen.',
  'messaging.stoppedWaiting': 'Niemand wartet mehr auf die Antwort. Die Nachricht geht ihren Weg.',
  'messaging.givenUpEarlier':
    'Eine frühere Version von Skein hat sie aufgegeben und ihren Text gelöscht. Schick sie noch einmal.',
  'messaging.notInSameSwarm': '{machine} ist nicht mit diesem Rechner in einem Schwarm.',
  'messaging.staysInOutbox':
    'Wenn du die Nachricht nicht zurücknimmst, wartet sie hier und wird zugestellt, falls der Rechner wieder beitritt.',
  'messaging.copiedMailSetAside':
    'Die Nachrichten dieses Rechners liegen jetzt in {path}, damit nichts doppelt gelesen oder gesendet wird. Sieh dort nach, ob dem Original welche fehlen.',
  'messaging.unreadMailStays': 'Ungelesene Nachrichten bleiben in den Postfächern dieses Rechners ({count}).',
  'messaging.undeliveredMailStays':
    'Nicht zugestellte Nachrichten ({count}) warten hier, bis dieser Rechner wieder mit ihrem Empfänger in einem Schwarm ist.',
  'messaging.checkArrivalFirst': 'Die Nachricht kann trotzdem angekommen sein. Sieh nach, bevor du sie erneut sendest.',
  'messaging.deliveryResumes':
    'Skein wird auf diesem Rechner beendet. Die Nachricht geht weiter, wenn es wieder läuft.',
  'messaging.tooFewReplicas':
    'Nur {count} der {required} Rechner, die diese Nachricht aufbewahren sollen, können sie gerade nehmen.',
  'messaging.nothingEnqueued':
    'Es wurde nichts abgelegt. Versuch es noch einmal, wenn mehr Rechner an sind und Platz auf der Platte haben.',
  'messaging.blobMissing': 'Der Inhalt {hash} ist aus {machine} verschwunden.',
  'messaging.fileGone': '{file} ist weg.',
  'messaging.notAFile': '{file} ist keine Datei.',
  'messaging.oneFilePerMessage': 'Nenne für jede Nachricht eine Datei.',
  'messaging.fileTooLarge': '{file} hat {count} Bytes; eine Nachricht darf {max} haben.',
  'messaging.splitOrSend': 'Teile es auf, oder sende es als Datei.',
  'messaging.noSuchQueue': 'Es gibt keine Warteschlange „{name}“.',
  'messaging.listQueues': 'Die Seite „Warteschlangen“ zeigt alle.',
  'messaging.messageRequeued':
    'Nachricht {id} von {name} ging zurück in die Warteschlange, weil dieser Rechner den Kontakt zum Schwarm verloren hat oder beendet wird.',
  'messaging.mayBeProcessedTwice': 'Was dieses Programm damit gemacht hat, wird vielleicht ein zweites Mal gemacht.',
  'messaging.messageRedelivered': 'Nachricht {id} von {name} ist jetzt bei einem anderen Rechner, oder weg.',
  'messaging.postTooLarge': 'Der Beitrag hat als JSON-Zeichenkette {bytes} Bytes; die Grenze ist {max}.',
  'messaging.encodeBinaryData':
    'Die meisten Steuerzeichen brauchen sechs Bytes. Kodiere Binärdaten vorher, etwa mit base64.',
  'messaging.postNotStored':
    'Der Beitrag wurde veröffentlicht, ließ sich aber nicht speichern. Andere Rechner bekommen ihn vielleicht nie.',
  'messaging.postWhileStopping': 'Der Beitrag wurde nicht veröffentlicht, weil Skein gerade beendet wird.',
  'messaging.noWildcards':
    'Themen kennen keine Platzhalter. Zu hören ist nur das Thema „{topic}“ und kein anderes, das mit „{start}“ beginnt.',
  'messaging.observersMayNotPublish': 'Beobachter dürfen Themen lesen, aber nichts veröffentlichen.',
  'messaging.callInterrupted': 'der Aufruf von <t>{service}</t> ist abgebrochen und hat vielleicht trotzdem gewirkt',
  'messaging.checkOutcome': 'Die Seite „Dienste“ zeigt, wer ihn anbietet. Sieh erst nach, bevor du noch einmal fragst.',
  'messaging.callRedirected':
    '<t>{service}</t> antwortete mit {status} und verweist auf <t>{location}</t>. Weiterleitungen werden nicht verfolgt.',
  'messaging.callTimedOut': 'Innerhalb von {duration} kam keine Antwort.',
  'messaging.incompleteAnswer':
    'die Antwort von <t>{service}</t> ist nicht vollständig: Ihr Befehl endete mit dem Exit-Code {exitCode}',
  'messaging.seeServeOutput': 'Die Fehlerausgabe des Befehls steht auf dem Rechner, der den Dienst anbietet.',
  'messaging.unordered': 'was immer kommt, sofort',
  'messaging.fifoOrder': 'bei jedem Absender dessen eigene',
  'messaging.causalOrder': 'Antworten nach dem, worauf sie antworten',
  'messaging.totalOrder': 'dieselbe für alle',
  'messaging.instanceAvailable': 'Verfügbar',
  'messaging.instanceSkipped': 'Nach einem Fehler ausgelassen',
};
