/**
 * The variants that are checked for each model in `test/models`: the real protocol, and deliberately broken versions
 * that must fail.
 */

export interface ModelVariant {
  /** File name in `test/models` without its extension. */
  readonly model: string;
  /** Preprocessor definitions, which set the bounds of the search or inject a bug. */
  readonly defines: readonly string[];
  /** If empty, all claims must hold in every state. Otherwise one of these claims must be violated. */
  readonly claims: readonly string[];
  /** Whether `--quick` runs this variant. */
  readonly quick: boolean;
  /** Compile without optimisation, because the variant has few states and a lot of code. */
  readonly builtPlainly: boolean;
  /** Takes more than a minute or two, or more than 2 GB, and so runs only with `--all`. */
  readonly long: boolean;
}

const holds = (model: string, ...defines: string[]): ModelVariant => ({
  model,
  defines,
  claims: [],
  quick: false,
  builtPlainly: false,
  long: false,
});
const fails = (claim: string | readonly string[], model: string, ...defines: string[]): ModelVariant => ({
  model,
  defines,
  claims: typeof claim === 'string' ? [claim] : claim,
  quick: false,
  builtPlainly: false,
  long: false,
});
const plain = (variant: ModelVariant): ModelVariant => ({ ...variant, builtPlainly: true });
const long = (variant: ModelVariant): ModelVariant => ({ ...variant, long: true });
const quick = (variant: ModelVariant): ModelVariant => ({ ...variant, quick: true });

