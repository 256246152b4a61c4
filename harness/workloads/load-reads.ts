import { FAILED, type History, OK } from '../../checkers/history/history.ts';

/** A view in which only the final reads have results. Operations keep their numbers. */
export function withLoadReadsFailed(history: History): History {
  const reads = ['read', 'get'].map((name) => history.names.find(name));
  const outcome = history.outcome.map((own, op) =>
    own === OK && reads.includes(history.f[op]!) && history.phase(op) !== 'final' ? FAILED : own,
  );
  return Object.create(history, { outcome: { value: outcome } });
}
