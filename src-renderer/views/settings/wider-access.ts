/** Decides which changes of the sharing rules need the owner's confirmation. */
import type { Policy } from '../../../shared/contract/peers.ts';
import type { SandboxConfig } from '../../../shared/contract/sandbox.ts';
import { t } from '../../../shared/language/i18n.ts';
import { formatNameSummary } from '../../format/names.ts';

/** Who may run what here, and with which rights. Hours and limits only say how much, so they are not part of it. */
export interface Access extends Pick<Policy, 'accepts' | 'fullRights' | 'only' | 'asks' | 'answers' | 'management'> {
  readonly sandbox: SandboxConfig;
}

export interface AccessQuestion {
  readonly title: string;
  readonly warning: string;
  /** The labels of the buttons, if the change removes a protection. The one that acts is then red. */
  readonly danger?: { readonly keep: string; readonly act: string };
}

type Check = (before: Access, after: Access, nameOf: (id: string) => string) => AccessQuestion | null;

const added = (before: readonly string[], after: readonly string[]): string[] =>
  after.filter((entry) => !before.includes(entry));

/** The members that `after` accepts and `before` does not. `everyone` includes future ones. */
export function newlyAccepted(before: Policy['accepts'], after: Policy['accepts']): 'everyone' | string[] {
  if (before.from === 'everyone' || after.from === 'nobody') return [];
  if (after.from === 'everyone') return 'everyone';
  return added(before.from === 'listed' ? before.members : [], after.members);
}

const moreMachines: Check = (before, { accepts, sandbox, fullRights }, nameOf) => {
  const members = newlyAccepted(before.accepts, accepts);
  if (members === 'everyone')
    return {
      title: t('settings.allowEveryoneTitle'),
      warning: sandbox.on ? t('settings.allowEveryoneSandboxed') : t('settings.allowEveryoneWarning'),
    };
  if (members.length === 0) return null;
  const isSandboxed = sandbox.on && !members.some((id) => fullRights.includes(id));
  return {
    title: t('settings.allowMachinesTitle', { names: formatNameSummary(members.map(nameOf)) }),
    warning: isSandboxed ? t('settings.sandboxedHint') : t('settings.ownRightsWarning'),
  };
};

const moreFullRights: Check = (before, after, nameOf) => {
  const members = added(before.fullRights, after.fullRights);
  if (members.length === 0) return null;
  return {
    title: t('settings.allowFullRightsTitle', { names: formatNameSummary(members.map(nameOf)) }),
    warning: t('settings.ownRightsWarning'),
  };
};

const weakerSandbox: Check = ({ sandbox: before }, { sandbox: after }) => {
  if (!before.on) return null;
  if (!after.on)
    return {
      title: t('settings.allowNoSandboxTitle'),
      warning: t('settings.ownRightsWarning'),
      danger: { keep: t('settings.keepSandboxOn'), act: t('settings.turnSandboxOff') },
    };
  if (after.network && after.sharesNetwork === true && before.sharesNetwork !== true)
    return { title: t('settings.allowServersTitle'), warning: t('settings.allowServersWarning') };
  if (after.network && !before.network)
    return { title: t('settings.allowNetworkTitle'), warning: t('settings.allowNetworkWarning') };
  return null;
};

/** An empty list allows every program. */
const morePrograms: Check = (before, after) => {
  if (before.only.length === 0) return null;
  if (after.only.length === 0) return { title: t('settings.allowAnyTitle'), warning: t('settings.allowAnyWarning') };
  const programs = added(before.only, after.only);
  if (programs.length === 0) return null;
  return {
    title: t('settings.allowProgramsTitle', { programs: formatNameSummary(programs) }),
    warning: t('settings.allowProgramsWarning'),
  };
};

const fewerQuestions: Check = (before, after) => {
  if (!before.asks) return null;
  if (!after.asks) return { title: t('settings.allowUnaskedTitle'), warning: t('settings.allowUnaskedWarning') };
  // A no to a program overrides a yes to a machine, and the other way round.
  const withdrawn = before.answers.find(
    ({ about, value, yes }) =>
      !yes &&
      !after.answers.some((other) => other.about === about && other.value === value) &&
      after.answers.some((other) => other.yes && other.about !== about),
  );
  if (withdrawn === undefined) return null;
  return { title: t('settings.withdrawNoTitle', { name: withdrawn.name }), warning: t('settings.withdrawNoWarning') };
};

const newManagement: Check = (before, after) =>
  after.management && !before.management
    ? { title: t('settings.allowManagementTitle'), warning: t('settings.allowManagementWarning') }
    : null;

/** The gravest first. */
const checks = [weakerSandbox, moreFullRights, newManagement, moreMachines, morePrograms, fewerQuestions];

/** The question to ask before a change; null if it allows others nothing new. */
export const questionBefore: Check = (before, after, nameOf) =>
  checks.map((check) => check(before, after, nameOf)).find((question) => question !== null) ?? null;
