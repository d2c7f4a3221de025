import type { question as english } from '../../english/node/question.ts';

export const question: Record<keyof typeof english, string> = {
  'question.runsScript': '{word} liest womöglich weitere Dateien in diesem Ordner, etwa {names}.',
  'question.namesFolder': 'Der Befehl nennt den Ordner „{word}“ und liest daher womöglich Dateien wie {names}.',
  'question.hasWildcard': 'Der Befehl enthält das Muster {word} und liest daher womöglich Dateien wie {names}.',
  'question.folderSize': 'Das Projekt ist {folder} (<t>{size}</t>).',
  'question.folderIsHome':
    '{folder} wird nie als Projekt gesendet, weil es ein Benutzerordner oder ein ganzes Laufwerk ist.',
  'question.folderFlags': 'Wähle, ob das Projekt gesendet wird oder nur die Dateien, die der Befehl nennt.',
  'question.wideFolderFlags': 'Wähle, ob diesmal das Projekt gesendet wird oder nur die Dateien, die der Befehl nennt.',
  'question.folderIsWide':
    'In {folder} sammeln sich Dateien aller Art. Deshalb merkt sich Skein nicht, ihn als Projekt zu senden.',
  'question.sendWideFolder':
    'Schicke das Projekt mit dem Auftrag, der es braucht, oder lege dessen Dateien in einen eigenen Ordner.',
  'question.homeFlags': 'Trag die Dateien, die der Befehl braucht, unter --input ein.',
  'question.hasIgnored':
    'Git ignoriert einige Dateien in {folder}, aber der Befehl braucht sie womöglich. Die Antwort entscheidet auch, was zurückkommt: Bleiben sie hier, so bleibt auf dem anderen Rechner, was der Befehl an ihrer Stelle schreibt.',
  'question.patternSizes': 'Gefunden: <t>{patterns}</t>.',
  'question.patternFlags': 'Wähle, welche davon gesendet werden.',
  'question.patternAndGitFlags': 'Wähle, welche davon gesendet werden.',
  'question.gitStays': '.git bleibt hier. Wenn der Befehl git benutzt, trag .git unter --input ein.',
  'question.hasSecrets': 'Aus {folder} würden Dateien an andere Rechner gesendet, die wie Geheimnisse aussehen.',
  'question.secretSizes': 'Gefunden: <t>{names}</t>.',
  'question.secretFlags': 'Wähle, welche davon gesendet werden.',
  'question.namesSecretVariables': 'Der Befehl oder sein Skript nennt Variablen von dir, die geheim aussehen.',
  'question.filesNameSecretVariables': 'Dateien dieses Ordners nennen Variablen von dir, die geheim aussehen.',
  'question.profileVariables':
    'Programme brauchen womöglich diese Einstellungen aus deinem Konto. Hake an, welche andere Rechner bekommen dürfen.',
  'question.profileSearchPaths':
    'Mit {names} bekommen sie auch die Dateien, die Aufgaben in den dort genannten Ordnern öffnen.',
  'question.profileFlags': 'Wähle, welche davon gesendet werden.',
  'question.secretVariables': 'Es sind: {names}.',
  'question.variableFlags': 'Wähle, welche davon gesendet werden.',
  'question.onlySecrets': 'Alle passenden Dateien sehen wie Geheimnisse aus und bleiben hier.',
  'question.wantsToRead': '{program} auf {machine} möchte {path} lesen',
  'question.wantsSecret': '{program} auf {machine} möchte {path} lesen, was wie ein Geheimnis aussieht',
  'question.wantsToList': '{program} auf {machine} möchte den Ordner {path} auflisten',
  'question.wantsToChange': '{program} auf {machine} möchte nach {path} schreiben',
  'question.allowRead': 'Darf „{program}“ auf {machine} {name} lesen?',
  'question.allowSecret': 'Darf „{program}“ auf {machine} {name} lesen? Die Datei sieht wie ein Geheimnis aus.',
  'question.allowList': 'Darf „{program}“ auf {machine} den Ordner {name} auflisten?',
  'question.allowChange': 'Darf „{program}“ auf {machine} in {name} schreiben?',
  'question.nobodyToAsk': '<t>{wish}</t>, und niemand konnte gefragt werden',
  'question.waits': 'wartet auf deine Antwort: <t>{wish}</t>',
  'question.noLongerOpen': 'Diese Frage ist nicht mehr offen.',
  'question.answerWith': 'Die Frage steht oben im Fenster.',
  'question.allowWhenAsked': 'Starte den Auftrag hier noch einmal, um gefragt zu werden.',
  'question.allowWith': 'Starte den Auftrag hier noch einmal, um gefragt zu werden.',
  'question.allowOnceWith': 'Starte den Auftrag hier noch einmal, um gefragt zu werden.',
  'question.size': '{count} Dateien, <t>{size}</t>',
  'question.sizeOfOne': '{count} Datei, <t>{size}</t>',
  'question.sizeAtLeast': 'mehr als {count} Dateien, <t>{size}</t>',
  'question.offerSetup':
    'Installierte Abhängigkeiten bleiben hier: {names}. Wenn der Befehl sie braucht, trag unter --setup den Befehl ein, der sie installiert.',
};
