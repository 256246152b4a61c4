/** `run.json`, `observations.json` and `history.jsonl`. */
import type { History, NamedEvent } from '../../../checkers/history/history.ts';
import { missedTriggerNote } from '../../../nemesis/trigger.ts';
import {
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
} from './convert.ts';
import {
  command,
  isReferenceSystem,
  namedFaults,
  nemesis,
  optionName,
  phaseName,
  scenarioName,
  systemIn,
} from './old-names.ts';

const target = renamed({ crowd: 'targetSet', trouble: 'defect' });

export const runFrom1 = (run: Stored): unknown =>
  fields({
    nemesis,
    ...(isReferenceSystem(systemIn(run.command, run.system)) && { options: keys(optionName) }),
    command: command(run.system),
    phases: each(fields({ name: text(phaseName) })),
    operations: keys(phaseName),
    faults: inTurn(namedFaults, each(fields({ evidence: each(fields({ target })) }))),
    skippedFaults: namedFaults,
    schedule: each(fields({ fault: nemesis, target })),
  })(run);

/** The copy shares the columns. */
export function historyFrom1(history: History): History {
  const converted: Pick<History, 'named' | 'phase'> = {
    named: history.named.map(faultEventFrom1),
    phase(op) {
      const name = history.phase(op);
      return name && phaseName(name);
    },
  };
  return Object.assign(Object.create(Object.getPrototypeOf(history)), history, converted);
}

const faultNote = inTurn(
  renamed({ plight: 'outage' }),
  fields({ target, evidence: fields({ measured: renamed({ troubles: 'errors' }) }) }),
);

const noteName = (name: string): string => name.replace(/^.+(?=-(start|stop)$)/, scenarioName);

function faultEventFrom1(event: NamedEvent): NamedEvent {
  const { process, f, value } = event;
  if (process !== 'nemesis') return event;
  if (f === missedTriggerNote && isObject(value) && typeof value.fault === 'string')
    return { ...event, value: { ...value, fault: scenarioName(value.fault) } };
  return fields({ f: text(noteName), value: faultNote })(event) as NamedEvent;
}

/** At first, an exit that a fault excused was stored only as an event of its process. */
const withExits = object((observations) => {
  if (observations.exitsUnderFaults !== undefined) return observations;
  const exits = objectsIn(observations.processes).filter(({ event, how }) => event === 'exit' && how !== 'SIGKILL');
  return { ...observations, exitsUnderFaults: [], exitsWithoutCause: exits.map(({ node, atNs }) => ({ node, atNs })) };
});

/** How long a status could take, before that was recorded. */
const statusDelayNs = 400e6;

const withStatusTimes = object((sample) => {
  const { leads, count, fromNs, toNs } = sample;
  if (!leads || count === 1 || typeof fromNs !== 'number' || typeof toNs !== 'number') return sample;
  return { firstResponseNs: fromNs + statusDelayNs, lastRequestNs: toNs - statusDelayNs, ...sample };
});

const withIncidentKind = fields({ kind: text(renaming({ 'unfit-network': 'distortion' })) });

export const observationsFrom1 = inTurn(
  withExits,
  fields({ statuses: each(withStatusTimes), incidents: each(withIncidentKind) }),
);
