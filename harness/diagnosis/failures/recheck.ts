import type { Checker } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { registerAnomalies } from '../../../checkers/linearizability/affected/affected.ts';
import { models } from '../../../checkers/models/models.ts';
import { calls } from '../../../checkers/properties/applications/calls.ts';
import { consistentCut } from '../../../checkers/properties/applications/consistent-cut.ts';
import { echoes } from '../../../checkers/properties/applications/echoes.ts';
import { jobs } from '../../../checkers/properties/applications/jobs.ts';
import { oneChain } from '../../../checkers/properties/applications/one-chain.ts';
import { placement } from '../../../checkers/properties/applications/placement.ts';
import { saga } from '../../../checkers/properties/applications/saga.ts';
import { tcc } from '../../../checkers/properties/applications/tcc.ts';
import { bank } from '../../../checkers/properties/counters/bank.ts';
import { counterBounds } from '../../../checkers/properties/counters/counter-bounds.ts';
import { pnCounter } from '../../../checkers/properties/counters/pn-counter.ts';
import { uniqueIds } from '../../../checkers/properties/counters/unique-ids.ts';
import { definiteHoldOverlap } from '../../../checkers/properties/locks/definite-hold.ts';
import { fencing } from '../../../checkers/properties/locks/fencing.ts';
import { tokenOrder } from '../../../checkers/properties/locks/token-order.ts';
import { kafka } from '../../../checkers/properties/queues/kafka.ts';
import { log } from '../../../checkers/properties/queues/log.ts';
import { queue } from '../../../checkers/properties/queues/queue.ts';
import { queueOrder } from '../../../checkers/properties/queues/queue-order.ts';
import { totalQueue } from '../../../checkers/properties/queues/total-queue.ts';
import { causal } from '../../../checkers/properties/sessions/causal.ts';
import { causalReverse } from '../../../checkers/properties/sessions/causal-reverse.ts';
import {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  writesFollowReads,
} from '../../../checkers/properties/sessions/session-guarantees.ts';
import { eventualSet } from '../../../checkers/properties/sets/eventual-set.ts';
import { broadcast, setFull } from '../../../checkers/properties/sets/set-full.ts';
import { watch } from '../../../checkers/properties/watches/watch.ts';
import { fieldsOf } from './fields.ts';

const properties: readonly Checker[] = [
  setFull(),
  broadcast(),
  eventualSet(),
  echoes(),
  causalReverse(),
  counterBounds(),
  pnCounter(),
  bank(),
  definiteHoldOverlap(),
  tokenOrder(),
  fencing(),
  totalQueue(),
  queue(),
  queueOrder(),
  log(),
  kafka(),
  watch(),
  uniqueIds(),
  placement(),
  consistentCut(),
  saga(),
  oneChain(),
  jobs(),
  tcc(),
  calls(),
  causal(),
  readYourWrites(),
  monotonicReads(),
  monotonicWrites(),
  writesFollowReads(),
];

/** All of these checkers take linear time, or nearly. */
const limits = { timeMs: 1, memoryBytes: 2 * 2 ** 30, now: () => 0, affectedMax: Number.POSITIVE_INFINITY };

/**
 * Reruns a checker to list all affected operations by kind of violation (`checkers/affected.ts`). This is needed for
 * verdicts that list only the first few, and for older ones that list none. Empty if it would take a search.
 */
export function recheckAffected(checker: string, history: History): Readonly<Record<string, unknown>> {
  const model = models.get(checker.replace(/^linearizable /, ''));
  if (model !== undefined) return registerAnomalies(model, history);
  const details = properties.find(({ name }) => name === checker)?.check(history, limits).details;
  return fieldsOf(details?.affected);
}
