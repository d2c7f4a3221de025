/** The node names the options of a job by their flags. The window names them by the labels of their fields. */
import type { MessageId, Messages } from './english/messages.ts';
import type { NodeMessageId } from './english/node/messages.ts';

const labels: Readonly<Record<string, MessageId>> = {
  '--after': 'newJob.beginAfterJob',
  '--allow-damaged': 'newJob.allowDamaged',
  '--array': 'newJob.numbers',
  '--as-written': 'newJob.asWritten',
  '--at-once': 'newJob.tasksAtOnce',
  '--batch': 'newJob.batch',
  '--each': 'newJob.matrix',
  '--each-file': 'newJob.eachFile',
  '--each-line': 'newJob.eachLine',
  '--each-machine': 'newJob.eachMachine',
  '--each-message': 'newJob.eachMessage',
  '--each-row': 'newJob.eachRow',
  '--each-…': 'newJob.howOften',
  '--env': 'common.environment',
  '--exclude': 'newJob.doNotSend',
  '--gather': 'newJob.resultsOfJob',
  '--gpus': 'newJob.gpus',
  '--input': 'newJob.sharedInputs',
  '--into': 'newJob.putResultsIn',
  '--keep-running': 'newJob.keepRunning',
  '--lock': 'common.lock',
  '--needs': 'newJob.itNeeds',
  '--new-only': 'newJob.onlyNew',
  '--no-output': 'newJob.noOutputs',
  '--once': 'newJob.atMostOnce',
  '--repeatable': 'newJob.repeatable',
  '--output': 'newJob.bringBack',
  '--port': 'newJob.port',
  '--private': 'newJob.private',
  '--public': 'newJob.public',
  '--race': 'newJob.race',
  '--real-home': 'newJob.realHome',
  '--replicas': 'newJob.replicas',
  '--setup': 'newJob.setup',
  '--split': 'newJob.splitBy',
  '--state': 'newJob.stateFolder',
  '--stdout': 'newJob.stdoutTo',
  '--watch': 'newJob.forNewFiles',
  '--webhook': 'newJob.webhook',
  '--with': 'newJob.packages',
};

/** The placeholders whose values are flags. Other values may be users' text, which stays as it is. */
const flagPlaceholders: Partial<Record<NodeMessageId, string>> = {
  'feature.needsUpdate': 'what',
  'input.emptyTable': 'flag',
  'input.mutuallyExclusive': 'names',
  'input.noLines': 'flag',
  'input.tooManyLines': 'flag',
  'input.tooManyNumbers': 'flag',
  'jobFile.invalidValue': 'key',
  'placement.limitedByOption': 'option',
  'placement.raceOff': 'option',
  'submit.useOptionOrEscape': 'option',
};

/** Returns a message's template and values with each flag replaced by its label. */
export function withFieldLabels(
  { messages, quotationMarks }: { readonly messages: Messages; readonly quotationMarks: readonly [string, string] },
  id: NodeMessageId,
  template: string,
  values: Readonly<Record<string, string>>,
): [template: string, values: Readonly<Record<string, string>>] {
  const replace = (text: string): string =>
    text.replaceAll(/--[a-z…-]+/g, (flag) => {
      const label = labels[flag];
      // A long label explains itself after a comma or colon.
      return label === undefined ? flag : quotationMarks.join(messages[label].replace(/[,:].*/, ''));
    });
  const name = flagPlaceholders[id];
  return [replace(template), name === undefined ? values : { ...values, [name]: replace(values[name] ?? '') }];
}
