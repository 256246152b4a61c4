/** The records of campaigns, shards of seeds and soaks, and the results in checkpoints. */
import { doubt, mostSeriousFirst } from '../doubts.ts';
import { deriveDoubts } from '../run-doubts.ts';
import {
  type Convert,
  defaults,
  each,
  fields,
  inTurn,
  isObject,
  keys,
  object,
  objectsIn,
  renamed,
  renaming,
  type Stored,
  text,
  values,
} from './convert.ts';
import {
  availability,
  command,
  conditionName,
  doubts,
  namedFaults,
  nemesis,
  nemesisText,
  reached,
  request,
} from './old-names.ts';
import { conditionNamed, weakEvidenceNote } from './verdicts.ts';

/** `verdictOf` reads the current form of a run's verdict, by the run's id. */
export function campaignFrom1({ hasProjectCommits, ...campaign }: Stored, verdictOf: (id: string) => unknown): unknown {
  // At first, the commit of a run was faultline's own.
  const withProjectCommit = object(({ commit, ...run }) =>
    hasProjectCommits && commit !== undefined ? { ...run, commit } : run,
  );
  return fields({
    command: command(objectsIn(campaign.runs)[0]?.system),
    runs: each(inTurn(withProjectCommit, campaignRun, withoutWeakEvidence, withSetup, withDoubtsOfRun(verdictOf))),
    scope: fields({ allowed: values(each(nemesis)), excluded: namedFaults, blind: namedFaults }),
    kept: each(fields({ doubts })),
  })(campaign);
}

/** A run could pass on weak evidence. */
const withoutWeakEvidence = object(({ weakEvidence, ...run }) =>
  Array.isArray(weakEvidence) ? { ...run, notes: [weakEvidence.map(weakEvidenceNote), run.notes ?? []].flat() } : run,
);

const campaignRun = object((run) =>
  fields({
    nemesis,
    fault: nemesis,
    command: command(run.system),
    skippedFaults: namedFaults,
    investigation: fields({ faults: each(nemesis) }),
    availability,
    reached,
    doubts,
  })(run),
);

/** Only the command had the settings of a run. */
const withSetup = object((run) => {
  const words: unknown[] = Array.isArray(run.command) ? run.command : [];
  const entries = words.flatMap((word, at) => {
    const [, flag] = /^--(system|option|bug|isolation|progress-within)$/.exec(String(word)) ?? [];
    const value = String(words[at + 1]);
    if (flag === 'bug') return [[`bug ${value}`, 'planted']];
    if (flag !== 'option') return flag === undefined ? [] : [[flag, value]];
    const [name, ...rest] = value.split('=');
    return [[`option ${name}`, rest.join('=')]];
  });
  return entries.length === 0 ? run : { ...run, setup: Object.fromEntries(entries) };
});

/** At first, the record said only whether anything suggested that the system had failed. The run's verdict says more. */
const withDoubtsOfRun = (verdictOf: (id: string) => unknown): Convert =>
  object(({ isTolerable, ...run }) => {
    if (run.verdict !== 'undecided' || run.doubts !== undefined) return run;
    const verdict = typeof run.id === 'string' && run.id !== '' ? verdictOf(run.id) : undefined;
    if (isObject(verdict) && verdict.doubts !== undefined) return { ...run, doubts: verdict.doubts };
    return isTolerable ? { ...run, doubts: [doubt('few-operations', String(run.headline))] } : run;
  });

/** At first, a seed had only its conditions and the verdict of its checkers. */
const withDoubtsOfSeed = object((report) => {
  const { verdict, shown, safety } = report;
  if (report.doubts !== undefined || verdict !== 'undecided' || !isObject(shown)) return report;
  const what = String(report.why);
  const coverage = Object.entries(shown).map(([name, ok]) => ({ ...conditionNamed(name), ok: ok === true, what }));
  const unchecked = safety === 'undecided' ? [doubt('unchecked', what)] : [];
  return { ...report, doubts: mostSeriousFirst([...deriveDoubts({ coverage, findings: [] }), ...unchecked]) };
});

const seedReport = inTurn(
  renamed({ liveness: 'progress', told: 'explanation' }),
  fields({
    shown: keys(conditionName),
    catches: each(fields({ evidence: text(renaming({ liveness: 'progress' })) })),
    faults: fields({ skipped: namedFaults, proven: each(nemesis) }),
    doubts,
  }),
  withDoubtsOfSeed,
);

/** It ends with the faults, if any were given. */
const title = text((words) => words.replace(/\S+$/, nemesisText));

export const seedsFrom1 = fields({ title, reports: each(seedReport), requests: each(request) });

export function soakFrom1(soak: Stored): unknown {
  const seed = fields({ command: command(soak.system), doubts });
  const shrunk = fields({ size: renamed({ deeds: 'actions' }) });
  return fields({
    title,
    totals: inTurn(
      defaults({ broken: 0, suspect: 0, thin: 0 }),
      fields({ coverage: keys(conditionName), provenFaults: each(nemesis), skippedFaults: namedFaults }),
    ),
    groups: each(fields({ example: inTurn(seed, fields({ shrunk })) })),
    undecided: each(seed),
    nondeterministic: each(seed),
    firstMisses: inTurn(keys(conditionName), values(seed)),
    errors: fields({ first: each(seed) }),
  })(soak);
}

const runSummary = inTurn(
  renamed({ trouble: 'infrastructureError' }),
  withoutWeakEvidence,
  fields({ nemesis, faults: namedFaults, skippedFaults: namedFaults, availability, doubts }),
);

/** Converts any line of a checkpoint. */
export const checkpointFrom1 = fields({
  result: fields({ report: seedReport, result: fields({ summary: runSummary }) }),
});
