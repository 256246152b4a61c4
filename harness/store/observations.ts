/**
 * What a run observed besides its history, as stored in `observations.json`. Times are nanoseconds on the history's
 * clock.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from './atomic-file.ts';
import { readRecord } from './layout.ts';
import { files } from './names.ts';
import type { ReadResult } from './run-record.ts';

const list = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
const names = list(z.string());
const flag = z.literal(true).optional();
const interval = { fromNs: z.number(), toNs: z.number() };
const nodeAt = { node: z.string(), atNs: z.number() };

/** What the run had to show. `run.json` has the isolation level and the guarantee of reads. */
export const guaranteesSchema = z.object({
  /** The operations that must succeed. */
  operations: names,
  /** The situations of the workload that the load was to bring about. */
  situations: names.optional(),
  /** See `Workload.leaseMs`. */
  leaseMs: z.number().optional(),
  /** The system does not declare its longest lease. */
  mayCapLeases: flag,
  /** How long the system remembers a request id, if requests were sent again. `isAssumed`: it did not declare that. */
  requestIds: z.object({ rememberedMs: z.number().optional(), isAssumed: flag }).optional(),
  /** Only on fast clocks: the findings that can depend on time. */
  timeDependent: z.enum(['nodes', 'nodes and history']).optional(),
  /** See `Requirement`. */
  needs: z.object({ serving: names, required: names, quorum: z.enum(['majority', 'leader', 'any']) }),
  /** `hasShortTimeout`: clients gave up sooner than the workload allows, so a timeout proves nothing. */
  progress: z.object({ withinMs: z.number(), isDeclared: flag, hasShortTimeout: flag }).optional(),
  logErrors: names.optional(),
  /** The kinds of doubt that the system declares as its normal behavior. */
  allowDoubts: names.optional(),
  invariants: names.optional(),
  /** Only for Maelstrom nodes. */
  limits: z
    .object({
      availability: z.number().optional(),
      messagesPerOp: z.number().optional(),
      medianStableLatencyMs: z.number().optional(),
      maxStableLatencyMs: z.number().optional(),
    })
    .optional(),
});

/** `count` consecutive equal statuses of one replica, from the first request until the last response. */
const statusSample = z.object({
  node: z.string(),
  ...interval,
  count: z.number(),
  /** Of several statuses of a leader: when the first one arrived, and when the last one was requested. */
  firstResponseNs: z.number().optional(),
  lastRequestNs: z.number().optional(),
  /** The node did not respond, or was not ready. */
  isSilent: flag,
  group: z.string().optional(),
  leads: flag,
  term: z.number().optional(),
  applied: z.number().optional(),
  digest: z.string().optional(),
});

const processEvent = z.object({ ...nodeAt, event: z.enum(['start', 'exit']), how: z.string().optional() });

/** See `Crash`. */
const crash = z.object({ ...nodeAt, how: z.string(), logTail: z.string(), freeBytes: z.number().optional() });

/** What the harness had done to a process by the time of its exit. */
const exitFault = z.discriminatedUnion('kind', [
  z.object({
    kind: z.enum([
      // Its disk was full or failing.
      'disk',
      'damaged-files',
      // Its removal from the cluster had been requested.
      'removal',
      // It was a new member, and not ready yet.
      'join',
      // It was restarted after a crash point, while a minority was kept down.
      'missing-peers',
      // It had got SIGTERM. For a node's first process, this is derived from the schedule.
      'shutdown',
      // Only for a child process: its node did not listen yet.
      'start',
    ]),
  }),
  z.object({ kind: z.literal('healed-disk'), agoMs: z.number() }),
]);

/** With `child`, the name of a descendant of the node's process, it is that descendant's crash, and may have no fault. */
const exitUnderFault = crash.extend({ faults: list(exitFault), child: z.string().optional() });

const logMatch = z.object({
  ...nodeAt,
  lineNumber: z.number(),
  line: z.string(),
  count: z.number(),
  lastNs: z.number().optional(),
  /** Such lines are never counted together with others. */
  namesDiskError: flag,
});

const logs = z.object({
  /** The number of lines for each of the system's `logEvents`. */
  events: z.record(z.string(), z.number()).optional(),
  /** When each of them was logged. Lines in quick succession have one time. */
  eventsNs: z.record(z.string(), list(z.number())).optional(),
  /** Lines that match an error pattern. `count` includes the node's further matches until `lastNs`, or else all. */
  matches: list(logMatch),
  nodes: z.record(
    z.string(),
    z.object({
      state: z.enum(['read', 'empty', 'cut', 'missing']),
      /** Whole lines were dropped unsearched, and not only the ends of long ones. */
      hasGap: z.literal(true).optional(),
      /** Pairs of a line number and the time by which all lines up to it had arrived. */
      arrivals: list(z.tuple([z.number(), z.number()]).readonly()),
      /** Its part of `eventsNs`. */
      eventsNs: z.record(z.string(), list(z.number())).optional(),
      /** When each burst of lines that name a disk error ended. */
      diskErrorsNs: list(z.number()).optional(),
    }),
  ),
});

