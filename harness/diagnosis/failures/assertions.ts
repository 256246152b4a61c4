import type { Finding } from '../../store/run-record.ts';
import type { Failure } from '../failure.ts';
import { proofAtNode } from './build-failure.ts';
import { fieldsOf, recordsIn } from './fields.ts';
import { rankOf } from './rank.ts';

const kind = 'assertion failed';
const maxStoryLines = 3;

/** Explains a failed assertion inside the nodes. The headline is not truncated, because it ends with the location. */
export function assertionFailure({ why, details }: Finding): Failure {
  const { summary, message, failures } = fieldsOf(details);
  const seen = recordsIn(failures).flatMap(({ node, atNs, details: values }) =>
    typeof node === 'string' && typeof atNs === 'number' ? [{ node, atNs, values }] : [],
  );
  return {
    kind,
    rank: rankOf(kind),
    headline: typeof summary === 'string' ? `Assertion ${summary}` : why,
    what: 'failed assertions',
    affected: seen.map(({ node, atNs }) => ({ node, atNs })),
    operations: [],
    messages: typeof message === 'string' ? [message] : [],
    proof: proofAtNode(seen),
    events: seen.slice(0, maxStoryLines).map(({ node, atNs, values }) => ({
      atNs,
      text: `the assertion fails on ${node}${values ? `: ${values}` : ''}`,
    })),
  };
}
