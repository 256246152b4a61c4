/** Explains a finding or a warning on one screen. Nothing here decides whether an outcome is legal. */

import type { Redactor } from '../../../../../system-under-test/contract/application.ts';
import { formatList } from '../../../../diagnosis/grammar.ts';
import type { RaceEvidence } from '../../../../store/race-record.ts';
import type { Anomaly } from '../../checker/anomaly.ts';
import { shapeOf } from '../traffic/step.ts';
import { fingerprintOf } from '../verdict/fingerprint.ts';
import { causeOf } from './cause.ts';
import { type Conflict, conflictOf, conflictOfError } from './conflict.ts';
import { type Comparison, Effects } from './effects.ts';
import { kindOf, knownError, remedyOf } from './remedy.ts';
import { actorOf, inAllOrders, type Scene } from './scene.ts';
import { code, Wording } from './wording.ts';

export type Explained = Omit<RaceEvidence, 'sections'> & { readonly anomaly: Anomaly; readonly fingerprint?: string };

const maxDifferences = 12;

/** `guess` is the kind that the outcome suggests. */
export function explainMismatch(scene: Scene, guess: Anomaly, comparison: Comparison, redactor: Redactor): Explained {
  const conflict = conflictOf(scene, comparison.difference);
  const anomaly = kindOf(guess, conflict);
  const effects = new Effects(scene, comparison, conflict.columns, redactor);
  const { all, label } = effects;
  const effect = all.find(({ clause }) => clause !== undefined)?.clause ?? plainEffect(comparison, label, redactor);
  const { sentence, ...evidence } = narrate(scene, conflict, failureIn(scene, anomaly) + effect, redactor);
  const differences = all.slice(0, maxDifferences).map(({ subject, here, serial }) => ({ subject, here, serial }));
  const remedy = remedyOf(anomaly, conflict, (name) => code(name, redactor));
  return {
    ...evidence,
    anomaly,
    fingerprint: identify(conflict),
    explanation: { sentence, differences, comparedWith: label, remedy },
  };
}

/** These kinds are wrong only together with the response. */
function failureIn(scene: Scene, anomaly: Anomaly): string {
  const { responses, faulted } = scene.outcome;
  const at = responses.findIndex((one) => (one?.status ?? 0) >= 400);
  const matters =
    at >= 0 && faulted === undefined && (anomaly === 'effect of a refusal' || anomaly === 'partial write');
  return matters ? `${actorOf(scene, at)} gets HTTP ${responses[at]!.status}, and ` : '';
}

function plainEffect(
  { difference: { places, isInReferences } }: Comparison,
  label: string,
  redactor: Redactor,
): string {
  const where = places.length === 0 ? 'a response' : formatList(places.map((place) => code(place, redactor)));
  return isInReferences
    ? `a generated id or token in ${where} is not where a serial order puts it`
    : `the content of ${where} differs from the result ${label}`;
}

/** For a crash, an assertion or an invariant. `effect` is a redacted clause. */
export function explainFailure(scene: Scene, anomaly: Anomaly, effect: string, redactor: Redactor): Explained {
  const conflict = conflictOf(scene);
  const { sentence, ...evidence } = narrate(scene, conflict, effect, redactor);
  const remedy = remedyOf(anomaly, conflict, (name) => code(name, redactor));
  return { ...evidence, anomaly, fingerprint: identify(conflict), explanation: { sentence, differences: [], remedy } };
}

/** Undefined unless only concurrency causes the request's error. */
export function explainError(scene: Scene, request: number, redactor: Redactor): RaceEvidence | undefined {
  const { outcome, serial } = scene;
  const usual = serial.map(({ responses }) => responses[request]!);
  if (outcome.faulted !== undefined || usual.some(({ kind }) => kind === 'unknown')) return undefined;
  const { status } = outcome.responses[request]!;
  const conflict = conflictOfError(scene, request);
  const error = knownError(conflict.failed?.reply?.summary);
  const got = status === undefined ? 'no response' : status < 400 ? 'an error' : `HTTP ${status}`;
  const statuses = [...new Set(usual.map((one) => one.status))].sort().join(' or ');
  const effect = `${actorOf(scene, request)} gets ${got}, but ${got === 'an error' ? 'none' : `HTTP ${statuses}`} ${inAllOrders(scene)}`;
  const { sentence, lines, ...evidence } = narrate(scene, conflict, effect, redactor);
  return {
    ...evidence,
    lines: lines.map((line, at) => (at === conflict.failed?.line ? { ...line, isConflicting: true } : line)),
    sections: [],
    warning: `${got} ${error ? `from ${error.name}` : 'under concurrency'}`,
    explanation: { sentence, differences: [], remedy: error?.remedy },
  };
}

const identify = ({ shown }: Conflict): string =>
  fingerprintOf(shown.map((action) => shapeOf(action, action.protocol)));

function narrate(scene: Scene, conflict: Conflict, effect: string, redactor: Redactor) {
  const wording = new Wording(redactor, conflict);
  const lines = [...scene.evidence.lines];
  for (const action of conflict.shown)
    lines[action.line] = { ...lines[action.line]!, isConflicting: true, brief: wording.brief(action) };
  const text = [causeOf(scene, conflict, wording) ?? [], effect].flat().join(': ');
  // The name of a request keeps its spelling.
  const sentence = `${text.replace(/^(the|both|all|two|a|request|job) /, (word) => word[0]!.toUpperCase() + word.slice(1))}.`;
  return { ...scene.evidence, lines, sentence };
}
