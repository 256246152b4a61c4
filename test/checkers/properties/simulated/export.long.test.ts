import { expect, test } from 'vitest';
import { standalone } from '../../../../checkers/framework/property.ts';
import { readHistory } from '../../../../checkers/history/format.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { readingOf } from '../../../../harness/cli/check/reading-options.ts';
import { jepsenLines } from '../../../../harness/report/export/jepsen.ts';
import { sweep } from '../../sweep.ts';
import { unlimited } from '../check-helpers.ts';
import { applicationSimulators } from './applications.ts';
import { collectionSimulators } from './collections.ts';
import { sessionSimulators } from './sessions.ts';
import { forSeeds, lines, verdictOf } from './simulator.ts';

test.each([...collectionSimulators, ...sessionSimulators, ...applicationSimulators])(
  '$name gives a history, its file and its export the same verdict',
  (simulator) => {
    const checker = standalone(simulator.checker());
    forSeeds(sweep(8), (random) => {
      const defect = random.chance(0.5) && { defect: random.pick(simulator.defects), complete: true };
      const { events } = simulator.run(random, defect || { complete: random.chance(0.7) });
      const { kind } = verdictOf(simulator, events);
      for (const text of [lines(events), [...jepsenLines(historyOf(events))].join('\n')]) {
        const read = readHistory(text, readingOf({}, { kind: 'other', checker }));
        if (read.kind !== 'history') expect.fail(`${JSON.stringify(read.problems)}\n${text}`);
        const { verdict } = checker.check(read.history, unlimited);
        if (verdict.kind !== kind) expect.fail(`expected ${kind}, got ${JSON.stringify(verdict)}\n${text}`);
      }
    });
  },
);
