/** Compares the system file with what its followers do, and writes the lines that it lacks. */
import { describeResponse, excerpt } from '../../../system-under-test/define/excerpt.ts';
import { errorCondition, leadsCondition } from './distinguishing-condition.ts';
import { placeIn, SystemFileError, type Trial } from './experiment.ts';
import { type Attempt, conditionsFor, type FollowerEvidence, responsesOf, servedResponses } from './followers.ts';
import { readsOf } from './sample-operations.ts';

/** Resolves to a note if the file works as it is, but wastes requests. @throws SystemFileError */
export async function checkFollowers(trial: Trial, evidence: FollowerEvidence): Promise<string | undefined> {
  const { system } = trial;
  const rejected = evidence.rejections.flatMap((one) => one.rejected);
  const effective = rejected.find(({ tookEffect }) => tookEffect === true);
  if (effective !== undefined)
    throw new SystemFileError(
      effective.origin.rule,
      `a ${effective.sample.name} on ${effective.node} counts as failed, but took effect: ${replyOf(effective, trial)}`,
    );
  const unrecognized = rejected.filter(({ outcome }) => outcome.kind !== 'fail');
  const seeksLeader = system.health.servedBy !== undefined;
  const rules = unrecognized.length === 0 ? [] : ruleAdvice(trial, evidence);
  if (unrecognized.length === 0 && seeksLeader) return undefined;
  const example = unrecognized[0] ?? rejected[0]!;
  const message = [
    describeEvidence(example, evidence, trial),
    ...rules,
    ...(seeksLeader ? [] : await statusAdvice(trial, evidence.leader)),
  ].join('\n');
  // A run can pass if the followers serve reads, and the file takes their rejections for errors on purpose.
  const servesReads = readsOf(system).some(({ name }) => servedEverywhere(evidence).includes(name));
  if (servesReads && !seeksLeader && !unrecognized.some((one) => one.outcome.kind === 'ok' || matchesNoRule(one)))
    return message;
  if (unrecognized.length === 0) throw new SystemFileError(placeIn(system, 'status'), message);
  throw new SystemFileError(isHttp(example) ? example.origin.rule : trial.placeOf(example.sample.name), message);
}

/** The names of the operations that the followers do not reject. */
export const servedEverywhere = ({ attempts, rejections }: FollowerEvidence): string[] =>
  [...new Set(attempts.map(({ sample }) => sample))]
    .filter((sample) => !rejections.some(({ served }) => served.sample === sample))
    .map(({ name }) => name);

const isHttp = ({ origin }: Attempt): boolean => origin.status > 0;

const matchesNoRule = (attempt: Attempt): boolean => isHttp(attempt) && attempt.origin.rule === attempt.origin.path;

function replyOf({ response, outcome }: Attempt, { system }: Trial): string {
  // The error explains why a redirect was not followed.
  if (outcome.kind !== 'ok' && response?.headers?.location !== undefined) return outcome.error;
  if (response !== undefined) return describeResponse(response, system.redact);
  return outcome.kind === 'ok' ? 'no error' : excerpt(outcome.error);
}

function describeEvidence(example: Attempt, { leader }: FollowerEvidence, trial: Trial): string {
  const { sample, node, outcome } = example;
  const server = trial.system.health.hasLeader ? `the leader, ${leader},` : leader;
  const reading =
    matchesNoRule(example) && example.response?.headers?.location === undefined
      ? ', which matches no rule'
      : { ok: ', which counts as ok', info: ', which counts as unknown', fail: '' }[outcome.kind];
  return `only ${server} serves ${sample.name}; ${node} replies with ${replyOf(example, trial)}${reading}.`;
}

function ruleAdvice({ system }: Trial, { rejections, attempts, leader }: FollowerEvidence): string[] {
  const proviso = 'If a request with this reply never takes effect';
  const served = servedResponses(attempts, leader);
  const open = rejections.filter(({ rejected }) => rejected.some(({ outcome }) => outcome.kind !== 'fail'));
  if (!open.every(({ rejected }) => rejected.every(isHttp)))
    return [`${proviso}, report it as a definite failure: in TypeScript, throw didNotHappen(error).`];
  const conditions = conditionsFor(open, served);
  if (conditions.length === 0) return [`${proviso}, add a 'failed' rule for it to 'answers'.`];
  // The rules of a request precede the shared ones, and may already misread this reply.
  const isShadowed = open.some(({ rejected }) => !rejected.every(matchesNoRule));
  // A rule that takes this error for a success would do the same with others, such as those during an election.
  const accepted = responsesOf(open.flatMap(({ rejected }) => rejected).filter(({ outcome }) => outcome.kind === 'ok'));
  const otherErrors = accepted.length === 0 ? undefined : errorCondition(accepted, served);
  const rules = [
    ...new Set(conditions.map(({ expression }) => `  - { when: '${expression}', failed: '"not the leader"' }`)),
    ...(otherErrors === undefined ? [] : [`  - { when: '${otherErrors.expression}', unknown: body }`]),
  ].map((rule) => system.redact?.(rule) ?? rule);
  return isShadowed
    ? [`${proviso}, put this first in the 'answers' of every request:`, ...rules]
    : [`${proviso}, add this to the top-level 'answers':`, ...rules];
}

async function statusAdvice(trial: Trial, leader: string): Promise<string[]> {
  const { connections, health } = trial.system;
  const purpose = 'To make clients search for the leader';
  if (connections !== undefined)
    return [`${purpose}, set 'onlyLeaderServes: true' in the definition, and return 'leads' from 'status'.`];
  const lines = ['  onlyLeaderServes: true'];
  if (health.hasLeader) return [`${purpose}, add this to 'status':`, ...lines];
  const followers = trial.nodes.filter((node) => node !== leader);
  const [own, ...others] = await Promise.all([leader, ...followers].map((node) => trial.statusResponse(node)));
  const leads =
    own &&
    leadsCondition(
      own,
      others.flatMap((one) => one ?? []),
    );
  if (leads !== undefined) return [`${purpose}, add this to 'status':`, `  leads: ${leads.expression}`, ...lines];
  return [`${purpose}, add this to 'status', with a 'leads' expression that is true only on the leader:`, ...lines];
}
