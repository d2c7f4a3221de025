import type { Page } from 'playwright-core';
import type { BaselineName } from './baselines.ts';
import type { FeatureName } from './options.ts';
import { echoOnNewConnections } from './socket-requests.ts';
import { verifyItems } from './steps.ts';
import { forwardedService, inTurn, type Trial } from './trial.ts';
import { librarySteps, type Clients } from './typescript.ts';
import { writeForBoth } from './workloads/folders.ts';
import { keyOf, keyPrefix } from './workloads/keys.ts';
import { resultFiles } from './workloads/large-text.ts';
import { verifyFetchedBuild } from './workloads/on-demand.ts';
import { builtFile } from './workloads/project.ts';
import { dropFiles } from './workloads/watched-folder.ts';
import { stepName } from './workloads/workflow.ts';

export interface View {
  readonly step: string;
  readonly machine: 'writer' | 'reader';
  /** Where the text must be, if the rest of the page may show it earlier, as part of a command or a name. */
  readonly within?: string;
  /** Puts the items where the page finds them. Returns the page's route, and a text that it must then show. */
  fill(clients: Clients, trial: Trial): Promise<readonly [route: string, text: string | undefined]>;
  /** What is timed on the open page, instead of its opening. It throws if its result is wrong. */
  readonly action?: {
    readonly baseline: BaselineName;
    perform(page: Page, clients: Clients, trial: Trial): Promise<void>;
  };
}

const resultList = '[aria-label="Results"]';

