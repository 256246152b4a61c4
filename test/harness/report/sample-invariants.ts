import { historyOf } from '../../../checkers/history/pairing.ts';
import { invariants } from '../../../checkers/properties/applications/invariants.ts';
import { reportOfHistory } from '../../../harness/report/run-files.ts';
import { conclude } from '../../../harness/run/verdict/conclude.ts';
import { SampleRequests } from '../../checkers/properties/applications/sample-requests.ts';
import { findingsBy } from '../store/sample-run.ts';

/** A seat is sold twice while app2 is down. The other invariant's name looks like the start of a fault. */
export function seatSoldTwice(note = 'aisle'): SampleRequests {
  const run = new SampleRequests();
  const kill = (f: string) => run.add({ process: 'nemesis', type: 'info', f, value: { target: { nodes: ['app2'] } } });
  run.evaluate({ outcome: 'holds' }, 'cold-start').evaluate({ outcome: 'holds' });
  run.send('POST /shows/3/seats/7', 201, { id: 1 }, { client: 'alice', body: { note } });
  run.send('POST /shows/3/seats/8', 409, { error: 'taken' });
  run.node = 'app2';
  kill('kill-start').send('POST /shows/3/seats/7', 'timeout');
  run.violate([{ show: 3, seat: 7, note }]);
  return kill('kill-stop');
}

export function reportOfRequests({ events }: SampleRequests) {
  const history = historyOf(events);
  return { history, report: reportOfHistory(history, 'tickets', conclude(findingsBy([invariants()], history), [])) };
}
