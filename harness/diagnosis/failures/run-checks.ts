import type { History } from '../../../checkers/history/history.ts';
import type { Finding } from '../../store/run-record.ts';
import { withoutDirectories, withoutTimestamp } from '../../support/log-text.ts';
import type { Affected, Failure } from '../failure.ts';
import { formatList, formatTime } from '../grammar.ts';
import { assertionFailure } from './assertions.ts';
import { buildFailure, counted, proofAtNode, truncateHeadline, withCount } from './build-failure.ts';
import { Evidence } from './evidence.ts';
import { fieldsOf, recordsIn } from './fields.ts';
import { limitFailure } from './limits.ts';
import { rankOf } from './rank.ts';

/**
 * Explains the findings of checks that observe the run rather than the history, from the details that
 * `harness/run/verdict` records. If a finding lacks them, its message is the headline.
 */
export const runCheckExplainers: Readonly<Record<string, (finding: Finding, history: History) => Failure>> = {
  'nodes stayed up': crashed,
  'assertions hold': assertionFailure,
  'replicas agree': diverged,
  'one leader per term': twoLeaders,
  'no errors in logs': logged,
  'makes progress': stalled,
  'answers are well-formed': malformed,
  'repeated requests': repeatedDifferently,
  'within limits': limitFailure,
};

/** Times and nodes are reported only if the finding cites an operation for every malformed response. */
function malformed(finding: Finding, history: History): Failure {
  const { count, mistake } = fieldsOf(finding.details);
  const { cited } = new Evidence(finding, history);
  const affected = cited.length === count ? cited : [];
  const failure = buildFailure(history, {
    kind: 'malformed answer',
    headline: typeof count === 'number' ? `${counted(count, 'response')} violated the protocol` : finding.why,
    what: 'malformed responses',
    affected,
    culprit: affected[0],
  });
  return typeof mistake === 'string' ? { ...failure, sentence: mistake } : failure;
}

function repeatedDifferently(finding: Finding, history: History): Failure {
  const { count, atNs, node, first, again } = fieldsOf(finding.details);
  if (typeof count !== 'number') return runFailure('request executed twice', finding.why, 'repeated requests');
  const { cited } = new Evidence(finding, history);
  const failure = buildFailure(history, {
    kind: 'request executed twice',
    headline: withCount('A request that was sent again got a different response', count),
    what: 'requests that were executed again',
    affected: cited,
    culprit: cited[0],
  });
  const text = `the request is sent again with its id, to ${node}: ${again}, instead of ${first}`;
  return {
    ...failure,
    proof: failure.proof && { ...failure.proof, toNs: Number(atNs), node: String(node) },
    events: [{ atNs: Number(atNs), text }],
  };
}

function crashed({ why, details }: Finding): Failure {
  const crashes = recordsIn(fieldsOf(details).crashes);
  const affected = crashes.flatMap(({ node, atNs }): Affected[] =>
    typeof node === 'string' && typeof atNs === 'number' ? [{ node, atNs }] : [],
  );
  const { node, lastWords, child, how } = crashes[0] ?? {};
  const message = typeof lastWords === 'string' ? withoutDirectories(withoutTimestamp(lastWords)).trim() : '';
  const detail = message === '' ? '' : `: ${message}`;
  const subject = child === undefined ? `${node} crashed` : `A child process of ${node} (${child}) crashed with ${how}`;
  const headline = typeof node === 'string' ? truncateHeadline(subject + detail) : why;
  // The cause is often at the end of a long message.
  const omitted = headline.endsWith('…') ? detail : '';
  const prefix = child === undefined ? '' : 'a child process of ';
  const events = affected.slice(0, 1).map(({ node, atNs }) => ({ atNs, text: `${prefix}${node} crashes${omitted}` }));
  const isExplained = crashes.every((crash) => String(crash.lastWords ?? '').trim() !== '');
  const messages = isExplained ? crashes.map((crash) => `${crash.how}: ${crash.lastWords}`) : [];
  return { ...runFailure('node crashed', headline, 'crashes', affected), events, messages };
}

function logged({ why, details }: Finding): Failure {
  const { lines } = fieldsOf(details);
  const matches = recordsIn(fieldsOf(details).matches);
  const affected = matches.map(({ node, atNs }): Affected => ({ node: String(node), atNs: Number(atNs) }));
  const [first] = affected;
  if (first === undefined) return runFailure('error in log', why, 'errors in logs');
  return {
    ...runFailure('error in log', `${first.node} logged an error`, 'errors in logs', affected),
    sentence: why,
    messages: Array.isArray(lines) ? lines.map(String) : [],
    events: [{ atNs: first.atNs, text: `${first.node} logs: ${matches[0]?.line}` }],
  };
}