export const views: Readonly<Record<FeatureName, readonly View[]>> = {
  values: [
    {
      step: 'Values page',
      machine: 'reader',
      async fill(clients, trial) {
        await librarySteps['kv put'](clients, trial);
        return [`values?prefix=${trial.name}/`, trial.items[0]];
      },
    },
  ],
  keys: [
    {
      step: 'Values page with many keys',
      machine: 'reader',
      fill: async (_, trial) => [`values?prefix=${keyPrefix(trial)}`, trial.items[0]],
    },
  ],
  changes: [
    {
      step: 'live changes',
      machine: 'reader',
      async fill({ here }, trial) {
        // The page shows this key once it follows the prefix.
        await here.put(keyOf(trial, 'first'), 'followed');
        return [`values?prefix=${keyPrefix(trial)}`, 'followed'];
      },
      action: {
        baseline: 'synced writes and round trips',
        async perform(page, { here }, trial) {
          await inTurn(trial.items, (item) => here.put(keyOf(trial, item), item));
          await awaitText(page, 'ol.changes', trial.items.at(-1) ?? '');
        },
      },
    },
  ],
  locks: [
    {
      step: 'Locks page',
      machine: 'reader',
      async fill({ here }, { items }) {
        await inTurn(items, (name) => here.api.locks.acquire({ name }));
        return ['locks', items[0]];
      },
    },
  ],
  queues: [
    {
      step: 'Queues page',
      machine: 'reader',
      async fill(clients, trial) {
        await librarySteps['queue put'](clients, trial);
        return [`queues/${trial.name}`, trial.items[0]];
      },
    },
  ],
  topics: [
    {
      step: 'Topics page',
      machine: 'reader',
      async fill(clients, trial) {
        await librarySteps['topic pub'](clients, trial);
        return [`topics/${trial.name}`, trial.items.at(-1)];
      },
    },
  ],
  mail: [
    {
      step: 'Mailboxes page',
      machine: 'reader',
      async fill(clients, trial) {
        await librarySteps['mail send'](clients, trial);
        return [`mail/${trial.name}`, trial.items.at(-1)];
      },
    },
  ],
  table: [
    {
      step: 'Hash table page',
      machine: 'writer',
      async fill(clients, trial) {
        await librarySteps['dht put'](clients, trial);
        return ['table', trial.items[0]];
      },
    },
  ],
  services: [
    {
      step: 'Services page',
      machine: 'writer',
      async fill({ there }, { items }) {
        await inTurn(items, (name) => there.offer(name, () => new Response()));
        return ['services', items[0]];
      },
    },
  ],
  forwarding: [
    {
      step: 'a service’s local address',
      machine: 'writer',
      fill: async () => [`services/${forwardedService}`, 'Where it runs'],
      action: {
        baseline: 'a TCP relay',
        async perform(page, _, trial) {
          await pressButton(page, 'Get a local address');
          const shown = await awaitText(page, 'body', '127.0.0.1:');
          const port = Number(/127\.0\.0\.1:(\d+)/.exec(shown)?.[1]);
          verifyItems(trial, await echoOnNewConnections(port, trial.items));
          await pressButton(page, 'Close the address');
        },
      },
    },
  ],
  jobs: [
    {
      step: 'a job’s tasks',
      machine: 'writer',
      async fill(clients, trial) {
        await librarySteps.submit(clients, trial);
        const { view } = await clients.here.api.tasks.show({ selector: 'last', limit: 1 });
        return [`tasks/${view.job.id}`, trial.items[0]];
      },
    },
    {
      step: 'a task’s output',
      machine: 'writer',
      async fill({ here }, { name, items, folder, reader }) {
        // The page also shows the command, so the text to look for must not be in it.
        const argv = ['sh', '-c', 'printf "line %s\\n" "$@"', 'sh', ...items];
        const job = await here.submit(argv, { name, cwd: folder, on: reader.name });
        await job.done();
        return [`tasks/${job.id}`, `line ${items.at(-1)}`];
      },
    },
  ],
  projects: [
    {
      step: 'a project’s changes',
      machine: 'writer',
      within: '[aria-label="Changes to your files"]',
      async fill(clients, trial) {
        // The page unfolds the list of changes only if they affect an existing file.
        await writeForBoth(trial, builtFile, 'an earlier build');
        await librarySteps.here(clients, trial);
        return [await latestJobRoute(clients), builtFile];
      },
    },
  ],
  'on-demand': [
    {
      step: 'a job’s fetched files',
      machine: 'writer',
      async fill(clients, trial) {
        await librarySteps['run with files on demand'](clients, trial);
        await verifyFetchedBuild(trial);
        return [`${await latestJobRoute(clients)}?tab=details`, trial.items[0]];
      },
    },
  ],
  splitting: [
    {
      step: 'a split file’s result',
      machine: 'writer',
      within: resultList,
      async fill(clients, trial) {
        await librarySteps.split(clients, trial);
        return [await latestJobRoute(clients), resultFiles.split];
      },
    },
  ],
  pipes: [],
  workflows: [
    {
      step: 'a workflow’s steps',
      machine: 'writer',
      within: '[aria-labelledby="chain-title"]',
      async fill(clients, trial) {
        await librarySteps.workflow(clients, trial);
        return [`${await latestJobRoute(clients)}?tab=details`, stepName(1)];
      },
    },
  ],
  schedules: [
    {
      step: 'the list of schedules',
      machine: 'writer',
      async fill(clients, trial) {
        await librarySteps['submit --every'](clients, trial);
        return ['tasks', trial.items.at(-1)];
      },
    },
  ],
  watching: [
    {
      step: 'a watched folder’s results',
      machine: 'writer',
      within: resultList,
      async fill(clients, trial) {
        await librarySteps['submit --watch'](clients, trial);
        await dropFiles(trial);
        return [await latestJobRoute(clients), `${trial.items[0]}.out`];
      },
    },
  ],
  sending: [
    {
      step: 'Send page',
      machine: 'writer',
      async fill(clients, trial) {
        await librarySteps.send(clients, trial);
        return ['send', trial.name];
      },
    },
  ],
};

async function latestJobRoute({ here }: Clients): Promise<string> {
  const { view } = await here.api.tasks.list();
  return `tasks/${Math.max(...view.jobs.map(({ id }) => id))}`;
}

/** Playwright's own click first waits for the button to stand still, which would count as the page's time. */
const pressButton = (page: Page, label: string): Promise<void> =>
  page.locator('button', { hasText: label }).dispatchEvent('click');

/** Returns the text of an element once it contains `text`. It looks at every frame, unlike a locator. */
async function awaitText(page: Page, selector: string, text: string): Promise<string> {
  const found = await page.waitForFunction(
    ({ selector, text }) => {
      const shown = document.querySelector(selector)?.textContent ?? '';
      return shown.includes(text) ? shown : '';
    },
    { selector, text },
  );
  return found.jsonValue();
}
