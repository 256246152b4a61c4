import { shortStory } from '../diagnosis/short-story.ts';
import type { CiResults } from '../report/ci/results.ts';
import { invariantDetails } from '../report/story-text.ts';
import { replayCommand } from '../run/attempts/attempt.ts';
import { commandOf, type RunPlan } from '../run/plan.ts';
import { endOf, type RunSummary } from '../store/run-summary.ts';
import { shellCommand } from '../support/format.ts';
import { now } from '../support/host.ts';

/** The CI results of a single run that has just ended. */
export function resultsOfRun(plan: RunPlan, summary: RunSummary, startedAt: Date): CiResults {
  const { system, workload, nemesis, diagnosis, invariants = [], notes = [] } = summary;
  const verdict = endOf(summary);
  const group = `${system}.${workload}`;
  const seconds = (now().getTime() - startedAt.getTime()) / 1000;
  const headline = verdict === 'error' ? summary.infrastructureError! : (diagnosis?.headline ?? summary.why);
  const explanation = [...invariantDetails(invariants, diagnosis), ...notes];
  const repeat = shellCommand(commandOf(plan));
  // The explanation of an invariant has its story.
  const story = diagnosis === undefined || diagnosis.invariant !== undefined ? [] : shortStory(diagnosis.story);
  const others = (diagnosis?.otherFailures ?? []).map((other) => `also ${other.kind}: ${other.headline}`);
  const account = [...story, ...others];
  const replay = verdict === 'violation' ? [`replay ${shellCommand(replayCommand(summary.dir))}`] : [];
  const details = [...account, `seed ${summary.seed}`, `run ${summary.dir}`, `repeat ${repeat}`, ...replay];
  const text = [headline, ...account].join('\n');
  return {
    title: 'faultline run',
    startedAt,
    cases: [{ group, name: nemesis, verdict, doubts: summary.doubts, seconds, headline, explanation, details }],
    problems: verdict === 'pass' ? [] : [{ verdict, title: `${group} ${nemesis}`, text, repeat }],
  };
}