/** The host's activity during an interval. */
const hostSample = z.object({
  ...interval,
  /** How often the harness's timer fired, and how late: in total, at most, and in total of the long delays. */
  ticks: z.number(),
  delayMs: z.number(),
  maxDelayMs: z.number(),
  stalledMs: z.number(),
  loopBusyMs: z.number(),
  harnessCpuMs: z.number(),
  /** Summed over all cores. */
  hostBusyMs: z.number(),
  hostIdleMs: z.number(),
  /** Of the harness's cgroup. */
  throttledMs: z.number(),
  oomKills: z.number(),
  /** How long each node waited for a CPU. A node is missing if that is unknown. */
  cpuWaitMs: z.record(z.string(), z.number()),
});

const host = z.object({
  cores: z.number(),
  /** The limits of the harness's cgroup, if any. */
  quotaCores: z.number().optional(),
  memoryLimitBytes: z.number().optional(),
  /** `children` share the harness's cgroup. */
  nodes: z.enum(['children', 'containers', 'elsewhere']),
  /** The workload had no operation when one was due, so `--rate` was only an upper bound. */
  isSelfPaced: z.boolean(),
  samples: list(hostSample),
});

const what = z.string();

/** A step of the run that did not go as planned. */
const incident = z.discriminatedUnion('kind', [
  z.object({
    kind: z.enum([
      'interrupted',
      // A failure of the environment or the host.
      'infrastructure-error',
      'not-ready',
      // A node exited before the cluster was ready.
      'failed-start',
      'old-data',
      // See `separateCopies`.
      'separate-copies',
      'unrecognised-responses',
      'heal-failed',
      'stayed-down',
      'final-timeout',
      // The final operations paused for long in a run without faults.
      'final-stall',
      // No final operation succeeded on some keys.
      'unread-keys',
      // Writes to keys from before the faults kept failing. In older runs, any operation of the resumed load.
      'stalled-operation',
      // The run gave up waiting for service after a fault, and ended its load.
      'unserved-load',
      // Weak replicas stayed apart.
      'unconverged',
      // See `blamesInstrument`.
      'distortion',
      // See `ClusterIncidents`.
      'inaccuracy',
      'obstruction',
      'hidden-timeouts',
      // A node stayed unready after a full disk, until the harness restarted it.
      'needs-restart',
      // See `RunningSteps.unfinished`.
      'unfinished-start',
      // The system's `repair` kept failing on a node.
      'failed-repair',
      // See `ClusterIncidents`.
      'outside-server',
      // The nodes have assertions whose output was not read.
      'unread-assertions',
      // See `ClusterIncidents`.
      'unrecorded-call',
      // Only in a replay.
      'missed-roles',
      // Only on virtual time.
      'not-converged',
      'needless-election',
      'unconfirmed-loop',
    ]),
    what,
  }),
  /** Only in a replay. `subject` is the kind of action that did not hit the system. */
  z.object({ kind: z.literal('missed-fault'), what, subject: z.string().optional() }),
  z.object({ kind: z.literal('stopped-early'), what, cause: z.enum(['unused service', 'failing request']).optional() }),
  /** The nodes had not recovered at the end of the interval. `stopped` are the replicas that stayed behind; `nodes` also has the silent ones. */
  z.object({
    kind: z.literal('slow-recovery'),
    what,
    ...interval,
    stopped: list(z.object(nodeAt)),
    nodes: z.array(z.string()).optional(),
  }),
]);

/** See `testProgress`. */
const minorityTest = z.object({
  minority: z
    .object({ outage: z.enum(['dead', 'stopped', 'cut-off', 'deaf', 'mute', 'new']), nodes: names })
    .optional(),
  withinMs: z.number(),
  /** Time until every kind of operation had succeeded; absent if one never did. */
  afterMs: z.number().optional(),
  /** Late in the time limit, clients were still attempting a kind of operation that had never succeeded. */
  refused: z.boolean(),
  /** Counted after the system's response guarantee took effect. */
  responses: z.object({ completed: z.number(), missing: z.number() }),
});

/** See `AssertionResult`. */
const assertion = z.object({
  kind: z.enum(['always', 'alwaysOrUnreachable', 'sometimes', 'reachable', 'unreachable']),
  message: z.string(),
  location: z.string(),
  held: z.boolean(),
  failures: list(z.object({ ...nodeAt, location: z.string(), details: z.string() })),
});

