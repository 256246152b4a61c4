import type { Failure } from '../failure.ts';
import { withCount } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { type FailureKind, firstFailureOf } from './properties.ts';

const altered: FailureKind = {
  kind: 'wrong echo',
  headline: (count, _, node) => withCount(`An echo differed from its request${node}`, count),
  what: 'wrong echoes',
};

export const echoFailure = (evidence: Evidence): Failure | undefined => firstFailureOf({ altered }, evidence);
