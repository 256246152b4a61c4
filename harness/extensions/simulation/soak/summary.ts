/** The result of a soak, for the terminal, `--json` and CI. */

import { formatSize, shrunkHeading } from '../../../findings/replay/shrunk-run.ts';
import type { CiCase, CiProblem, CiResults } from '../../../report/ci/results.ts';
import { clockTime } from '../../../report/overview/soak.ts';
import type { VerdictKind } from '../../../store/run-record.ts';
import { defined } from '../../../support/defined.ts';
import { count, counted, shellCommand } from '../../../support/format.ts';
import { isSuspectSeed } from '../seeds/summary.ts';
import { judgeSeeds, noteLines, reachedBy } from '../seeds/totals.ts';
import type { ListedSeed, SoakGroup, SoakRecord } from './record.ts';

export const soakVerdict = ({ totals, state, givenUp, errors }: SoakRecord): VerdictKind =>
  judgeSeeds(totals, state === 'ended' && totals.seeds > 0 && givenUp + errors.count === 0).verdict;

export const mostFrequentFirst = (groups: readonly SoakGroup[]): SoakGroup[] =>
  groups.toSorted((a, b) => b.count - a.count);

export const nameOfGroup = ({ kind, workload, checker }: SoakGroup): string => `${kind} (${workload}, ${checker})`;

const withReplay = <Entry extends { command?: string[] }>({ command, ...entry }: Entry) => ({
  ...entry,
  ...(command && { replay: shellCommand(command) }),
});

/** The output of `--json`. */
export function soakJson(record: SoakRecord): object {
  const { id, state, firstSeed, totals, errors, givenUp, machineFailures } = record;
  const listed = (count: number, first: readonly ListedSeed[]) => ({ count, first: first.map(withReplay) });
  return {
    verdict: soakVerdict(record),
    id,
    state,
    firstSeed,
    seeds: totals.seeds,
    failed: totals.failed,
    groups: mostFrequentFirst(record.groups).map(({ candidate: _, example, ...group }) => ({
      ...group,
      example: withReplay(example),
    })),
    undecided: listed(totals.undecided, record.undecided),
    nondeterministic: listed(totals.nondeterministic, record.nondeterministic),
    errors: listed(errors.count, errors.first),
    ...(totals.notes && { notes: totals.notes }),
    ...(totals.skippedFaults?.length ? { skippedFaults: totals.skippedFaults } : {}),
    givenUp,
    machineFailures,
    notShown: judgeSeeds(totals, true).unmet,
    reached: reachedBy(totals, record.system),
    virtualSeconds: Math.round(totals.virtualSeconds),
    wallSeconds: record.elapsedMs / 1000,
    events: totals.events,
  };
}

export function formatProgress({ totals, seedsPerMinute, workers, groups, ...record }: SoakRecord): string {
  const leftMs = record.durationMs - record.elapsedMs;
  return [
    record.state === 'running' ? `${clockTime(leftMs)} left: ` : 'finishing: ',
    `${counted(totals.seeds, 'seed')}, ${count(seedsPerMinute)} a minute, `,
    `${counted(workers.filter(({ refusal }) => refusal === undefined).length, 'worker')}, `,
    `${count(totals.failed)} failed in ${counted(groups.length, 'group')}`,
  ].join('');
}

function problemOfGroup(group: SoakGroup): CiProblem {
  const { seed, headline, sentence, command, shrunk } = group.example;
  const text = [
    `${counted(group.count, 'seed')}: ${group.firstSeeds.join(', ')}${group.count > group.firstSeeds.length ? ', ...' : ''}`,
    ...(shrunk === undefined
      ? [`Example: seed ${seed}, not shrunk${group.shrinkProblem === undefined ? '' : `: ${group.shrinkProblem}`}`]
      : shrunkHeading(`${formatSize(shrunk.size)}, from seed ${seed}`, shrunk.stoppedEarly)),
    ...(shrunk?.story ?? []).map((line) => `  ${line}`),
    headline,
    ...(sentence === '' ? [] : [sentence]),
  ].join('\n');
  return { verdict: 'violation', title: nameOfGroup(group), text, ...(command && { repeat: shellCommand(command) }) };
}

