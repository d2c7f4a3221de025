export const results = {
  'results.goToSubmitter': 'The results of job {id} go to {name}.',
  'results.downloadCopy': 'Download a copy instead.',
  'results.jobForgotten': 'There is no job {selector} any more.',
  'results.locationForgotten': 'The location of the results of job {id} is no longer recorded.',
  'results.lookInJobFolder': 'Look in the folder that it was submitted from.',
  'results.holderUnreachable': 'Results are on {name}, which is offline.',
  'results.turnOnAndRetry': 'Turn on {name} and try again.',
  'results.expired': '{name} no longer has the results; they are kept for {days} days.',
  'results.runJobAgain': 'Run the job again: skein again {job}',
  'results.notInFolder': '{path} of task {id}.{task} is not in {folder}.',
  'results.maybeMoved': 'It may have been moved or removed.',
  'results.behindLink': '{path} is behind a link that leads out of the folder of the job.',
  'results.noLongerAFile': '{path} is no longer a file.',
  'results.notServed': 'These results are on {name}, which is not serving them right now.',
  'results.retryOrOpenThere': 'Try again once it is online and up to date, or open Skein on {name}.',
  'results.lostWithMachine': 'Some results were lost with the machine that made them.',
  'results.differentOutputs': 'the task returned different outputs',
  'results.manifestMissing': 'its task list is missing there',
  'results.notSubmittedHere': 'the job was not submitted by this machine',
  'results.foreignAttempt': 'the attempt belongs to another machine',
  'results.attemptEnded': 'the attempt has ended',
  'results.outsideUnchecked':
    'The command wrote {path}, which is outside the job’s folder. Unless that is on a shared drive, the file is only on the machine that ran the task.',
  'results.unrequestedFiles':
    'Task {job}.{index} returned files that the job did not ask for, which were left out: {names}{more}.',
  'results.needSpace': 'Task {job}.{index} has {size} of results: free some space on this disk for them.',
  'results.moreRemarks':
    'Only the first {max} notices are listed. Those about a converted file are also at the end of its task’s output.',
  'results.linkSkipped': '{path} is a link that points outside its folder and was skipped.',
  'results.wouldChangeSettings': '{path} would change your settings; the result is {other}.',
  'results.renamed': '{path} of {owner} was renamed to {other}.',
  'results.existingFileKept': '{path} already exists and was kept; the result is {other}.',
  'results.localName': '{path} is called {name} here.',
  'results.pathBlocked': '{path} is in the way; the results are in {other}.',
  'results.folderReadOnly': '{path} is not writable; the results are in {other}.',
  'results.renamedButGone':
    '{path} was deleted or moved while the job ran, and is back under the name that the command gave it.',
  'results.partialOutput': 'The output of {task} from before it failed is in {folder}.',
  'results.cancelledOutput': 'The output of {task} from before it was cancelled is in {folder}.',
  'results.manifestGone': 'The list of tasks has gone from the content store; the results stay there.',
  'results.submitterUnreachable': 'The submitter could not be reached to take the outputs.',
  'results.submitterRefused': 'The submitter refused the outputs: {reason}',
  'results.movedSinceArrival': 'moved or removed since it arrived',
  'results.changedSinceArrival': 'changed since it arrived',
  'results.chooseOtherFolder': 'Name another folder for the results.',
  'results.notAFolder': 'Results cannot be saved to {path}: {name} is not a folder.',
  'results.writeDenied': 'Results cannot be saved to {name}: you do not have write permission.',
  'results.folder': 'The folder for results',
  'results.notWritable': '{what} is not writable.',
  'results.blockedByFile': '{what} cannot be created: a file with that name is in the way.',
  'results.fileChanged': '{name} has changed since it arrived.',
  'results.noFileManager': 'No file manager can show these results on this machine.',
  'results.deletedOnWorker': 'Deleted by the command, but kept here: {names}',
  'results.outputNotMade': 'The command made nothing that matches {pattern}.',
  'results.folderAway': 'results cannot be written, because the folder {path} is missing',
  'results.folderReplaced': 'results cannot be written, because the folder {path} has been renamed to {renamed}',
  'results.renameFolderBack':
    'Remove the new, empty folder and rename the old one back, and Skein continues by itself.',
  'results.putFolderBack': 'Put the folder back, and Skein continues by itself.',
  'results.restoreFolder': 'Put the folder back or create it again, and Skein continues by itself.',
  'results.diskFull': 'results cannot be written to {path}, because the disk is full',
  'results.backlog': 'earlier results have yet to be written to {path}',
  'results.dropped': 'Job {job} has left the list of jobs. Tasks whose results were never delivered: {count}',
  'results.diskAway': 'results cannot be written, because the disk at {path} is missing',
  'results.diskUnplugged': 'The disk at {path} is not connected.',
  'results.connectAndRepeat': 'Connect the disk and try again.',
  'results.connectOrCreate':
    'Connect it and try again. If you no longer use that disk, create {path} and put any file in it.',
  'results.heldForDisk': 'a disk or folder on {name} is missing, full or slow',
  'results.seeSubmitter': 'Job {id} continues by itself once that is usable. {name} shows the cause.',
  'results.staysHeld': 'Job {id} cannot continue yet: {reason}.',
  'results.awaitedByFollower': 'the results of job {id} are not in their folder yet',
  'results.submissionForgotten':
    'This machine has lost its record of the job, and these results have not arrived since. If they are not in their folder, run: skein retry {job}',
  'results.recoveredInto': 'This machine has lost its record of where the results should go, so they are in {folder}.',
  'results.largerThanInput': '{path} ({size}) is larger than its original ({original}).',
  'results.cannotChange': 'The task changed {path}, which cannot be changed on this machine.',
  'results.keyChangeRefused':
    'The task changed or moved {path}, which is a private key. Run that step on your own machine.',
  'results.changeRefused': 'The task changed {path}, which this job may not change.',
  'results.changesStayed': 'Changes to dependencies and settings do not come back, so these are as they were: {names}',
  'results.stepChangesOutside': 'This step only hands its results on to later steps, but it has changed {names}.',
  'results.giveStepFolder': 'Give the step an “into” folder of its own. Its changes are then made here too.',
  'results.stepLacksContent':
    'The step has renamed, linked or appended to {names} without having the content, and so cannot hand it on.',
  'results.addStepInput': 'Add that to the step’s “input”.',
  'results.changesNotRecorded': 'The task’s changes could not be recorded on the submitting machine.',
  'results.moveStays': 'The task moved a file to or from {path}, and changes there do not come back.',
  'results.nothingChanged': 'nothing was changed here. {reason}',
  'results.gitChangesStay':
    'The command changed the git repository, and changes in .git do not come back. Run that step on your own machine.',
  'results.newRepositoryStays':
    'The command created the git repository {path}, which does not come back. Run that step on your own machine.',
  'results.rescued': 'Files that an interrupted run had written are in the folder “{folder}”.',
  'results.unfinishedFolder': 'job {job} (unfinished)',
  'results.sameNotice': '{count} files ({names}): {notice}',
  'results.similarNotices': '{count} files ({names}) have a notice like this: {notice}',
  'results.appendInterrupted':
    'Skein was interrupted while it added lines to {path}, and something else has changed the file since. Some of those lines may be there twice, or incomplete.',
  'results.appendedBeside': '{path} was not sent, so it was kept; the new lines are in {other}.',
  'results.appendedToNew':
    '{path} did not exist yet, so each task began its own; this one is {other}. For one file with all lines: undo the job, create {path} with its header or empty, and run the job again.',
  'changes.toEdit': 'Changed by the command, but not here: {names}. To change them: skein apply {job}',
  'changes.toDelete': 'Deleted by the command, but kept here: {names}. To delete them: skein apply {job}',
  'changes.deleted': 'Deleted here too: {names}.',
  'changes.renamed': 'Renamed here too ({count}): {names}.',
  'changes.replaced': 'Replaced here ({count}): {names}.',
  'changes.waiting': 'These results keep an interim name until what they replace is gone: {names}',
  'changes.toUndo': 'To take the job back: skein undo {job}',
  'changes.notWritten': 'Some changes could not be made here: {names}. {why} To finish: skein apply {job}',
  'changes.becauseTwins':
    'Different tasks deleted files with the same content, each without seeing that the others did. To delete them all the same: skein apply {job}',
  'changes.becauseTaken':
    'The command ran without a sandbox and returned nothing in their place, so it may have moved them elsewhere on the other machine. Move them within the job’s folder, or run it on this machine. To delete them all the same: skein apply {job}',
  'changes.becauseMovedOutside':
    'The command may have moved them to {causes} on the other machine, from where nothing comes back. Move them within the job’s folder, or run it on this machine. To delete them all the same: skein apply {job}',
  'changes.becauseRenamed': 'It was renamed to {causes}, which has changed since or is gone.',
  'changes.folderNotFound': 'The files of job {job} are not in {folder}, so nothing was changed.',
  'changes.findFolder':
    'If the folder is on another disk, connect that. If it was renamed or moved, run this inside it.',
  'changes.nothingToUndo': 'No job has made a change in {folder} that is left to undo.',
  'changes.needsJobOrFolder': 'Undo needs a job or a folder.',
  'results.keepsChanging': '{path} keeps changing while its result is written.',
  'changes.notDeleted': 'Deleted by the command, but kept here: {names}. {why}',
  'changes.notEdited': 'Changed by the command, but not here: {names}. {why}',
  'changes.unseen':
    'Replaced, although the command was not given your version: {names}. To get it back: skein undo {job}',
  'changes.conflict':
    'Several tasks changed the same file, and did not see each other’s changes: {names}. Each different version was kept.',
  'changes.same': 'Several tasks created the same file with the same content, which is here once: {names}.',
  'changes.ignored':
    'Ignored files changed and stayed on the other machine: {names}. To get them next time, add {flags}',
  'changes.unnamed':
    'Changed by the command, but not returned, because --output does not name them: {names}. To get such edits, add --apply.',
  'changes.superseded':
    'The lines that these tasks had added in an earlier run were replaced by their new ones: {names}. To take the job back: skein undo {job}',
  'changes.undone': 'This job was undone. To have its changes again: skein apply {job}',
  'changes.unfinished':
    'the command succeeded, but these changes are not made here: {names}. To finish: skein apply {job}',
  'changes.unfinishedNeedsForce':
    'the command succeeded, but these changes would cost files of yours: {names}. To make them all the same, with copies for undo: skein apply {job} --force',
  'changes.unfinishedUnseen':
    'the command did not see {unseen}, so yours was kept. Run it again with {flags}, or with --overwrite if it is meant to be replaced. To change {names} all the same, with copies for undo: skein apply {job} --force',
  'changes.unmerged':
    'tasks changed the same file without seeing each other’s changes: {names}. Let each write its own file, or add lines to one that has its header already. To take the job back: skein undo {job}',
  'changes.becauseExisting':
    'The command was not given the file that has this name here. Run it again with --input for that file, or replace it: skein apply {job} --force',
  'changes.becauseOldLines': 'The command was not given the lines that are here, so its own are not added yet.',
  'changes.becauseSetting': 'It is among the settings in your home folder.',
  'changes.becauseForeign':
    'Git ignores them, and they were made on another system or processor, so they may not work here. With --gitignore, such files stay on their machine.',
  'changes.becauseLarge': 'Git ignores them and they are large. Once they are here, they travel with each job.',
  'changes.becauseBlocked': 'A link, a file or a protected folder is in its way.',
  'changes.becauseLinkOutside': 'It is a link that leads out of the folder.',
  'changes.becauseChanged': 'The file here has changed since.',
  'changes.becauseConflict':
    'Several tasks changed it in different ways, which cannot be merged. To take the job back: skein undo {job}',
  'changes.becauseTaskFailed': 'The task failed.',
  'changes.becauseNotFromHere':
    'Skein deletes only whole files that it sent from the results folder, and none behind a link.',
  'changes.becauseResultsMissing':
    'It may be the only copy, because files that the task wrote, or kept as its duplicate, are not here under their own name: {causes}.',
  'changes.becauseStillNeeded':
    'Other tasks were given it too, and not all of them have succeeded. Retry those, or run the job again without their files.',
  'changes.becauseNotEmpty': 'The folder has other files here.',
  'changes.becauseSourceGone': 'It may have been made from a file that is gone, or could not be restored: {causes}.',
  'changes.becauseNoRoom':
    'There is no room for a copy. Free disk space or raise the limit of skein keep, and try again.',
  'changes.becauseNotKept': 'No copy was kept: it was an earlier result of the same command, or there was no room.',
  'changes.becauseExpired':
    'Skein has no copy of it. Copies expire after {days} days or for lack of room, and a file that was only renamed has none.',
  'changes.becauseDiskWasFull': 'Its copy was deleted early, because the disk was full.',
  'changes.becauseOverLimit': 'Its copy was deleted early, because of the disk limit that is set for Skein.',
  'changes.becauseUnwritable':
    'It could not be read or written: the disk may be full, or may not allow the name or the change.',
  'changes.runThere': 'Run this there.',
  'changes.notFinished': 'Job {job} is still running, or its results are still arriving.',
  'changes.waitOrCancel': 'Wait for it with skein wait {job}, or stop it with skein cancel {job}.',
  'changes.notFetched': 'Some results of job {job} are still on other machines.',
  'changes.fetchFirst': 'Get them first: skein fetch {job}',
  'changes.noneOnRecord': 'This machine has no record of changes by any job.',
  'changes.notOnRecord': 'This machine has no record of what job {job} changed, or it has expired.',
  'changes.keptFor': 'Skein keeps changes for {days} days, on the machine that submitted the job.',
  'changes.wholeJobsOnly': '{selector} is one task, but changes are applied and undone for a whole job.',
  'changes.nameTheJob': 'Name the job: {job}',
  'changes.copiesStay': '{size} are copies of files that jobs replaced or removed; they stay for {days} days.',
  'changes.copiesLostToFullDisk':
    'The disk was full, so copies for undo were deleted early. What these jobs replaced or removed cannot be restored: {jobs}',
  'changes.copiesLostToLimit':
    'Copies for undo exceeded the disk limit, and were deleted early. What these jobs replaced or removed cannot be restored: {jobs}',
  'results.noRoomToLog': 'Skein cannot record the job’s changes: the disk with its own files may be full.',
  'results.ownerChanged': '{path} belonged to another user, and is yours now that it has been replaced.',
  'results.redated':
    'These files had the current time on the other machine, so that builds notice that they have changed: {names}. For their own dates, add --fresh.',
  'results.ignoredUnchecked':
    'Ignored folders that are too large to check for changes stayed on the other machine: {names}.',
  'results.noRoomToReplace': '{path} was kept, because there is no room for a copy of it; the result is {other}.',
  'results.editedElsewhere': '{path} stays as it was; the command’s version of it is in {folder}.',
  'changes.becauseInUse': 'It belongs to a database that is open here.',
  'results.databaseOpen': '{path} was kept, because its database is open here; the result is {other}.',
  'results.fromEarlierRun': '{path} was not written by this run: an earlier one left it on the worker.',
  'changes.twins':
    'Different tasks deleted files with the same content, each without seeing that the others did: {names}.',
  'changes.header':
    'Each task found this file empty and began with the same line, which it now has several times: {names}.',
  'changes.removeFirst':
    'Some results cannot be written. To give them up, and then undo the others: skein remove --force {job}; skein undo {job}',
  'results.writtenAbove': 'Written outside the folder, so it did not come back: {names}',
} as const;
