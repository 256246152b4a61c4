/** The measurements that Maelstrom reports, and the check of the user's limits on them. */
import type { Checker, Finding } from '../../../checkers/checker.ts';
import { type History, OK } from '../../../checkers/history/history.ts';
import type { Stability } from '../../../checkers/properties/sets/stability.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import type { Guarantees } from '../../store/observations.ts';
import type { Figures, MessageCounts } from '../../store/run-record.ts';

export const limitsChecker = 'within limits';

/** All operations count, including the final ones. The stable latencies come from the findings of the set checker. */
export function figuresOf(
  { length, outcome }: History,
  messages: MessageCounts | undefined,
  findings: readonly { readonly details?: unknown }[],
): Figures {
  if (length === 0) return { availability: 1 };
  const [stableLatenciesMs] = findings.flatMap(
    ({ details }) => (details as Partial<Stability> | undefined)?.stableLatenciesMs ?? [],
  );
  const messagesPerOp = messages && {
    all: (messages.clients.sent + messages.servers.sent) / length,
    servers: messages.servers.sent / length,
  };
  return {
    availability: outcome.reduce((count, code) => count + Number(code === OK), 0) / length,
    ...(messagesPerOp && { messagesPerOp }),
    ...(stableLatenciesMs && { stableLatenciesMs }),
  };
}

type Limits = NonNullable<Guarantees['limits']>;

/** No checker if no limit is set. The figures of a run that ended early prove nothing. */
export function withinLimits(limits: Limits, figures: Figures, isComplete: boolean): Checker[] {
  if (Object.values(limits).every((limit) => limit === undefined)) return [];
  const unchecked = `the limits were not checked: ${isComplete ? 'the run has no operations' : 'the run ended early'}`;
  const check = (history: History): Finding => ({
    checker: limitsChecker,
    ...(isComplete && history.length > 0 ? compare(limits, figures, history) : { verdict: undecided(unchecked) }),
  });
  return [{ name: limitsChecker, check }];
}

const noLatencies = 'only broadcast and g-set measure it, for elements that were read';

function compare(limits: Limits, figures: Figures, history: History): Omit<Finding, 'checker'> {
  const { availability, messagesPerOp, stableLatenciesMs } = figures;
  const maxima = [
    ['server messages per operation', messagesPerOp?.servers, limits.messagesPerOp, '', 'no messages were counted'],
    ['median stable latency', stableLatenciesMs?.['0.5'], limits.medianStableLatencyMs, ' ms', noLatencies],
    ['maximum stable latency', stableLatenciesMs?.['1'], limits.maxStableLatencyMs, ' ms', noLatencies],
  ] as const;
  const missed: string[] = [];
  const exceeded: { figure: string; value: number; limit: number }[] = [];
  const unmeasured: string[] = [];
  const unsuccessful: number[] = [];
  if (limits.availability !== undefined && availability < limits.availability) {
    // Rounded away from the limit, so that the two never look equal.
    missed.push(
      `availability of ${Math.floor(availability * 1e4 + 1e-9) / 1e4} is below the limit of ${limits.availability}`,
    );
    exceeded.push({ figure: 'availability', value: availability, limit: limits.availability });
    unsuccessful.push(history.index(history.outcome.findIndex((code) => code !== OK)));
  }
  for (const [name, value, limit, unit, reason] of maxima) {
    if (limit === undefined) continue;
    if (value === undefined) unmeasured.push(`cannot check the limit on ${name}: ${reason}`);
    else if (value > limit) {
      exceeded.push({ figure: name, value, limit });
      const rounded = Number(value.toFixed(2));
      missed.push(`${name} of ${rounded > limit ? rounded : value}${unit} is above the limit of ${limit}${unit}`);
    }
  }
  if (missed.length > 0)
    return { verdict: violation([...missed, ...unmeasured].join('; '), unsuccessful), details: { missed: exceeded } };
  return { verdict: unmeasured.length === 0 ? pass : undecided(unmeasured.join('; ')) };
}
