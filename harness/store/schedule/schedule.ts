/**
 * A run as data: its request, the actions on the cluster, and the client operations. A schedule can be replayed, and
 * stays valid when parts of it are removed.
 *
 * All times are milliseconds since the start of the load, with nanosecond precision.
 */

import { z } from 'zod';
import type { Value } from '../../../checkers/history/operation.ts';
import { type Action, actionKinds, type Span } from '../../../nemesis/actions/action.ts';
import { ms, node } from '../../../nemesis/actions/definition.ts';
import { compilePattern } from '../../../nemesis/fault-list.ts';
import type { AwaitedElection, RecordedStep } from '../../../nemesis/step.ts';
import { type RecordedTrigger, triggerAims } from '../../../nemesis/trigger.ts';
import { networks, type RunRequest } from '../../config/request.ts';
import type { ClientOperation } from '../../workloads/generator/generator.ts';

/** A client operation, issued at `atMs` or as soon as the client is free. */
export interface ScheduledOperation extends ClientOperation {
  readonly atMs: number;
  /** The worker, counted from 0: its first process in the history has the same number. */
  readonly client: number;
  readonly node: string;
}

export interface Leadership extends Span {
  readonly node: string;
}

/** From the start of the wait until the new leader was seen. */
export type Election = AwaitedElection & Span;

export interface Schedule {
  readonly version: 2;
  readonly request: RunRequest;
  /**
   * The observed leaders over time, starting with the leader at the start of the load. If a replay starts with another
   * leader, the two nodes are swapped. Later leaders matter to a replay only if no action has its `leader`. Empty in
   * leaderless systems.
   */
  readonly leaders: readonly Leadership[];
  /** The elections that steps and scenarios waited for in real time. A replay in real time waits for them too. */
  readonly elections?: readonly Election[];
  /**
   * Whether the progress test follows: on virtual time, a majority must make progress under load without the other
   * nodes. Its actions and operations are recorded too, but a replay derives them from the seed again.
   */
  readonly progressTest: boolean;
  /** Whether clients run the workload's final operations after everything is healed. */
  readonly final: boolean;
  /** The run ends soon after a node has crashed, without recovery and final operations. */
  readonly stopsAtCrash?: true;
  /** The digests of the database servers that ran in the simulation. Other builds may give another history. */
  readonly servers?: readonly { readonly name: string; readonly digest: string }[];
  /** The run did not look for row-level security, which takes virtual time, so its replays must not either. */
  readonly bypassesRowSecurity?: true;
  /** When all faults had ended. Anything still active then is healed. */
  readonly endedMs: number;
  readonly actions: readonly Action[];
  readonly operations: readonly ScheduledOperation[];
}

const trigger = z.strictObject({
  fault: z.string(),
  pattern: z.string().refine((text) => compilePattern(text) instanceof RegExp, 'expected a pattern such as /snapshot/'),
  aim: z.enum(triggerAims),
  injection: z.number().int(),
  node: node.exactOptional(),
  waitedMs: ms,
  delayMs: ms,
} satisfies Record<keyof RecordedTrigger, z.ZodType>);

const step = z.strictObject({
  number: z.int(),
  episode: z.int().exactOptional(),
  name: z.string(),
  seed: z.int(),
  group: z.string().exactOptional(),
} satisfies Record<keyof RecordedStep, z.ZodType>);

const election = z.strictObject({
  candidates: z.array(node),
  leader: node,
  group: z.string().exactOptional(),
  atMs: ms,
  untilMs: ms,
} satisfies Record<keyof Election, z.ZodType>);

const action = z.discriminatedUnion(
  'kind',
  Object.entries(actionKinds).map(([kind, { fields }]) =>
    z.strictObject({
      kind: z.literal(kind),
      ...fields,
      atMs: ms,
      untilMs: ms,
      fault: z.string().exactOptional(),
      leader: node.exactOptional(),
      trigger: trigger.exactOptional(),
      step: step.exactOptional(),
    }),
  ) as never,
) as unknown as z.ZodType<Action>;

const value = z.json() as z.ZodType<Value>;
const operation = z.strictObject({
  atMs: ms,
  client: z.number().int().min(0),
  f: z.string().min(1),
  key: value.exactOptional(),
  value: value.exactOptional(),
  node,
  thinkMs: ms.exactOptional(),
} satisfies Record<keyof ScheduledOperation, z.ZodType>);

export const requestSchema = z.strictObject({
  system: z.string(),
  workload: z.string(),
  nemesis: z.string(),
  at: z.string().exactOptional(),
  hasDrawnFaults: z.literal(true).exactOptional(),
  environment: z.string(),
  network: z.enum(networks).exactOptional(),
  nodes: z.number(),
  concurrency: z.string(),
  rate: z.number(),
  timeLimit: z.string(),
  seed: z.number(),
  bugs: z.array(z.string()),
  options: z.record(z.string(), z.string()),
  isolation: z.string().exactOptional(),
  requestTimeout: z.string().exactOptional(),
  progressWithin: z.string().exactOptional(),
  speed: z.number().exactOptional(),
  failover: z.string().exactOptional(),
  readyWithin: z.string().exactOptional(),
} satisfies Record<keyof RunRequest, z.ZodType>);

export const scheduleSchema: z.ZodType<Schedule> = z.strictObject({
  version: z.literal(2),
  request: requestSchema,
  leaders: z.array(z.strictObject({ node, atMs: ms, untilMs: ms })),
  elections: z.array(election).exactOptional(),
  progressTest: z.boolean(),
  final: z.boolean(),
  stopsAtCrash: z.literal(true).exactOptional(),
  servers: z.array(z.object({ name: z.string(), digest: z.string() })).exactOptional(),
  bypassesRowSecurity: z.literal(true).exactOptional(),
  endedMs: ms,
  actions: z.array(action),
  operations: z.array(operation),
});

/** JSON with a line for each action and each operation. */
export function serialiseSchedule({ actions, operations, ...head }: Schedule): string {
  const lines = (items: readonly unknown[]): string =>
    items.length === 0 ? '[]' : `[\n${items.map((item) => `    ${JSON.stringify(item)}`).join(',\n')}\n  ]`;
  const fields = Object.entries(head).map(([name, value]) => `  "${name}": ${JSON.stringify(value)}`);
  return `{\n${[...fields, `  "actions": ${lines(actions)}`, `  "operations": ${lines(operations)}`].join(',\n')}\n}\n`;
}

/** A schedule without its client operations. */
export type FaultSchedule = Pick<Schedule, 'actions' | 'leaders'>;