/** Everything apart from violations that prevents a pass. */
export function doubtsOf(record: SoakRecord): CiProblem[] {
  const { totals, errors, givenUp, firstMisses } = record;
  const ofSeed = (
    title: string,
    { seed, why, command, doubts }: ListedSeed,
    verdict: CiProblem['verdict'],
  ): CiProblem => ({
    verdict,
    title: isSuspectSeed({ doubts }) ? 'suspect seed' : title,
    text: [`seed ${seed}: ${why}`, ...(doubts?.[0]?.story ?? [])].join('\n'),
    ...(command && { repeat: shellCommand(command) }),
  });
  const note = (title: string, text: string): CiProblem => ({ verdict: 'undecided', title, text });
  const listed = (title: string, total: number, first: ListedSeed[], verdict: CiProblem['verdict'] = 'undecided') => [
    ...first.map((one) => ofSeed(title, one, verdict)),
    ...(total > first.length ? [{ verdict, title, text: `and ${count(total - first.length)} more` }] : []),
  ];
  return [
    ...listed('simulation error', errors.count, errors.first, 'error'),
    ...listed('undecided seed', totals.undecided, record.undecided),
    ...listed('not deterministic', totals.nondeterministic, record.nondeterministic),
    ...judgeSeeds(totals, true).unmet.map((name) => {
      const title = `coverage missing in most seeds: ${name}`;
      const miss = firstMisses[name];
      return miss === undefined ? note(title, '') : ofSeed(title, miss, 'undecided');
    }),
    ...(givenUp > 0 ? [note('no result', `${counted(givenUp, 'seed')} given up after machine failures`)] : []),
    ...(record.state === 'interrupted' ? [note('interrupted', 'to continue, repeat the command with --resume')] : []),
    ...(record.state === 'ended' && totals.seeds === 0 ? [note('no seeds', 'no seed finished in time')] : []),
  ];
}

const linesOf = ({ text, repeat }: CiProblem): string[] => [...text.split('\n'), ...(repeat ? [repeat] : [])];

function tallyOf({ totals, groups, elapsedMs }: SoakRecord): string {
  const differing = totals.nondeterministic === 0 ? '' : `, ${count(totals.nondeterministic)} not deterministic`;
  return `${counted(totals.seeds, 'seed')} in ${clockTime(elapsedMs)}: ${count(totals.failed)} failed in ${counted(groups.length, 'group')}, ${count(totals.undecided)} undecided${differing}`;
}

export function formatSoak(record: SoakRecord): string {
  const { totals, elapsedMs, firstSeed } = record;
  const never = Object.entries(reachedBy(totals, record.system)).flatMap(([name, seeds]) => (seeds > 0 ? [] : [name]));
  const verdict = soakVerdict(record);
  const doubts = new Set(doubtsOf(record).map(({ title }) => title));
  const reason =
    verdict === 'undecided' && totals.undecided + totals.nondeterministic === 0 ? `; ${[...doubts].join('; ')}` : '';
  return [
    ...[...mostFrequentFirst(record.groups).map(problemOfGroup), ...doubtsOf(record)].map((problem) =>
      [`${problem.verdict}  ${problem.title}`, ...linesOf(problem)].join('\n  '),
    ),
    ...noteLines(totals),
    ...(never.length === 0 || totals.seeds === 0 ? [] : [`never reached: ${never.join(', ')}`]),
    `${verdict}  ${tallyOf(record)}${reason}`,
    `${count(Math.round((60_000 * totals.seeds) / Math.max(1, elapsedMs)))} seeds a minute, ${counted(totals.events, 'event')}, from seed ${firstSeed}`,
    '',
  ].join('\n');
}

/** One case for the soak, and one for each group, so that CI tracks when a kind of failure first appeared. */
export function resultsOfSoak(record: SoakRecord): CiResults {
  const { system, title } = record;
  const failures = mostFrequentFirst(record.groups).map(problemOfGroup);
  const doubts = doubtsOf(record);
  const verdict = soakVerdict(record);
  const group = `${system}.soak`;
  const whole: CiCase = {
    group,
    name: title,
    seconds: record.elapsedMs / 1000,
    verdict: verdict !== 'violation' && record.errors.count > 0 ? 'error' : verdict,
    doubts: record.undecided[0]?.doubts,
    headline: verdict === 'pass' ? '' : tallyOf(record),
    details: doubts.flatMap((doubt) => [doubt.title, ...linesOf(doubt)]),
  };
  const ofGroups = failures.map(
    (problem): CiCase => ({
      group,
      name: `${title}: ${problem.title}`,
      verdict: 'violation',
      seconds: 0,
      headline: defined(linesOf(problem)[0], 'a text has a first line'),
      details: linesOf(problem).slice(1),
    }),
  );
  return {
    title: 'faultline simulate',
    startedAt: new Date(record.startedAt),
    cases: [whole, ...ofGroups],
    problems: [...failures, ...doubts].map((one) => ({ ...one, title: `${one.title}: ${system} ${title}` })),
  };
}