function diverged({ why, details }: Finding): Failure {
  const { nodes, samples } = fieldsOf(details);
  const subject = Array.isArray(nodes) && (nodes.length === 0 ? 'Replicas' : formatList(nodes.map(String)));
  const headline = subject ? `${subject} hold different states after the same entries` : why;
  const events = recordsIn(samples).map(({ node, fromNs, applied, digest }) => ({
    atNs: Number(fromNs),
    text: `${node} reports the digest ${digest} at index ${applied}`,
  }));
  return { ...runFailure('replicas differ', headline, 'replicas that differ'), ...inStatuses(nodes, events) };
}

function twoLeaders({ why, details }: Finding): Failure {
  const { nodes, samples } = fieldsOf(details);
  const claims = recordsIn(samples);
  const subject = formatList(claims.map(({ node }) => String(node)));
  const headline = claims[0] === undefined ? why : `${subject} both led term ${claims[0].term}`;
  const events = claims.map(({ node, fromNs, toNs, term }) => ({
    atNs: Number(fromNs),
    text: `${node} claims to lead term ${term}, until ${formatTime(Number(toNs))}`,
  }));
  return { ...runFailure('two leaders', headline, 'leaders of one term'), ...inStatuses(nodes, events) };
}

function inStatuses(nodes: unknown, events: NonNullable<Failure['events']>): Pick<Failure, 'events' | 'proof'> {
  if (!Array.isArray(nodes) || events.length === 0) return {};
  const times = events.map(({ atNs }) => atNs);
  return { events, proof: { nodes: nodes.map(String), fromNs: Math.min(...times), toNs: Math.max(...times) } };
}

/** An outage that exceeded a declared bound. */
function missedBound(finding: Finding, history: History): Failure {
  const { kind, fault, fromNs, toNs, healthy, nodes, unsuccessful, withinMs } = fieldsOf(
    fieldsOf(finding.details).missed,
  );
  const names = Array.isArray(healthy) ? healthy.map(String) : [];
  const { cited } = new Evidence(finding, history);
  const seconds = ((Number(toNs) - Number(fromNs)) / 1e9).toFixed(1);
  const failure = buildFailure(history, {
    kind: 'no progress',
    headline: `No ${kind} succeeded for ${seconds} s with ${names.length} of ${nodes} nodes healthy`,
    what: 'attempts after the bound',
    affected: cited,
    culprit: cited.at(-1),
    witnesses: cited,
  });
  const when = `From ${formatTime(Number(fromNs))} to ${formatTime(Number(toNs))}, ${fault === 'none' ? 'without a fault' : `during ${fault}`}`;
  const attempts = `${counted(Number(unsuccessful), 'attempt')} failed or got no timely response`;
  return {
    ...failure,
    sentence: `${when}, ${attempts}. Healthy: ${formatList(names)}. The bound is ${Number(withinMs) / 1000} s.`,
  };
}

function stuckLock(lock: string, finding: Finding, history: History): Failure {
  const { cited } = new Evidence(finding, history);
  const failure = buildFailure(history, {
    kind: 'no progress',
    headline: `Lock ${lock} did not become free after its lease`,
    what: 'refusals after the bound',
    affected: cited.slice(-1),
    culprit: cited.at(-1),
    witnesses: cited,
  });
  return { ...failure, sentence: `The ${finding.why}.` };
}

function stalled(finding: Finding, history: History): Failure {
  const { why, details } = finding;
  const { problem, outage, missed, stopped, lock } = fieldsOf(details);
  if (lock !== undefined) return stuckLock(String(lock), finding, history);
  if (missed !== undefined) return missedBound(finding, history);
  const [behind] = recordsIn(stopped);
  if (behind !== undefined) {
    const atNs = Number(behind.atNs);
    const headline = `${behind.node} never caught up: its index is the same as at ${formatTime(atNs)}`;
    return {
      ...runFailure('no recovery', headline, 'stalls'),
      events: [{ atNs, text: `${behind.node} reports the index that it still has at the end` }],
    };
  }
  switch (problem) {
    case 'no progress':
      return runFailure(problem, truncateHeadline(`No progress with ${outage}`), 'stalls');
    case 'needless election':
      return runFailure(problem, 'A rejoining node deposed a healthy leader', 'unnecessary elections');
    case 'no recovery':
      return {
        ...runFailure(problem, 'The cluster did not recover after all faults were healed', 'stalls'),
        remarks: [`${why.charAt(0).toUpperCase()}${why.slice(1)}.`],
      };
    default:
      return {
        ...runFailure('no progress', why, 'stalls'),
        sentence: 'The failure was detected at the end of the run.',
      };
  }
}

const runFailure = (kind: string, headline: string, what: string, affected: readonly Affected[] = []): Failure => ({
  kind,
  rank: rankOf(kind),
  headline,
  what,
  affected: affected.toSorted((a, b) => a.atNs - b.atNs),
  operations: [],
  proof: proofAtNode(affected),
});
