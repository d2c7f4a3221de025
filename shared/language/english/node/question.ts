export const question = {
  'question.runsScript': '{word} may read other files in this folder, such as {names}.',
  'question.namesFolder': 'The command names the folder “{word}”, so it may read files such as {names}.',
  'question.hasWildcard': 'The command has the wildcard {word}, so it may read files such as {names}.',
  'question.folderSize': 'The project is {folder} ({size}).',
  'question.folderIsHome': '{folder} is never sent as a project, since it is a home folder or a whole disk.',
  'question.folderFlags':
    'Add --project to send the project, or --only-named to send only the files that the command names. If it needs another, it may then give a wrong result without any error. To have it remembered for this folder: skein answers --send . (or skein answers {flag})',
  'question.wideFolderFlags':
    'Name the files that the command needs with --input, or add --only-named if it needs no others. If it misses one, it may give a wrong result without any error. To have the latter remembered: skein answers {flag}',
  'question.folderIsWide': '{folder} collects unrelated files, so Skein does not remember to send it as a project.',
  'question.sendWideFolder':
    'Add --project to a job that needs it, or move the job’s files into a folder of their own.',
  'question.homeFlags':
    'Name the files that the command needs with --input, or add --only-named if it needs no others.',
  'question.hasIgnored':
    'Git ignores some files in {folder}, but the command may need them. The answer also decides what comes back: if they stay here, what the command writes in their place stays on the other machine.',
  'question.patternSizes': 'Found: {patterns}.',
  'question.patternFlags':
    'Add --gitignore to leave them all here, or send those that it needs: {flags}. To answer once for this folder: skein answers',
  'question.patternAndGitFlags':
    'Add --gitignore to leave them all here, or send those that it needs: {flags}. If it uses git: {gitFlag}. To answer once for this folder: skein answers',
  'question.gitStays':
    '.git stays here. If the command uses git, add --input .git. To answer once for this project: skein answers --send .git (or --keep .git)',
  'question.hasSecrets': 'Files that look like secrets would be sent from {folder} to other machines.',
  'question.secretSizes': 'Found: {names}.',
  'question.secretFlags':
    'To leave them here, add {keep}. To send them, add {send}. To answer once for this folder: skein answers',
  'question.namesSecretVariables': 'The command or its script names variables of yours that look like secrets.',
  'question.filesNameSecretVariables': 'Files of this folder name variables of yours that look like secrets.',
  'question.profileVariables':
    'Programs may need these settings from your account. Other machines get only those that you choose.',
  'question.profileSearchPaths': 'With {names}, they also get the files that tasks open in the folders listed there.',
  'question.profileFlags': 'To send them from now on: skein answers --send-profile {names}',
  'question.secretVariables': 'They are: {names}.',
  'question.variableFlags':
    'To send one to the job’s workers, add --env {name}. To leave it here from now on: skein answers --keep \\${name}',
  'question.onlySecrets': 'All matching files look like secrets, and stay here.',
  'question.wantsToRead': '{program} on {machine} wants to read {path}',
  'question.wantsSecret': '{program} on {machine} wants to read {path}, which looks like a secret',
  'question.wantsToList': '{program} on {machine} wants to list the folder {path}',
  'question.wantsToChange': '{program} on {machine} wants to write to {path}',
  'question.allowRead': 'Allow “{program}” on {machine} to read {name}?',
  'question.allowSecret': 'Allow “{program}” on {machine} to read {name}? It looks like a secret.',
  'question.allowList': 'Allow “{program}” on {machine} to list the folder {name}?',
  'question.allowChange': 'Allow “{program}” on {machine} to write to {name}?',
  'question.nobodyToAsk': '{wish}, and there is no terminal to ask on',
  'question.waits': 'waits for your answer: {wish}',
  'question.noLongerOpen': 'That question is no longer open.',
  'question.answerWith': 'Answer with “skein answers”, or run this in {folder}: {command}',
  'question.allowWhenAsked': 'Run the job again on a terminal, to be asked.',
  'question.allowWith': 'To allow it, run this in {folder}: {command}',
  'question.allowOnceWith': 'To allow it for one job, run this in {folder}: {command}',
  'question.size': '{count} files, {size}',
  'question.sizeOfOne': '{count} file, {size}',
  'question.sizeAtLeast': 'more than {count} files, {size}',
  'question.offerSetup':
    'Installed dependencies stay here: {names}. If the command needs them, give the command that installs them with --setup.',
} as const;
