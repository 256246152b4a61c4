/** Which cases of the race suite `--record` decides correctly, if it sees their two requests only one after another. */
import { race } from '../../harness/api/index.ts';
import { canRun } from '../harness/extensions/web-apps/race/suite/installed.ts';
import { groups, sequentially, systemOf } from '../harness/extensions/web-apps/race/suite/suite.ts';
import { temporaryStore } from '../support/command-line.ts';
import { print } from './print.ts';

const store = temporaryStore();
const rows: Record<string, string | number>[] = [];
try {
  for (const [title, group] of Object.entries(groups).filter(([, group]) => canRun(group)))
    for (const [name, [expected, requests]] of Object.entries(group.cases)) {
      if (requests.concurrent.length !== 2) continue;
      const run = (strict: boolean) =>
        race({ system: systemOf(group), record: sequentially(requests), strict, store: store.path });
      const first = await run(false);
      const isNoted =
        first.verdict === 'pass' && first.races.at(-1)!.notes.some((note) => note.includes('no serial order has'));
      const { verdict, races } = isNoted ? await run(true) : first;
      const found = verdict === 'pass' ? verdict : `${verdict}: ${races[0]!.why}`;
      rows.push({ case: `${title} ${name}`, expected, found: isNoted ? `a note; with --strict, ${found}` : found });
    }
} finally {
  store.remove();
}
print('the race suite, derived from sequential requests', rows);