/** A request that was sent again with its id: later, or at once as the retry of an attempt with an unknown outcome. */
const repeatedRequest = z.object({
  /** Of its invocation. */
  index: z.number(),
  ...nodeAt,
  endNs: z.number(),
  outcome: z.enum(['ok', 'failed', 'unknown', 'retried']),
  differs: z.object({ first: z.string(), again: z.string() }).optional(),
});

/** From the first attempt at a node's `repair` to the end of the last. */
const nodeRepair = z.object({ node: z.string(), ...interval, succeeded: z.boolean() });

/** By node, the indexes of invocations. */
const operationsByNode = z.record(z.string(), list(z.number()));

const schema = z.object({
  version: z.literal(2),
  isVirtualTime: flag,
  /** The load repeated a schedule. */
  isReplay: flag,
  guarantees: guaranteesSchema,
  incidents: list(incident),
  /** `showWith` limits a note to the verdicts that it may explain. */
  notes: list(z.object({ text: z.string(), showWith: list(z.enum(['pass', 'violation', 'undecided'])).optional() })),
  /** When every node had recovered from the faults. */
  recoveredNs: z.number().optional(),
  /** The longest time from a healing until the system served again, if that was long. */
  lateRecoveryMs: z.number().optional(),
  /** How long after the load weak replicas agreed, if they had been seen to differ. */
  convergenceMs: z.number().optional(),
  minorityTest: minorityTest.optional(),
  /** One list for each time that the system was repaired. Absent if it has no `repair`. */
  repairs: list(list(nodeRepair)).optional(),
  crashes: list(crash),
  /** The verdict decides which of these are crashes too. */
  exitsUnderFaults: list(exitUnderFault),
  /** Exits of which only the time is known. One during a disk fault excuses the errors that the node logged before. */
  exitsWithoutCause: list(z.object(nodeAt)).optional(),
  assertions: list(assertion),
  protocolErrors: list(z.object({ f: z.string().exactOptional(), error: z.string() })),
  /** The node that the workload chose for a final operation, and the one that redirected an operation. */
  finalTargets: operationsByNode,
  redirectedBy: operationsByNode,
  repeatedRequests: list(repeatedRequest).optional(),
  /** The first leader of each group, and each change. A node that is elected again in a later term is a change. */
  leaders: list(z.object({ ...nodeAt, group: z.string().optional() })),
  /** Statuses were also sampled during the load. */
  hasLoadSamples: flag,
  statuses: list(statusSample),
  /** The statuses of a simulated reference system, read from its memory. No verdict depends on them. */
  inspected: list(statusSample).optional(),
  processes: list(processEvent),
  logs: logs.optional(),
  /** Only in real time. */
  host: host.optional(),
});

export type Observations = z.infer<typeof schema>;
export type Guarantees = z.infer<typeof guaranteesSchema>;
export type RepeatedRequest = z.infer<typeof repeatedRequest>;
export type StatusSample = z.infer<typeof statusSample>;
export type ProcessEvent = z.infer<typeof processEvent>;
export type ExitFault = z.infer<typeof exitFault>;
export type ExitUnderFault = z.infer<typeof exitUnderFault>;
export type LogSearch = z.infer<typeof logs>;
export type LogMatch = LogSearch['matches'][number];
export type HostSample = z.infer<typeof hostSample>;
export type HostObservations = z.infer<typeof host>;
export type Incident = z.infer<typeof incident>;
export type MinorityTest = z.infer<typeof minorityTest>;
export type NodeRepair = z.infer<typeof nodeRepair>;
export type RunNote = Observations['notes'][number];
export type NodeSighting = Observations['leaders'][number];

/** The first incident of the first of these kinds that occurred. */
export function incidentIn<Kind extends Incident['kind']>(
  { incidents }: Pick<Observations, 'incidents'>,
  ...kinds: readonly Kind[]
): (Incident & { readonly kind: Kind }) | undefined {
  return kinds.flatMap((kind) => incidents.filter((one): one is Incident & { kind: Kind } => one.kind === kind))[0];
}

/** A node may buffer what it cannot write, or trust a damaged length. An OOM kill is then no limit of the host. */
export const mayExhaustMemory = (faults: readonly ExitFault[]): boolean =>
  faults.some(({ kind }) => kind === 'disk' || kind === 'damaged-files');

export const nodeByOperation = (byNode: z.infer<typeof operationsByNode>): Map<number, string> =>
  new Map(Object.entries(byNode).flatMap(([node, indexes]) => indexes.map((index) => [index, node])));

export const writeObservations = (directory: string, observations: Observations): Promise<void> =>
  writeFileAtomic(join(directory, files.observations), `${JSON.stringify(observations)}\n`);

export async function observationsIn(directory: string): Promise<Observations | undefined> {
  const read = await readObservations(directory);
  return read.ok ? read.record : undefined;
}

export const readObservations = (directory: string): Promise<ReadResult<Observations>> =>
  readRecord(join(directory, files.observations), 'observations', schema);
