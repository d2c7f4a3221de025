import type { NodeMessageId } from './messages.ts';

/**
 * What the window shows in place of a message that names a command or a flag, or must fit one line. Translations are only shown in
 * the window, so they follow these texts. As there, `<t>` marks a value that is a message itself, and a flag stands for its field
 * (`field-labels.ts`).
 */
export const inWindow: Partial<Record<NodeMessageId, string>> = {
  'swarm.jobEnded': '<t>{outcome}</t> · <t>{name}</t><t>{done}</t>',
  'submit.sendOrExcludeLinks':
    'To send those files, enter the links under --input. To leave them here, enter them under --exclude.',
  'stored.nobodyGivesRealHome':
    'refused by {machines}: --real-home needs full rights, which an owner gives in Settings',
  'input.cancelledByCaller': 'The request was cancelled.',
  'input.fieldEmpty': 'An entry is missing.',
  'input.fieldNotNumber': 'A number is missing.',
  'input.fieldNotWhole': 'A number has decimals: it must be a whole number.',
  'input.fieldTooSmall': 'A number is too small: it must be at least {count}.',
  'input.fieldTooLarge': 'A number is too large: it may be at most {count}.',
  'input.fieldTooLong': 'An entry is too long: it may have at most {count} characters.',
  'input.internalError': 'The request failed because of an error in Skein itself.',
  'coordination.unexpectedAnswer': 'The request got an unexpected answer, because of an error in Skein itself.',
  'stored.resultForgotten': 'The request may have taken effect earlier: its result is no longer kept.',
  'submit.giveCommand': 'Enter one.',
  'split.runInOnePiece': 'Run it without splitting.',
  'swarm.endedAs': '<t>{state}</t>',
  'term.rejected': 'handed back',
  'swarm.taskEnded': 'Task {number} <t>{state}</t> · <t>{name}</t> on {machine}',
  'swarm.lateResultRefused': 'Late result · <t>{name}</t>, task {number}: it was not used',
  'run.leftOnWorker':
    'the command wrote {path}, which is outside the job’s folder and stays on the machine that ran the task. Write it into the job’s folder and say with --into where results go, or let the command delete it if it is not needed. For a job about that machine, use --real-home',
  'swarm.noMajority': 'No majority for {seconds} s.',
  'node.onlyJobsContinue': 'Jobs go on; locks, queues and values wait.',
  'disk.fullButRunning': 'Disk full in {folder}: <t>{space}</t>. This machine takes no new work.',
  'blender.losesLayers':
    '{format} holds only the final picture of {scene}, without these layers and passes: {layers}. The scene’s own format keeps them.',
  'blender.allowOutside': 'To send them, start the job from its card.',
  'status.jobIsHeld': 'it <t>{held}</t>',
  'swarm.machineIdle': '{name} has room for tasks while job {job} waits: <t>{why}</t>.',
  'swarm.machinesIdle': '{count} machines have room for tasks while job {job} waits: <t>{why}</t>.',
  'messaging.noWildcards':
    'Topics have no wildcards, so this hears only the topic named “{topic}”, and no others that start with “{start}”.',
  'coordination.chooseOtherKey': 'Choose another name, or open that key to change it.',
  'coordination.readAgain': 'Open it again to see its current value.',
  'coordination.seeHolder': 'The Locks page shows who holds it.',
  'coordination.listLocks': 'The Locks page shows all of them.',
  'disk.voteLost':
    'This machine takes no part in decisions until the others let it, because {cause} If there is no coordinator, an admin can continue on the Consensus page.',
  'doctor.createNewKey': 'Open Skein on the copy and create a new key there. It can then join as a separate machine.',
  'doctor.keepKeyIfOtherGone':
    'Only one of them is connected. If the other is gone for good or has a new key, choose “Keep the key” on the one that remains.',
  'doctor.useMainNetwork': 'Use the main network on both machines, or join by address.',
  'doctor.startOtherMachine': 'Start Skein on the other machine. It then appears here.',
  'doctor.joinNearby': 'Choose one of them to join it.',
  'doctor.checkOfflineMachines':
    'Check that they are on, on the same network and running Skein. If an address has changed, connect to it on the Peers page.',
  'drill.plugInFirst': 'End its drill first.',
  'jobFile.keysAreFlags': 'Fill in the form to see the keys that a job can have.',
  'jobFile.listSavedJobs': 'See Saved jobs on the Tasks page.',
  'jobFile.seeSubmitHelp': 'The form shows what a job can have.',
  'join.checkNetworkAndInvitation':
    'Check that both machines are in the same network and that the inviting one still shows the invitation.{localNetworkHint} If that one has a firewall, check the network on its Peers page.',
  'join.startSkeinAndOpenPort':
    'Start Skein there, and allow port {port} in its firewall.{localNetworkHint} From another subnet or through a VPN, use an invitation link.',
  'join.enableDiscoveryOrInvite': 'Use an invitation link instead.',
  'log.runOnAdmin': 'Do this on an admin’s machine. The Peers page shows the roles.',
  'messaging.checkOrListServices':
    'Check that it is on and connected, or see on the Services page which other machines offer it.',
  'messaging.chooseOffer': 'Choose one of the machines.',
  'messaging.renameOffer': 'Offer them under different names.',
  'messaging.listProviders': 'The Services page shows which machines offer it.',
  'messaging.listServices': 'The Services page shows what is available.',
  'messaging.removeRecord': 'Remove one of them first.',
  'messaging.mayHaveArrived': 'It may have arrived.',
  'messaging.splitOrSend': 'Split it, or send it as a file.',
  'messaging.listQueues': 'The Queues page shows all queues.',
  'network.inviteIt': 'Invite it on the Peers page.',
  'network.useIpAddress': 'Use the IP address, which that machine shows in its Settings.',
  'network.checkSkeinRuns':
    'Check that Skein runs there.{localNetworkHint} To see its address, port and firewall rule, check the network on its Peers page.',
  'node.rejoinOrInit': 'Ask for a new invitation, or create a swarm.',
  'node.submitAJob': 'Drop files on this window to start one.',
  'node.listJobs': 'The Tasks page shows all jobs.',
  'node.findJobOfPlan': 'The Tasks page shows all plans and their jobs.',
  'node.initOrJoin': 'Create one or join one.',
  'node.replaceOutdated': 'Restart this computer to finish the update.',
  'node.restartDaemon': 'Restart this computer to finish the update.',
  'placement.held': 'is on hold',
  'placement.attemptStatus': 'Run {number} is {state} on {name}: <t>{reason}</t>.<t>{history}</t>',
  'placement.lostAttempts': 'Runs lost with their machines: {lost}.',
  'placement.waitsForSession': 'It waits because no machine is ready for tasks.',
  'placement.freeSlot': 'a free place',
  'placement.tooFewSlots': 'runs {slots} at a time, and a task of this job counts as {needed}',
  'placement.slotsUsed': '{used} of {slots} places taken',
  'placement.slotUsed': '{used} of 1 place taken',
  'coordination.grantedTooLate': 'the lock was granted too late to rely on it',
  'coordination.leaseNotRenewed': 'this machine was out of contact for too long to keep it',
  'placement.slotsShort': '{used} of {slots} places are taken, and a task takes {needed}',
  'recovery.runAgain': 'Try again on the Consensus page.',
  'recovery.runOnOtherAdmin': 'Open the Consensus page on a machine of another admin.',
  'recovery.checkStatus': 'If no coordinator is elected within a minute, look at the Overview on each machine.',
  'recovery.nameListedVoters': 'Close this dialog and open it again.',
  'recovery.orStartOver': 'If no admin is left, start a new swarm on the Peers page.',
  'results.runJobAgain': 'Run the job again.',
  'results.submissionForgotten':
    'This machine has lost its record of the job, and these results have not arrived since. If they are not in their folder, start the job anew.',
  'run.tryServiceOn': 'Turn on the start at login in Settings, and log in again.',
  'run.inputUnreadable': '{reason} To use the files as they are now, run the job again.',
  'schedule.duplicateName': 'Another plan already has this name and was kept. You can remove it on the Tasks page.',
  'schedule.duplicateCommand':
    'Another plan already runs this command and was kept. You can remove it on the Tasks page.',
  'schedule.noOtherMachine': 'Edit the schedule, and choose another machine under “Run on”.',
  'schedule.autostartTurnedOn':
    'Skein now starts when you log in, so that this plan goes on after a restart. You can turn that off in Settings.',
  'schedule.needsLinger': 'It runs while you are logged in.',
  'schedule.autostartIsOff': 'Start at login was turned off. You can turn it on in Settings.',
  'schedule.autostartFailed':
    'Start at login could not be turned on. You can try it in Settings. The error was: {reason}',
  'schedule.listPlans': 'The Tasks page shows all plans.',
  'schedule.showPlan': 'Its runs are listed on the Tasks page.',
  'schedule.alreadyPlanned': 'This is already planned; nothing was added.',
  'schedule.planFinished': 'This plan has finished: it has no future runs.',
  'schedule.timePassedWhilePaused': 'The time of this plan passed while it was paused.',
  'schedule.startsAfterRetry': 'It starts when a retry of job {job} succeeds.',
  'schedule.retryFailedFiles': 'You can retry failed files on the Tasks page.',
  'split.sayNoHeader': 'If it is data, write no-header after the size of the pieces.',
  'split.headerRepeated': 'The first row of {name} is taken as a header, and repeated in every piece.',
  'split.useSplitCommand': 'Choose files, and name their results.',
  'verify.mayAllow': '<t>{reason}</t>; --allow-damaged under “More settings” converts it anyway',
  'split.runWhole': 'Run the command without splitting the file.',
  'status.inputCopyDelayed':
    'Keep this machine on: while you wait for the job, copying its inputs is delayed for up to three minutes.',
  'status.inputsOverBudget': 'They are too large until more tasks have finished, or Settings there allows more space.',
  'machine.runHere': '<t>{step}</t>',
  'machine.runThere': '<t>{step}</t> That can be done on {name}.',
  'status.seeDoctor': 'Run the check on the Peers page.',
  'status.turnOnOrRestart': 'Turn on {name}, or cancel the job and retry it.',
  'status.stopItHere': 'To stop only its tasks here, choose “Stop on this machine”.',
  'status.messagesKept':
    'The queue “{queue}” counts the messages of {count} of the failed tasks as done, because their commands had succeeded. This job keeps them. Retry it to process them again.',
  'status.retryTask': 'Run the job again.',
  'status.turnOnOrRetry': 'Turn on {name}, or run the job again.',
  'status.filesInWorkspace': 'Files that the command wrote stay on {name} until the next run there brings them back.',
  'status.removeWithForce': 'Wait for them, or remove the job anyway.',
  'stored.listQueues': 'The Queues page shows all queues.',
  'stored.submitMessagesAgain': 'Make a new job of them.',
  'stored.runAgain': 'Run it again, or retry it.',
  'submit.inspectQueue': 'See {queue} on the Queues page.',
  'submit.listPeers': 'The Peers page shows them.',
  'submit.retryFailed': 'Retry what failed in job {id}.',
  'submit.waitForResults': 'Wait for the results of job {id}.',
  'submit.runAgain': 'Run job {id} again.',
  'submit.retryOrFollowEnded': 'Retry job {id}, or follow it however it ended: {id}:ended',
  'submit.duplicateFollower': 'Job {id} already waits to run the same command. To run it only once, cancel that job.',
  'submit.showJob': 'Open job {job} to see what it did.',
  'submit.fetchFirst': 'Fetch them first, on the page of job {id}.',
  'swarm.votersLostState':
    'No coordinator for {seconds} s, although enough machines can be reached: their disks may have been lost or restored from a backup. An admin can form a new majority on the Consensus page.<t>{pendingRecovery}</t>',
  'recovery.votersRemoved':
    'No majority since the removal of <t>{names}</t>: locks, queues and values wait. An admin can form a new majority on the Consensus page.',
  'recovery.formNewMajority': 'An admin can form a new majority on the Consensus page.',
  'recovery.turnOnOrFormMajority':
    'Turn on <t>{names}</t>. If that is not possible, an admin can form a new majority on the Consensus page.',
  'swarm.recoveryRequested': '{name} asks <t>{request}</t>: see the Consensus page.',
  'swarm.turnOnOrRecover': 'Turn on the missing machines. If they are gone for good, see the Consensus page.',
  'swarm.listApprovals': 'Jobs that are appear at the top of the window.',
  'swarm.answerPermanently': 'Answer for the whole machine, or clear old answers in Settings.',
  'swarm.showSavedJob': 'Saved jobs on the Tasks page shows its definition.',
  'swarm.repairFolderOrForce': 'Make their folder available again, or remove the job.',
  'swarm.turnOnOrRemoveAnyway':
    'Turn on {name}, update Skein there if it is older, and try again. If it is lost, or to give these files up, remove it anyway.',
  'swarm.removeLaterOrForce':
    'Turn on the other machines or free space on them, and try again. If it is stolen, or to give these files up, remove it anyway.',
  'swarm.leaveLaterOrForce':
    'Turn on the other machines or free space on them, and try again. Leaving anyway gives these files up.',
  'schedule.runPlanNow': 'You can start it with “Run now” on the Tasks page.',
  'left.approveAnyway': 'Look at the request again.',
  'swarm.leaveFirst': 'Leave it first, in Settings.',
  'swarm.listInvitations': 'It may have expired.',
  'swarm.retryOrLeaveThere': 'Try again in a minute, or leave the swarm in Settings on {name}.',
  'swarm.removeAnyway':
    'If it is lost or stolen, remove it anyway. If no majority is left after that, continue without it on the Consensus page.',
  'swarm.turnOnOrLeaveAnyway':
    'Turn on the other machines and try again. If you leave anyway, an admin may have to form a new majority on the Consensus page.',
  'swarm.useLeave': 'Leave the swarm in its Settings.',
  'swarm.allowWaking': 'Its owner can allow that in Settings.',
  'swarm.allowManagement': 'It can be allowed in Settings there.',
  'swarm.waitOrStartOver': 'Wait for them, or give them up.',
  'transfer.seeInbox': 'The Send page shows what has arrived.',
  'files.excludeSome': 'Choose fewer files, or divide them among several jobs.',
  'packages.couldDownload': 'A recipe’s card can get {name} (about {size} MB) for the machines that lack it.',
  'run.overSharedMemory':
    'it used {used} of memory, more than its machine shares with others; duplicate the job and set its memory to {next}',
  'run.overRequestedMemory':
    'it used {used} of memory, more than the {requested} that it requested; duplicate the job and set its memory to {next}',
  'split.installTools': 'To split files, this machine needs FFmpeg for video and audio, and qpdf for PDFs.',
  'doctor.discoveryOff': 'Skein was started with discovery turned off: it does not look for other machines.',
  'join.discoveryOff': 'This machine does not look for others: it was started with discovery turned off.',
  'jobFile.renameOrReplace': 'Give yours another name, or remove that one under Saved jobs.',
  'messaging.cancelPending': 'Take back some of the messages that wait for {machine}.',
  'messaging.checkOutcome': 'The Services page shows which machines offer it. Check the outcome before you try again.',
  'messaging.seeServeOutput': 'The standard error of the command is shown on the machine that offers the service.',
  'network.chooseOtherPort': 'Stop that program, or start Skein on another port.',
  'network.chooseHighPort': 'Start Skein on a port above 1023.',
  'network.chooseOwnAddress': 'Start Skein on one of its addresses.',
  'packages.nameOnlyDirect': 'Name only those that the command uses itself.',
  'recovery.addAbandonFlag': 'Confirm that these are gone for good: {machines}',
  'run.useInputFlag': 'to send your own file, enter {program} under --input',
  'run.sendSetupFiles': 'Enter those files under --input.',
  'schedule.givePlanNumber': 'Choose it on the Tasks page.',
  'submit.planRunMayExist': 'A job of plan {name} may exist and keep running. Check the plan before you try again.',
  'status.onEndFailed': 'The command at the end of job {job} failed: <t>{reason}</t>',
  'stored.listJobs': 'It may have been deleted to free space. The Tasks page shows all jobs.',
  'submit.noHeaderOrNames':
    'If it is data, turn off “The first row names the columns”. If it is the header, refer to a column by its name.',
  'submit.addRowOrNoHeader': 'Give at least one row, or turn off “The first row names the columns”.',
  'submit.useWaitAndLogs': 'The job’s page shows the output of each machine.',
  'submit.listFilesInShell': 'Have a shell list the files, such as: sh -c "cat *.txt"',
  'submit.omitNewOnly': 'To run them anyway, turn off --new-only.',
  'submit.omitBalanced': 'Let the coordinator assign the tasks: choose a strategy other than Balanced.',
  'submit.itemsGoEverywhere':
    'The items are large or many, and every machine gets all of them. If a task needs only its own, it is faster not to send the folder as a project.',
  'submit.gatherInsteadOfAfter':
    'To read the files once its results are there, enter {job} under --gather instead of --after.',
  'submit.stateFolderExample': 'Give a relative path, such as: checkpoints',
  'submit.serviceNameExample': 'Use letters, digits and dashes, such as: wiki',
  'submit.runInWideFolder': 'Choose a folder that holds only the project.',
  'submit.changeToProject': 'Choose the project’s folder.',
  'submit.useNoCopy': 'Free some space, or choose fewer files.',
  'swarm.allowSavedJob': 'Allow it as well.',
  'transfer.waitForRecipient': 'Choose “Send when it is back”.',
  'submit.notSentEarlierResult':
    'Not sent, because an earlier run made it: {names}. If the command reads it, enter it under --input.',
  'submit.notSentOutput':
    'Not sent, because --output names it: {names}. If the command reads it, enter it under --input.',
  'submit.notSentOutside':
    'Not sent, because it is outside this folder: {names}. To send it, enter it under --input and use its bare name in the command.',
  'jobFile.moveSecretToVariable': 'Move it to a variable under env, which stays on this machine.',
  'jobFile.secretsWithheld': 'Other members get this job without what may be secret: {names}.',
  'submit.linkTargetsNotSent': 'These links point to files that are not sent: {names}',
  'submit.sendingIgnoredFolders':
    'Sending folders that are usually ignored: {folders}. To leave them out, enter them under --exclude.',
  'submit.notSentSecret': 'Not sent, because it looks like a secret: {names}. To send it, enter it under --input.',
  'submit.notSentFolder': 'Not sent, because it is a folder: {names}. To send it, enter it under --input.',
  'submit.notSentExcluded': 'Not sent, because it is excluded: {names}. To send it, enter it under --input.',
  'submit.notSentPattern': 'Not sent, because it is a pattern: {names}. To send it, enter it under --input.',
  'submit.notSentLink':
    'Not sent, because a link leads out of this folder: {names}. To send it, enter it under --input.',
  'changes.toEdit': 'Changed by the command, but not here yet: {names}.',
  'changes.toDelete': 'Deleted by the command, but kept here: {names}.',
  'changes.unfinished': 'the command succeeded, but these changes are not made here: {names}. Apply finishes them',
  'changes.becauseExisting':
    'The command was not given the file that has this name here. Run the job again with that file, or replace it with “Apply anyway”.',
  'changes.unfinishedUnseen':
    'the command did not see {unseen}, so yours was kept. Add it to the job’s files and run the job again. If it is meant to be replaced, “Apply anyway” changes {names}, and Undo brings your files back',
  'changes.unfinishedNeedsForce':
    'the command succeeded, but these changes would cost files of yours: {names}. “Apply anyway” makes them, and Undo brings your files back',
  'changes.unmerged':
    'tasks changed the same file without seeing each other’s changes: {names}. Let each write its own file, or add lines to one that has its header already',
  'changes.becauseConflict':
    'Several tasks changed it in different ways, which cannot be merged. Undo takes the job back',
  'changes.becauseForeign':
    'Git ignores them, and they were made on another system or processor, so they may not work here.',
  'changes.toUndo': 'This can be undone.',
  'changes.notWritten': 'Some changes could not be made here: {names}. <t>{why}</t> Apply finishes them.',
  'changes.becauseTwins':
    'Different tasks deleted files with the same content, each without seeing that the others did. Apply deletes them all the same.',
  'changes.becauseTaken':
    'The command ran without a sandbox and returned nothing in their place, so it may have moved them elsewhere on the other machine. Move them within the job’s folder, or run it on this machine. Apply deletes them all the same.',
  'changes.becauseMovedOutside':
    'The command may have moved them to {causes} on the other machine, from where nothing comes back. Move them within the job’s folder, or run it on this machine. Apply deletes them all the same.',
  'changes.findFolder': 'If the folder is on another disk, connect that. If it was renamed or moved, put it back.',
  'changes.unseen': 'Replaced, although the command was not given your version: {names}.',
  'changes.ignored': 'Ignored files changed and stayed on the other machine: {names}.',
  'changes.unnamed': 'Changed by the command, but not returned, because they are not named as results: {names}.',
  'changes.superseded':
    'The lines that these tasks had added in an earlier run were replaced by their new ones: {names}.',
  'changes.undone': 'This job was undone.',
  'changes.becauseNoRoom': 'There is no room for a copy. Free disk space, or raise the limit in Settings.',
  'changes.waitOrCancel': 'Wait for it, or cancel it.',
  'changes.removeFirst': 'Some results cannot be written. Remove the job to give them up.',
  'results.redated':
    'These files had the current time on the other machine, so that builds notice that they have changed: {names}.',
  'question.gitStays': '.git stays here. If the command uses git, enter .git under --input.',
  'question.folderFlags': 'Choose whether to send the project, or only the files that the command names.',
  'question.wideFolderFlags': 'Choose whether to send the project this time, or only the files that the command names.',
  'question.sendWideFolder':
    'Send the project with the job that needs it, or move that job’s files into a folder of their own.',
  'question.homeFlags': 'Add the files that the command needs to --input.',
  'question.patternFlags': 'Choose which of them to send.',
  'question.patternAndGitFlags': 'Choose which of them to send.',
  'question.nobodyToAsk': '<t>{wish}</t>, and nobody could be asked',
  'question.answerWith': 'The question is at the top of the window.',
  'fuse.refusedRememberedNotice': 'Not sent, because you said no: {names}. The command ran without it.',
  'question.allowWhenAsked': 'Run the job again from here, to be asked.',
  'question.allowWith': 'Run the job again from here, to be asked.',
  'question.allowOnceWith': 'Run the job again from here, to be asked.',
  'question.variableFlags': 'Choose which of them to send.',
  'submit.profileVariablesStay':
    'Tasks on other machines run without these variables of your profile, and may give another result: {names}.',
  'submit.secretsInFilesStay':
    'Files of this folder name variables that look like secrets, so other machines do not get them: {names}.',
  'question.profileVariables':
    'Programs may need these settings from your account. Tick those that other machines may get.',
  'question.profileFlags': 'Choose which of them to send.',
  'question.secretFlags': 'Choose which of them to send.',
  'changes.fetchFirst': 'Fetch them first.',
  'status.sendFolderAhead': 'A job that sends its folder as a project has those files.',
  'submit.unseenFiles':
    'Tasks get only the files that are named, and do not see {names}. Add those that they need to the job’s files, or send the folder as a project.',
  'submit.unseenInWideFolder':
    'Tasks get only the files that are named, and do not see {names}. Add those that they need to the job’s files.',
  'submit.leftOutWithoutView':
    'The command may need files that are not sent ahead. These machines cannot fetch files on demand, and are left out: {names}.',
};
