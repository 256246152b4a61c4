import type { History } from '../../../checkers/history/history.ts';
import type { Finding } from '../../store/run-record.ts';
import type { Affected, Failure } from '../failure.ts';
import { buildFailure, truncateHeadline } from './build-failure.ts';
import { Evidence } from './evidence.ts';
import { fieldsOf } from './fields.ts';
import { limitFailure } from './limits.ts';
import { rankOf } from './rank.ts';

/**
 * Explains the findings of checks that observe the run rather than the history. These parse the messages of those
 * checks (see `harness/run/verdict`), including the wording in runs stored by older versions.
 */
export const runCheckExplainers: Readonly<Record<string, (finding: Finding, history: History) => Failure>> = {
  'nodes stayed up': crashed,
  'replicas agree': ({ why }) => {
    const [, nodes = 'Replicas'] = /^(\S+ and \S+) have/.exec(why) ?? [];
    return runFailure(
      'replicas differ',
      `${nodes} hold different states after the same entries`,
      'replicas that differ',
    );
  },
  'makes progress': stalled,
  'answers are well-formed': malformed,
  'within limits': limitFailure,
};

/** Times and nodes are reported only if the finding cites an operation for every malformed response. */
function malformed(finding: Finding, history: History): Failure {
  const [, count = 'Some'] = /^(\d+) (?:answer|response)/.exec(finding.why) ?? [];
  const { cited } = new Evidence(finding, history);
  const affected = cited.length === Number(count) ? cited : [];
  // The mistakes of Maelstrom nodes come with the offending line.
  const [, mistake] =
    /; the first: (?:\w+: )?(\S+ (?:printed a line|sent a message|replied with) .*)$/s.exec(finding.why) ?? [];
  const failure = buildFailure(history, {
    kind: 'malformed answer',
    headline: `${count} response${count === '1' ? '' : 's'} violated the protocol`,
    what: 'malformed responses',
    moment: 'returned',
    affected,
    culprit: affected[0],
  });
  return mistake === undefined ? failure : { ...failure, sentence: mistake };
}

function crashed({ why, details }: Finding): Failure {
  const [, first = 'A node', seconds = '', message = ''] =
    /^(\S+) (?:crashed|ended by itself) at (\S+) s with .*?: (.*)$/s.exec(why) ?? [];
  const { crashes } = fieldsOf(details);
  const known = (Array.isArray(crashes) ? crashes : []).flatMap((crash): Affected[] => {
    const { node, atNs } = fieldsOf(crash);
    return typeof node === 'string' && typeof atNs === 'number' ? [{ node, atNs }] : [];
  });
  const parsed = seconds === '' ? [] : [{ node: first, atNs: Number(seconds) * 1e9 }];
  const detail = message.replace(/ \(and \d+ more\)$/, '').trim();
  const headline = `${first} crashed${detail === '' ? '' : `: ${detail}`}`;
  return runFailure('node crashed', truncateHeadline(headline), 'crashes', known.length > 0 ? known : parsed);
}

function stalled({ why }: Finding): Failure {
  const [, missing] = /^no progress: with (.*?), (?:not every|\d+ of)/.exec(why) ?? [];
  if (missing !== undefined)
    return runFailure('no progress', truncateHeadline(`No progress with ${missing}`), 'stalls');
  if (why.startsWith('a needless election')) {
    return runFailure('needless election', 'A rejoining node deposed a healthy leader', 'unnecessary elections');
  }
  return runFailure('no recovery', 'The cluster did not recover after all faults were healed', 'stalls');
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
