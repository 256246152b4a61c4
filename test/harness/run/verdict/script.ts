/**
 * Builds the evidence of a run from a script. A line is `TIME SUBJECT WORDS`, where TIME is a second or a range, such
 * as `2..12`. Words with `=` are fields.
 *
 *     run bound=2 timeout=1.5 workload=lock nodes=3 quota=0.5     the settings; also situations=true, lease=, needs= and allow=
 *                                        end= is the end of the load, and recovered= the time at which all statuses were back
 *                                        speed= is that of the clocks, and ready= the time at which the cluster was ready
 *                                        old=true omits what earlier releases did not record about exits
 *     0..5 write ok                      an operation every 0.1 s; also fail and info; took=, every=, at=, key=, result=
 *                                        from= is the condition of a cas, and owner= asks for a lease of 1 s
 *                                        error= has underscores for spaces
 *     2..8 status n1 leads=true term=1   a sample every 0.25 s; took=
 *     2..8 host busy=1 wait=0.5          shares of the time; also throttled= and stalled=; oom= is a count
 *     2..8 fault kill n1                 an action on a node; grace= makes a kill graceful
 *     6 start n1                         a new process
 *     6 crash n1 free=0 LAST WORDS       with the free MiB of its disk
 *     6 exit n1 under=disk LAST WORDS    how= is a signal or a code; healed= is when its disk fault ended
 *                                        child= names a descendant that crashed instead
 *     6 log n1 WORDS                     lines with PANIC match `logErrors`, unless the run has errors=usual or errors=none
 *     9..12 incident slow-recovery
 */

import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { LogScanner } from '../../../../harness/environments/cluster/log-errors.ts';
import { StatusLog } from '../../../../harness/run/observe/status-log.ts';
import { sumOfSamples } from '../../../../harness/run/verdict/host-load.ts';
import type { RecordedRun } from '../../../../harness/run/verdict/recorded-run.ts';
import { migrate } from '../../../../harness/store/migrate.ts';
import type { Incident, Observations } from '../../../../harness/store/observations.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import type { Action } from '../../../../nemesis/actions/action.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { replicaHealth } from '../../../../system-under-test/kit/client/consensus-health.ts';
import { sampleRun } from '../../store/sample-run.ts';

export const health = { ...replicaHealth, status: async () => undefined };

const ns = (seconds: number) => Math.round(seconds * 1e9);

function parse(text: string) {
  const all = text.trim().split(/\s+/);
  const [time, subject, ...words] = all.filter((word) => !word.includes('='));
  const pairs = all.filter((word) => word.includes('=')).map((word) => word.split('='));
  const fields = Object.fromEntries(
    pairs.map(([name, value]) => [name, /^([\d.]+|true|false)$/.test(value!) ? JSON.parse(value!) : value]),
  );
  const [from = 0, to = from] = time === 'run' ? [] : time!.split('..').map(Number);
  return { from, to, subject: subject ?? 'run', words, fields };
}
type Line = ReturnType<typeof parse>;

const times = ({ from, to }: Line, step: number) =>
  Array.from({ length: Math.max(1, Math.round((to - from) / step)) }, (_, at) => from + at * step);

function argumentOf(f: string, { from, owner }: Line['fields'], process: number) {
  if (owner !== undefined) return { owner, ttlMs: 1000 };
  return f === 'cas' && from !== undefined ? [from, process] : 1;
}

function eventsOf(lines: Line[]) {
  const operations = lines.flatMap((line) =>
    times(line, line.fields.every ?? 0.1).map((start) => ({ ...line, start })),
  );
  const events = operations.flatMap(({ start, subject: f, words: [type], fields }, process) => {
    const { key = 'x', at: node = 'n1', took = 0.01, result } = fields;
    const common = { process, f, key, value: argumentOf(f, fields, process), phase: 'load' };
    const outcome =
      type === 'ok'
        ? { result }
        : { error: fields.error?.toString().replaceAll('_', ' ') ?? (type === 'info' ? 'timeout' : 'unavailable') };
    return [
      { ...common, type: 'invoke', time: ns(start) },
      { ...common, type, time: ns(start + took), node, ...outcome },
    ];
  });
  return events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }) as HistoryEvent);
}

function statusLogOf(lines: Line[]) {
  const log = new StatusLog();
  const samples = lines.flatMap((line) => times(line, 0.25).map((at) => ({ ...line, at })));
  for (const { at, words, fields } of samples.sort((a, b) => a.at - b.at)) {
    const status = { id: words[0]!, role: fields.leads ? 'leader' : 'follower', ...fields };
    log.record(health, status.id, status, { fromNs: ns(at), toNs: ns(at + (fields.took ?? 0.005)) });
  }
  return log;
}

function hostSamplesOf(line: Line, nodes: string[]) {
  const { busy = 0, wait, throttled = 0, stalled = 0, oom = 0 } = line.fields;
  return times(line, 1).map((at) => ({
    ...sumOfSamples([]),
    fromNs: ns(at),
    toNs: ns(at + 1),
    hostBusyMs: 1000 * busy,
    hostIdleMs: 1000 * (1 - busy),
    throttledMs: 1000 * throttled,
    stalledMs: 1000 * stalled,
    oomKills: oom,
    cpuWaitMs: wait === undefined ? {} : Object.fromEntries(nodes.map((node) => [node, 1000 * wait])),
  }));
}

