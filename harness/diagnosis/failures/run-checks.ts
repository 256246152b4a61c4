import type { History } from '../../../checkers/history/history.ts';
import type { Finding } from '../../store/run-record.ts';
import type { Affected, Failure } from '../failure.ts';
import { formatList } from '../grammar.ts';
import { assertionFailure } from './assertions.ts';
import { buildFailure, counted, truncateHeadline } from './build-failure.ts';
import { Evidence } from './evidence.ts';
import { fieldsOf, recordsIn } from './fields.ts';
import { limitFailure } from './limits.ts';
import { rankOf } from './rank.ts';

/**
 * Explains the findings of checks that observe the run rather than the history, from the details that
 * `harness/run/verdict` records. A finding of an older version may lack them; its message is then the headline.
 */
export const runCheckExplainers: Readonly<Record<string, (finding: Finding, history: History) => Failure>> = {
  'nodes stayed up': crashed,
  'assertions hold': assertionFailure,
  'replicas agree': diverged,
  'makes progress': stalled,
  'answers are well-formed': malformed,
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
    moment: 'returned',
    affected,
    culprit: affected[0],
  });
  return typeof mistake === 'string' ? { ...failure, sentence: mistake } : failure;
}

function crashed({ why, details }: Finding): Failure {
  const crashes = recordsIn(fieldsOf(details).crashes);
  const affected = crashes.flatMap(({ node, atNs }): Affected[] =>
    typeof node === 'string' && typeof atNs === 'number' ? [{ node, atNs }] : [],
  );
  const { node, lastWords } = crashes[0] ?? {};
  const detail = typeof lastWords === 'string' && lastWords.trim() !== '' ? `: ${lastWords}` : '';
  const headline = typeof node === 'string' ? truncateHeadline(`${node} crashed${detail}`) : why;
  return runFailure('node crashed', headline, 'crashes', affected);
}

function diverged({ why, details }: Finding): Failure {
  const { nodes } = fieldsOf(details);
  const subject = Array.isArray(nodes) && (nodes.length === 0 ? 'Replicas' : formatList(nodes.map(String)));
  const headline = subject ? `${subject} hold different states after the same entries` : why;
  return runFailure('replicas differ', headline, 'replicas that differ');
}

function stalled({ why, details }: Finding): Failure {
  const { problem, outage } = fieldsOf(details);
  switch (problem) {
    case 'no progress':
      return runFailure(problem, truncateHeadline(`No progress with ${outage}`), 'stalls');
    case 'needless election':
      return runFailure(problem, 'A rejoining node deposed a healthy leader', 'unnecessary elections');
    case 'no recovery':
      return runFailure(problem, 'The cluster did not recover after all faults were healed', 'stalls');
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
  moment: 'seen',
  affected: affected.toSorted((a, b) => a.atNs - b.atNs),
  operations: [],
});
