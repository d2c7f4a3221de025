/**
 * Feature levels. A swarm runs several versions of Skein while its machines are updated one by one, so whatever changes
 * the meaning of the log waits until every member understands it: as etcd's cluster version, CockroachDB's cluster
 * version gates and Kafka's feature levels do.
 *
 * | level | brought                                                                                |
 * | ----- | -------------------------------------------------------------------------------------- |
 * | 1     | everything up to Skein 0.1, and the levels themselves                                  |
 * | 2     | the priority of a job (`JobSpec.priority`)                                             |
 * | 3     | locks whose token is known before their grant (`ticketed`)                             |
 * | 4     | lists of files with links and folders, contents in pieces or shared, standard input,   |
 * |       | placeholders with names of their own (`TaskItem.named`),                               |
 * |       | jobs for one of several machines (`JobSpec.among`)                                     |
 * | 5     | a machine ends the delay of a lock that it lost itself; nothing in the log changes     |
 * | 6     | machines without a vote hear of the coordinator every few seconds; nothing in the log  |
 * |       | changes                                                                                |
 * | 7     | brief tasks may wait for a slot at the machine that will run them                      |
 * | 8     | entries say the role of whoever asked (`LoggedRequest.role`)                           |
 * | 9     | jobs are signed by their submitters                                                    |
 * | 10    | queues of messages                                                                     |
 * | 11    | private jobs (`JobSpec.private`), and jobs whose tasks machines take (`tasks-taken`)   |
 * | 12    | a job goes past machines that lack its program (`Job.lacking`)                         |
 * | 13    | queue messages whose bytes lie in the stores of machines (`QueueMessage.large`),       |
 * |       | more than 10,000 results of one task                                                   |
 * | 14    | what each machine can do (`machine-described`)                                         |
 * | 15    | jobs whose tasks are messages of a queue (`JobSpec.messages`, `messages-claimed`)      |
 * | 16    | what a job needs of its machine, where it must not run, and where it had better        |
 * | 17    | jobs that stop after some failures, or a success (`JobSpec.stopAfter`)                 |
 * | 18    | jobs that begin after others have ended (`JobSpec.after`)                              |
 * | 19    | long lists of shared files apart from the rest of a job (`JobManifest.sharedIn`);      |
 * |       | more quick tasks may wait for a slot at the machine that will run them;                |
 * |       | jobs with a task for each of some machines (`JobSpec.eachMachine`)                     |
 * | 20    | the policy `fastest`; jobs that are held or moved in the line (`job-arranged`), or     |
 * |       | have only so many tasks at once (`JobSpec.atOnce`); a machine that fails what others   |
 * |       | can do is left out of a job (`core/tasks/unfit.ts`)                                    |
 * | 21    | what of the work that it accepts a machine runs (`Capacity.limits`), and how it may be |
 * |       | woken (`MachineFacts.wake`)                                                            |
 * | 22    | cores and memory that a task takes (`JobSpec.cores`, `JobSpec.memoryBytes`), and how   |
 * |       | large its files are (`JobSpec.files`)                                                  |
 * | 23    | jobs of up to a million lines or numbers (`core/tasks/long-jobs.ts`); what waits anew  |
 * |       | because a machine is left out does so by index                                         |
 * | 24    | owners lend others a part of their cores and memory (`shared/domain/accept-limits.ts`) |
 * | 25    | queue messages that lie in one content (`LargeBody.from`)                              |
 * | 26    | owners allow commands of saved jobs (`shared/domain/allowed-commands.ts`);             |
 * |       | the policies `pack` and `spread`                                                       |
 * | 27    | jobs of more than 100,000 tasks bring files back; owners allow commands that work on   |
 * |       | results                                                                                |
 * | 28    | one entry renews the sessions of many machines (`sessions-renewed`); the voters of a   |
 * |       | large calm swarm hear every fourth heartbeat                                           |
 * | 29    | still more tasks ahead, of those that take milliseconds                                |
 * | 30    | a machine has as many of those ahead as it has lately ended                            |
 * | 31    | voters relay heartbeats to idle non-voters; no longer sent, and ignored when received  |
 * | 32    | voters aggregate the answers to relayed heartbeats; likewise                           |
 * | 33    | attempts outlive sessions and may overlap; ordinary jobs are stored in job logs, with  |
 * |       | numbers from the consensus log (`job-numbered`, `job-unblocked`, `inputs-copied`)      |
 * | 34    | created files come back by default; placeholders are quoted for shells, `{{x}}` is     |
 * |       | literal, `-name` gets `./`, long ranges keep zeros; lost queue messages back off       |
 *
 * A new row comes with whatever an older program could not read or would apply otherwise: a command, a field of an
 * entry, another effect of an old command, another layout of the snapshot. `novelty` in the table of commands names what it gates.
 */