/** The slowest variants of each model come first, so that two parallel runners finish at about the same time. */
export const modelVariants: readonly ModelVariant[] = [
  holds('paxos'),
  holds('paxos', 'CRASHES=0', 'LEARN_ALL'),
  holds('paxos', 'CRASHES=0', 'AGAIN'),
  quick(holds('paxos', 'S=1', 'AGAIN')),
  quick(fails('agreement', 'paxos', 'S=1', 'AMNESIA')),
  fails('one_completion', 'paxos', 'S=1', 'OWN_PROMISE_LATE'),
  quick(fails('agreement', 'paxos', 'S=1', 'CRASHES=0', 'FIRST_VOTE')),
  fails('acked_survives', 'paxos', 'S=1', 'CRASHES=0', 'ACK_EARLY'),
  fails('agreement', 'paxos', 'S=1', 'CRASHES=0', 'NO_CATCH_UP'),
  fails('agreement', 'paxos', 'S=1', 'CRASHES=0', 'FOLLOW_ANY_VOTE'),
  fails('fresh_reads', 'paxos', 'S=1', 'CRASHES=0', 'NO_BARRIER'),

  holds('omega', 'R=2', 'STARTS=2', 'HAND_OVERS=1'),
  holds('omega', 'R=2', 'STARTS=3', 'CRASHES=0', 'HAND_OVERS=1', 'NO_LOG'),
  quick(holds('omega')),
  quick(fails('agreement', 'omega', 'OBEY_WITHOUT_BALLOT')),
  quick(fails('undeposed', 'omega', 'NO_REFUSAL')),
  fails('undeposed', 'omega', 'PREEMPT_BY_RANK'),
  fails('undeposed', 'omega', 'R=2', 'STARTS=2', 'CRASHES=0', 'UNASKED'),
  fails('undeposed', 'omega', 'R=2', 'STARTS=3', 'CRASHES=0', 'HAND_OVERS=1', 'NO_LOG', 'ANY_LEAVE'),
  fails('undeposed', 'omega', 'R=2', 'STARTS=3', 'CRASHES=0', 'HAND_OVERS=1', 'NO_LOG', 'LATE_LEAVE'),
  fails('one_completion', 'omega', 'OWN_PROMISE_LATE'),

  plain(holds('omega-liveness')),
  long(plain(holds('omega-liveness', 'MEETINGS=1'))),
  plain(holds('omega-liveness', 'CHAIN')),
  plain(holds('omega-liveness', 'HIGHEST_GONE')),
  plain(fails('rounds_stay', 'omega-liveness', 'HIGHEST_GONE', 'NO_PRE_VOTE')),
  plain(fails('few_rounds', 'omega-liveness', 'FIRST_REFUSAL')),
  plain(fails('in_time', 'omega-liveness', 'CONSTRAINED', 'NO_NOT_FIT', 'RESTART')),

  holds('stopsign'),
  holds('stopsign', 'TAKE_OVER', 'NARROW'),
  long(holds('stopsign', 'TAKE_OVER')),
  holds('stopsign', 'REPLACE=1', 'S=2'),
  holds('stopsign', 'REPLACE=2', 'S=2'),
  fails('prefix_held', 'stopsign', 'REPLACE=1', 'S=2', 'NO_PREFIX'),
  long(holds('stopsign', 'REPLACE=1')),
  long(holds('stopsign', 'REPLACE=2')),
  quick(fails('agreement', 'stopsign', 'EFFECT_ON_RECEIVE')),
  fails('nothing_behind', 'stopsign', 'OPEN_AFTER_STOP'),
  fails('nothing_behind', 'stopsign', 'TAKE_OVER', 'NARROW', 'CUT_ALWAYS'),
  fails('nothing_behind', 'stopsign', 'TAKE_OVER', 'NARROW', 'CUT_NEVER'),
  fails('prefix_held', 'stopsign', 'NO_PREFIX'),

  holds('session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4'),
  quick(holds('session-lock', 'SESSIONS=2', 'RENEWALS=1', 'NO_WRITES')),
  quick(fails('never_early', 'session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4', 'UNCONDITIONAL')),
  fails('never_early', 'session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4', 'WALL_CLOCK'),
  fails('never_early', 'session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4', 'NO_FULL_LEASE'),
  quick(fails('fenced', 'session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4', 'NO_TOKEN_CHECK')),
  fails('delay_kept', 'session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4', 'NO_DELAY'),
  fails('delay_kept', 'session-lock', 'SESSIONS=2', 'RENEWALS=1', 'NO_WRITES', 'DELAY_UNNAMED'),
  fails('stopped_first', 'session-lock', 'SESSIONS=1', 'RENEWALS=1', 'SLOTS=4', 'DELAY=0', 'TRUST_FROM_ANSWER'),

  holds('lease-extension'),
  quick(holds('lease-extension', 'TERMS=2')),
  fails('never_early', 'lease-extension', 'TERMS=2', 'NO_QUORUM'),
  fails('never_early', 'lease-extension', 'TERMS=2', 'NO_RESTART'),
  fails('never_early', 'lease-extension', 'TERMS=2', 'AFTER_EXPIRY'),
  quick(fails('never_early', 'lease-extension', 'TERMS=2', 'INHERITED')),
  fails('never_early', 'lease-extension', 'TERMS=2', 'DEPOSED_EXPIRES'),

  holds('lock-passing'),
  quick(holds('lock-passing', 'CLAIMS=3')),
  fails('in_line', 'lock-passing', 'CLAIMS=3', 'PASS_ANY'),
  quick(fails('alone', 'lock-passing', 'CLAIMS=3', 'PASS_BEFORE_END')),
  fails('alone', 'lock-passing', 'CLAIMS=3', 'PASS_UNTRUSTED'),
  quick(fails('same_token', 'lock-passing', 'CLAIMS=3', 'TOKEN_AT_GRANT')),
  fails('tokens_grow', 'lock-passing', 'CLAIMS=3', 'TICKET_BEHIND_NONE'),

  holds('task-attempt'),
  quick(fails('one_result', 'task-attempt', 'NO_MATCH')),
  quick(fails('lease_first', 'task-attempt', 'NO_LEASE_END')),
  fails('never_twice', 'task-attempt', 'OVER_FORGOTTEN'),
  fails('not_lost', 'task-attempt', 'END_KEEPS_TASK'),
];
