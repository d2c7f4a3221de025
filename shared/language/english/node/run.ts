export const run = {
  'run.systemSilent': 'The system did not answer.',
  'run.tryServiceOn': 'Try: skein service on',
  'run.nodeStopping': 'this node is stopping and starts no programs',
  'run.tooManyProcesses': '{max} programs are already running',
  'run.helperExited': 'the helper process that starts programs exited: {reason}',
  'run.helperSignalled': 'it ended with {signal}.',
  'run.helperSilent': 'it did not answer.',
  'run.leaseNotRenewed': 'this machine was out of contact with the others for too long',
  'run.workingFolderMissing': 'the working folder {cwd} does not exist',
  'run.windowsLineEndings': '{program} has Windows line endings; save it with LF',
  'run.programMissing': 'there is no program {program} on this machine',
  'run.programNotExecutable': '{program} may not be executed here ({reason})',
  'run.mayBeBlocked': 'cannot start {program} ({reason}). On Windows, Smart App Control may have blocked it',
  'run.cannotStart': 'cannot start {program}: {reason}',
  'run.attachedCommandUnreachable': 'the command that waits for it was unreachable',
  'run.disconnectedTooLong': 'this machine was disconnected from the swarm for too long',
  'run.jobNumberReused': 'another job has the same number',
  'run.attemptReplaced': 'another run has replaced it',
  'run.useShell': 'to run a shell command, use: sh -c {program}',
  'run.useInputFlag': 'to send your own file, add --input {program}',
  'run.overSharedMemory':
    'it used {used} of memory, more than its machine shares with others; submit it again with --memory {next}',
  'run.changesNotReturned': 'not all changes could be returned. {reason}',
  'run.leftInHome':
    'the command wrote {path}, but on another machine ~ is not your home folder, so that file was discarded. Write it into the job’s folder instead, or run the command on your own machine',
  'run.scriptNamesRoot':
    'line {line} of {script} names the job’s folder by its absolute path, which a task does not have on this machine. Use a relative path',
  'run.leftInTemporary':
    'the command wrote {path}, but in the sandbox that folder is deleted when the task ends, so the file was discarded. Write it into the job’s folder instead, or let the command delete it if it is not needed',
  'run.leftOnWorker':
    'the command wrote {path}, which is outside the job’s folder and stays on the machine that ran the task. Write it into the job’s folder instead, or let the command delete it if it is not needed. For a job about that machine, add --real-home',
  'run.noRealHome': 'it runs your tasks in a sandbox, which hides the home folder that --real-home asks for',
  'run.listedFolder':
    'the command listed its folder, but only the files that it names were sent, so nothing was changed here. Send the whole folder with --project, or add --only-named if these files are enough',
  'run.listedSubfolder':
    'the command listed the folder {path}, but only the files that it names were sent, so nothing was changed here. Send that folder with --input or everything with --project, or add --only-named if these files are enough',
  'run.cannotWatchListings':
    'the command did not start, because only the files that it names were sent, and this machine cannot notice whether it looks for others. Send the whole folder with --project, or add --only-named if these files are enough',
  'run.missedUnsentFile':
    'the command missed a file that is in your folder, but only the files that it names were sent, so nothing was changed here. Send the whole folder with --project or all that it needs with --input, or add --only-named if these files are enough',
  'run.usedUnsentFolder':
    'the command used the folder {path}, but none of its files were sent, so nothing was changed here. Send it with --input {path} or everything with --project, or add --only-named if it is not needed',
  'run.askedForGit':
    'the command asked git for the repository, which was not sent, so nothing was changed here. Send it with --input .git, or answer once for this folder: skein answers --send .git, or --keep .git',
  'run.askedForGitWithoutFolder':
    'the command asked git for the repository, which was not sent, so nothing was changed here. Send it with --project --input .git, or add --only-named to run without it',
  'run.writerKilled':
    'a process that the command left running was still writing and had to be stopped, so its files may be incomplete. Let the command wait for it, or end it',
  'run.rootPathNotAllowed':
    'it runs only certain commands, and those must name the files of your folder by relative paths',
  'run.diskFilledUp': 'the disk filled up while the task ran, so its files may be incomplete',
  'run.keepsFillingDisk': 'the disk filled up in {count} runs; the task seems to need more space than there is',
  'run.workerDiskFull': 'the disk of its machine is full',
  'run.outOfMemory':
    'The task ran out of memory at {used}. The machine has {total}, and other programs were using {others}.',
  'run.requeuedForMemory': 'requeued at {used} because memory ran short',
  'run.noMemoryYet': 'not started: waits for memory',
  'run.overRequestedMemory':
    'it used {used} of memory, more than the {requested} that it requested; submit it again with --memory {next}',
  'run.overOwnerMemoryLimit':
    'it used {used} of memory, which together with other tasks exceeds the limit set by the owner of that machine',
  'run.wrongVersion': '{program} {version} is installed, but the job needs {sign}{needed}',
  'run.unknownVersion': 'of an unknown version',
  'run.cancelledBeforeStart': 'The task was cancelled before it started.',
  'run.noSuchElement': 'The list of tasks has no element {index}.',
  'run.cannotCreateFiles': 'Its files cannot be created here: {reason}.',
  'run.attemptStopped': 'The task was stopped: {reason}',
  'run.lockRevoked': 'The lock {lock} was revoked.',
  'run.sandboxBroken': 'the sandbox that its owner requires does not work: {problem}',
  'run.stdinOffsetMismatch': 'The input continues at byte {bytes}, not at {offset}.',
  'run.soonerElsewhere': 'another machine can finish it sooner',
  'run.missedLockTurn': 'it missed its turn at the lock {lock}',
  'run.stoppedByOwner': 'it was stopped by hand',
  'run.lostTurn': 'it is no longer next on this machine',
  'run.filesUnreachable': 'its files were unreachable',
  'run.unexpectedError': 'An unexpected error occurred on the machine; its log has the details.',
  'run.ownerRunsNothing': 'its owner has set it to run nothing',
  'run.submitterNoMember': 'the submitter is no longer a member',
  'run.submitterIsObserver': 'the submitter is only an observer',
  'run.submitterNotAccepted': 'its owner does not accept work from this submitter',
  'run.utf16Script': '{path} is saved as UTF-16; save it as UTF-8 with LF line endings',
  'run.scriptWithBom': '{path} starts with a byte order mark (BOM); save it as UTF-8 without one, with LF line endings',
  'run.cmdLineBreak': 'cmd.exe and batch files cannot take an argument that contains a line break',
  'run.cmdRunsOneLine': 'cmd /c would run only the first line; join the lines with &&, or put them in a batch file',
  'run.variablesUnavailable': 'the job’s environment variables could not be fetched',
  'run.cmdExpandsVariables': 'cmd.exe would expand variables in “{text}”; pass the value with --env instead',
  'run.notExecutableOnWindows':
    'Windows runs only .exe, .cmd, .bat and .ps1 files, and scripts that name their interpreter',
  'run.interpreterMissing': 'it is a script for {name}, which is not in the PATH of this machine',
  'run.noSpaceForState': 'There is not enough disk space for the saved state of the task.',
  'run.portInUse': 'port {port} is already in use on that machine',
  'run.portNotAllowed': 'its owner restricts the work of others, so it opens no ports for them',
  'run.drained': 'its machine is being drained',
  'run.shuttingDown': 'its machine is shutting down',
  'run.toolFailed': '{program} has failed: {reason}',
  'run.setupFailed': 'the set-up failed with exit code {exitCode}, in task {task}',
  'run.cannotAttach': 'Task {task} accepts no such connection now.',
  'run.noRoom': 'the task needs {size} of disk space, more than its machine can spare',
  'run.inputUnreadable': '{reason} To use the files as they are now, run “skein again {job}”.',
  'run.outputLost': '{size} of the command’s output were lost, because the worker’s disk is full or failing.',
  'run.rulesTightened': 'the machine’s owner has tightened its rules',
  'run.tryingPreviousCheckpoint': 'the program failed on its last checkpoint, so it gets the one before',
} as const;
