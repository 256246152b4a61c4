/** Which cases of the race suite `--record` decides correctly, if it sees their two requests only one after another. */
import { race } from '../../harness/api/index.ts';
import { canRun } from '../harness/race/suite/installed.ts';
import { groups, sequentially, systemOf } from '../harness/race/suite/suite.ts';
import { temporaryStore } from '../support/command-line.ts';
import { print } from './print.ts';

const store = temporaryStore();
const rows: Record<string, string | number>[] = [];
try {
  for (const [title, group] of Object.entries(groups).filter(([, group]) => canRun(group)))
    for (const [name, [expected, requests]] of Object.entries(group.cases)) {
      if (requests.concurrent.length !== 2) continue;
      const { races, verdict } = await race({
        system: systemOf(group),
        record: sequentially(requests),
        store: store.path,
      });
      const isNoted = races.at(-1)!.notes.some((note) => note.includes('no serial order has'));
      const found =
        verdict === 'pass' ? (isNoted ? 'pass, with a note on a response' : 'pass') : `${verdict}: ${races[0]!.why}`;
      rows.push({ case: `${title} ${name}`, expected, found });
    }
} finally {
  store.remove();
}
print('the race suite, derived from sequential requests', rows);
