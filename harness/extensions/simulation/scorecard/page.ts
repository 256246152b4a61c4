import type { PlantedBug } from '../../../../system-under-test/contract/planted-bug.ts';
import { htmlDocument, selfContained } from '../../../report/html.ts';
import { h } from '../../../report/preact.js';
import { defined } from '../../../support/defined.ts';
import { cells, header, isGap, summaryOf } from './format.ts';
import type { Score } from './score.ts';

export interface Scorecard {
  readonly system: string;
  readonly environment: string;
  readonly scores: readonly Score[];
  readonly bugs: readonly PlantedBug[];
  /** The command that repeats a bug's runs. */
  readonly commandOf: (bug: PlantedBug) => string;
}

/** Renders a self-contained page without scripts: the table, with an expandable description of each bug. */
export function scorecardPage({ system, environment, scores, bugs, commandOf }: Scorecard): string {
  const rows = scores.map((score) => {
    const bug = defined(
      bugs.find(({ name }) => name === score.bug),
      'each score is that of a listed bug',
    );
    const [name, ...figures] = cells(score);
    const description = [
      h('summary', null, name),
      h('p', null, `${bug.defect}.`),
      h('p', null, bug.story),
      h('p', null, `Replaces: ${bug.replaces}. Inspired by: ${bug.inspiredBy}.`),
      h('pre', null, commandOf(bug)),
    ];
    const columns = [h('details', null, description), ...figures].map((content) => h('td', null, content));
    return h('tr', { class: isGap(score) ? 'gap' : undefined }, columns);
  });
  const titles = header.map((title) => h('th', null, title));
  return htmlDocument(`Scorecard of ${system}`, selfContained(style), [
    h('h1', null, `Detection of planted bugs in ${system}`),
    h('p', null, `${summaryOf(scores)}. Environment: ${environment}. ${legend}`),
    h('table', null, h('thead', null, h('tr', null, titles)), h('tbody', null, rows)),
  ]);
}

const legend = `Figures are medians over the seeds that caught the bug:
virtual seconds and completed operations until the bug was observable, operations in the counterexample, and
CPU seconds per catch. “False alarms” counts failures of the same runs without the bug.`;

const style = `
body { font: 15px/1.45 system-ui, sans-serif; margin: 2rem auto; max-width: 80rem; padding: 0 1rem; }
h1 { font-size: 1.4rem; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: right; padding: .35rem .6rem; border-bottom: 1px solid #8884; vertical-align: top; }
th { font-weight: 600; position: sticky; top: 0; background: Canvas; }
th:first-child, td:first-child, th:last-child, td:last-child { text-align: left; }
td:first-child { max-width: 34rem; }
summary { cursor: pointer; font-weight: 600; color: #15803d; }
.gap summary { color: #c0262d; }
details p { margin: .4rem 0; max-width: 32rem; }
pre { white-space: pre-wrap; font-size: 12px; background: #8882; padding: .5rem; border-radius: 4px; }
`;
