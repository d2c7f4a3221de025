import type { Messages } from '../english/messages.ts';
import { app } from './app.ts';
import { common } from './common.ts';
import { consensus } from './consensus.ts';
import { desktop } from './desktop.ts';
import { dht } from './dht.ts';
import { firstRun } from './first-run.ts';
import { jobs } from './jobs.ts';
import { locks } from './locks.ts';
import { machines } from './machines.ts';
import { mail } from './mail.ts';
import { newJob } from './new-job.ts';
import { overview } from './overview.ts';
import { pairing } from './pairing.ts';
import { queues } from './queues.ts';
import { recipes } from './recipes.ts';
import { send } from './send.ts';
import { services } from './services.ts';
import { settings } from './settings.ts';
import { topics } from './topics.ts';
import { values } from './values.ts';

export const messages: Messages = {
  ...app,
  ...common,
  ...consensus,
  ...desktop,
  ...dht,
  ...firstRun,
  ...jobs,
  ...locks,
  ...machines,
  ...mail,
  ...newJob,
  ...overview,
  ...pairing,
  ...queues,
  ...recipes,
  ...send,
  ...services,
  ...settings,
  ...topics,
  ...values,
};