function exitOf({ from, words: [node = '', ...log], fields: { how = 1, under, healed, child } }: Line) {
  return {
    node,
    atNs: ns(from),
    how: typeof how === 'number' ? `exit code ${how}` : how,
    logTail: log.join(' ').replaceAll(' | ', '\n'),
    child,
    faults: [
      ...(healed === undefined ? [] : [{ kind: 'healed-disk' as const, agoMs: 1000 * (from - healed) }]),
      ...(under === undefined ? [] : [{ kind: under }]),
    ],
  };
}

const logErrorsOf: Record<string, string[] | undefined> = { listed: ['PANIC'], usual: undefined, none: [] };

function logsOf(lines: Line[], nodes: string[], logErrors: string[] | undefined) {
  const scanners = new Map(
    nodes.map((node) => [node, new LogScanner(node, { logPatterns: { errors: logErrors } } as unknown as System)]),
  );
  for (const { from, words } of lines) scanners.get(words[0] ?? '')?.write(`${words.slice(1).join(' ')}\n`, ns(from));
  return LogScanner.finish([...scanners.values()]);
}

export function evidenceOf(script: string): RecordedRun {
  const lines = script.trim().split('\n').map(parse);
  const {
    run = [],
    status = [],
    host = [],
    fault = [],
    start = [],
    crash = [],
    exit = [],
    log = [],
    incident = [],
    ...operations
  } = Object.groupBy(lines, ({ subject }) => subject);
  const {
    bound,
    timeout = 1.5,
    workload = 'register',
    nodes: size = 1,
    quota,
    situations,
    lease,
    old,
    allow,
    needs = 'majority',
    end,
    recovered,
    speed,
    ready,
    errors = 'listed',
  } = run[0]?.fields ?? {};
  const logErrors = logErrorsOf[errors];
  const nodes = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  const events = eventsOf(Object.values(operations).flatMap((same) => same ?? []));
  const { samples, leaders } = statusLogOf(status);
  const exits = exit.map(exitOf);
  const observations: Observations = {
    version: 2,
    guarantees: {
      operations: Object.keys(operations).slice(0, 1),
      situations: situations && workloadNamed(workload).situations?.map(({ name }) => name),
      ...(log.length > 0 && { logErrors }),
      allowDoubts: allow && [allow],
      timeDependent: speed && 'nodes',
      leaseMs: lease && 1000 * lease,
      needs: { serving: nodes, required: [], quorum: needs },
      progress: bound && { withinMs: 1000 * bound, isDeclared: true, hasShortTimeout: timeout < 1.5 || undefined },
    },
    incidents: incident.map(
      ({ from, to, words: [kind] }) => ({ kind, what: kind, fromNs: ns(from), toNs: ns(to), stopped: [] }) as Incident,
    ),
    notes: [],
    ...(lease && { recoveredNs: events.at(-1)!.time }),
    ...(recovered && { recoveredNs: ns(recovered) }),
    crashes: crash.map(({ from, words: [node, ...log], fields: { free } }) => ({
      node: node!,
      atNs: ns(from),
      how: 'SIGKILL',
      logTail: log.join(' ').replaceAll(' | ', '\n'),
      freeBytes: free && free * 2 ** 20,
    })),
    exitsUnderFaults: exits.filter(({ faults, child }) => faults.length > 0 || child !== undefined),
    logs: logsOf(log, nodes, logErrors),
    assertions: [],
    protocolErrors: [],
    finalTargets: {},
    redirectedBy: {},
    leaders,
    hasLoadSamples: true,
    statuses: samples,
    processes: [
      ...start.map(({ from, words: [node = ''] }) => ({ node, atNs: ns(from), event: 'start' as const })),
      ...exits
        .filter(({ child }) => child === undefined)
        .map(({ node, atNs, how }) => ({ node, atNs, how, event: 'exit' as const })),
    ].sort((a, b) => a.atNs - b.atNs),
    host: {
      cores: 1,
      quotaCores: quota,
      memoryLimitBytes: 2 ** 29,
      nodes: 'children',
      isSelfPaced: true,
      samples: host.flatMap((line) => hostSamplesOf(line, nodes)),
    },
  };
  const inVersion1 = { ...observations, version: 1, exitsUnderFaults: undefined };
  const phases = [{ name: 'load', startNs: 0, endNs: end === undefined ? events.at(-1)!.time : ns(end) }];
  if (ready !== undefined) phases.unshift({ name: 'ready', startNs: 0, endNs: ns(ready) });
  if (recovered !== undefined) phases.push({ name: 'recover', startNs: ns(end), endNs: ns(recovered) });
  const actions = fault.map(
    ({ from, to, words: [kind, node], fields: { grace } }) =>
      ({ kind, node, atMs: 1000 * from, untilMs: 1000 * to, graceMs: grace && 1000 * grace }) as Action,
  );
  return {
    history: historyOf(events),
    run: sampleRun({
      nemesis: 'none',
      faults: [],
      operations: {},
      nodes,
      phases,
      speed,
      requestTimeoutMs: 1000 * timeout,
    }),
    observations: old ? (migrate('observations', inVersion1, 'observations.json') as Observations) : observations,
    schedule: { actions, leaders: [] },
    workload: { ...workloadNamed(workload), occasional: Object.keys(operations) },
  };
}