export const supportedLevel = 34;

/** From here on a job may have a priority. */
export const priorityLevel = 2;

/** From here on the token of a claim on a lock may be known before its grant. */
export const ticketLevel = 3;

/** From here on a job may ask for one of several machines. */
export const amongLevel = 4;

/** From here on every coordinator lets a machine end the delays of its own locks. */
export const ownDelaysLevel = 5;

/** From here on tasks have a standard input. */
export const inputLevel = 4;

/** From here on tasks may give words in braces a meaning of their own (`TaskItem.named`). Nothing in the log changes. */
export const namesLevel = 4;

/** From here on every machine reads links, folders, and contents that are pieced or shared. Nothing in the log changes. */
export const treesLevel = 4;

/** From here on whoever is told so bears pauses between the signs of life of the coordinator. Nothing in the log changes. */
export const crowdLevel = 6;

/** From here on a machine may have more tasks than slots. */
export const queueLevel = 7;

/** From here on the log asks for the role of whoever wants something of it. */
export const rolesLevel = 8;

/** From here on the log takes no job that its submitter has not signed. */
export const signedJobsLevel = 9;

/** From here on the log has queues. */
export const queuesLevel = 10;

/** From here on a task whose program a machine lacks goes to the others, and fails when it is nowhere. */
export const lackingLevel = 12;

/** From here on a message may be larger than the log can hold. */
export const largeMessagesLevel = 13;

/** From here on several messages may lie in one content. */
export const sharedMessagesLevel = 25;

/** From here on every submitter takes as many results of one task as it may have inputs. Nothing in the log changes. */
export const manyResultsLevel = 13;

/** From here on the log has what each machine can do. */
export const inventoryLevel = 14;

/** From here on a job may have messages of a queue. */
export const jobMessagesLevel = 15;

/** From here on the files that all tasks of a job get may be listed in a content of their own. Nothing in the log changes. */
export const sharedListsLevel = 19;

/** From here on a machine may have many quick tasks ahead. */
export const quickTasksLevel = 19;

/** The level of a new job log, which every version with job logs supports. It is raised with that of the swarm. */
export const firstJobLogLevel = 19;

/** From here on a machine that fails what others can do is left out of a job. */
export const unfitLevel = 20;

/** From here on tasks that a left-out machine failed wait by index: in the order in which they began, a snapshot changed it. */
export const byIndexLevel = 23;

/** From here on a job may have more than 100,000 tasks. */
export const longJobsLevel = 23;

/** From here on it may bring files back. */
export const longResultsLevel = 27;

/** From here on one entry may renew many sessions. */
export const jointRenewalsLevel = 28;

/** From here on a machine may have still more tasks ahead, of those that take milliseconds. */
export const fleetingTasksLevel = 29;

/** From here on it may have as many of them as it has lately ended. */
export const swiftTasksLevel = 30;

/** From here on ordinary tasks survive lost contact and need no majority. */
export const resilientJobsLevel = 33;

/** From here on workers return the files that a task created, and quote placeholders for shells. */
export const safeDefaultsLevel = 34;

/** What a program of before the levels is taken for, and where a swarm of such programs begins. */
export const lowestLevel = 1;

/** Sanity of what others say of themselves. */
export const levelMax = 10_000;

/** For what the log must never hold. */
export const noLevel = levelMax + 1;
