import type { Translation } from '../words.ts';
import { consensus } from './consensus.ts';
import { desktop } from './desktop.ts';
import { frame } from './frame.ts';
import { jobs } from './jobs.ts';
import { machines } from './machines.ts';
import { newJob } from './new-job.ts';
import { programs } from './programs.ts';
import { saidOfFiles } from './said-of-files.ts';
import { saidOfJobs } from './said-of-jobs.ts';
import { saidOfMachines } from './said-of-machines.ts';
import { saidOfTasks } from './said-of-tasks.ts';
import { saidOfTheSwarm } from './said-of-the-swarm.ts';
import { settings } from './settings.ts';
import { singleWords } from './single-words.ts';
import { typedWords } from './typed-words.ts';
import { unreachable } from './unreachable.ts';

/**
 * German, as short and plain as the English. Whoever reads is „du“, where they must be addressed at all. Buttons have a verb in its
 * basic form („Einladen“), hints ask („Wähle einen anderen Ordner.“). Commands, flags and what is typed stay as they are.
 *
 * | machine      | Rechner            | lock        | Sperre         |
 * | swarm        | Schwarm            | holder      | Inhaber        |
 * | job          | Auftrag            | lease       | Frist          |
 * | task         | Aufgabe            | lock delay  | Schonzeit      |
 * | attempt, try | Versuch            | permit      | Zugang         |
 * | slot         | Platz              | queue       | Warteschlange  |
 * | submitter    | Auftraggeber       | message     | Nachricht      |
 * | result       | Ergebnis           | topic       | Thema          |
 * | output       | Ausgabe            | service     | Dienst         |
 * | owner        | Besitzer           | mailbox     | Postfach       |
 * | tag          | Schlagwort         | value, key  | Wert, Schlüssel |
 * | coordinator  | Koordinator        | log         | Protokoll      |
 * | voter        | Wähler             | log slot    | Eintrag        |
 * | learner      | Mitleser           | snapshot    | Zwischenstand  |
 * | majority     | Mehrheit           | ballot      | Wahlgang       |
 * | home base    | Stammrechner       | session     | Sitzung        |
 */
export const german: Translation = {
  window: {
    ...singleWords,
    ...frame,
    ...machines,
    ...jobs,
    ...newJob,
    ...programs,
    ...consensus,
    ...settings,
    ...desktop,
  },
  typed: typedWords,
  sentences: {
    ...singleWords,
    ...saidOfFiles,
    ...saidOfTasks,
    ...saidOfJobs,
    ...unreachable,
    ...saidOfTheSwarm,
    ...saidOfMachines,
  },
};
