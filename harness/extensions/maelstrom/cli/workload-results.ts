/** The fields of Jepsen's checkers under `:workload`, from the details of faultline's findings. */
import type { Value } from '../../../../checkers/history/operation.ts';
import type { Stability } from '../../../../checkers/properties/sets/stability.ts';
import { type Anomaly, forbids, type Isolation } from '../../../../checkers/transactions/isolation.ts';
import type { Finding } from '../../../store/run-record.ts';
import { data, type EdnMap, keyword, keywordSet, list } from './edn.ts';

/** Empty for a check that ended without details, such as one that ran out of time. */
export function workloadFields({ checker, details }: Finding): EdnMap {
  if (typeof details !== 'object' || details === null) return {};
  if ('stable' in details) return setFields(details as Stability);
  if ('anomalies' in details) return transactionFields(details as IsolationDetails, checker);
  return checker === 'kafka' && 'acknowledged' in details ? kafkaFields(details as KafkaDetails) : {};
}

function setFields({ stable, lost, neverRead, stale, elements, stableLatenciesMs }: Stability): EdnMap {
  const sorted = (values: readonly Value[]) => list(values.toSorted((a, b) => Number(a) - Number(b)).map(data));
  const quantiles = Object.entries(stableLatenciesMs ?? {}).sort(([a], [b]) => Number(a) - Number(b));
  return {
    ':attempt-count': stable + lost + neverRead,
    ':stable-count': stable,
    ':lost-count': lost,
    ':lost': sorted(elements.lost),
    ':stale-count': stale,
    ':stale': sorted(elements.stale),
    ':never-read-count': neverRead,
    ':never-read': sorted(elements.neverRead),
    ...(quantiles.length > 0 && { ':stable-latencies': new Map(quantiles) }),
  };
}

/** See `isolationDetails`. */
interface IsolationDetails {
  readonly isolation: Isolation;
  readonly anomalies: readonly Anomaly[];
  readonly violated: readonly Isolation[];
  readonly shown?: { readonly anomaly: Anomaly; readonly why: string; readonly steps: readonly (readonly string[])[] };
}

/** Like Elle, this reports only the anomalies that the level forbids. Maelstrom adds empty fields for registers only. */
function transactionFields({ isolation, anomalies, violated, shown }: IsolationDetails, checker: string): EdnMap {
  const types = anomalies.filter((anomaly) => forbids(isolation, anomaly)).sort();
  if (types.length === 0)
    return checker === 'rw-register' ? { ':anomaly-types': list([]), ':anomalies': data(null) } : {};
  const exampleOf = (type: Anomaly): EdnMap => ({
    ':type': keyword(type),
    ...(shown?.anomaly === type && { ':explanation': shown.why, ':transactions': shown.steps }),
  });
  return {
    ':anomaly-types': list(types.map(keyword)),
    ':anomalies': Object.fromEntries(types.map((type) => [`:${type}`, [exampleOf(type)]])),
    ':not': keywordSet(violated),
  };
}

interface KafkaDetails {
  /** By kind. Absent if there are none. */
  readonly violations?: Readonly<Record<string, number>>;
}

/** Jepsen's names. Other kinds keep their own. */
const kafkaErrorTypes: Readonly<Record<string, string>> = {
  overwritten: 'inconsistent-offsets',
  lost: 'lost-write',
  phantom: 'G1a',
  reordered: 'nonmonotonic-send',
  backwards: 'nonmonotonic-poll',
  skipped: 'poll-skip',
  'read-cycle': 'G1c',
};

function kafkaFields({ violations = {} }: KafkaDetails): EdnMap {
  const counts = new Map(Object.entries(violations).map(([kind, count]) => [kafkaErrorTypes[kind] ?? kind, count]));
  const types = [...counts.keys()].sort();
  return {
    ':error-types': list(types.map(keyword)),
    ':bad-error-types': list(types.map(keyword)),
    ...Object.fromEntries(types.map((type) => [`:${type}`, { ':count': counts.get(type)! }])),
  };
}
