/** The statements of an execution as plain data. Nothing in them is redacted. */
import type { Protocol, Reply, Statement } from '../../databases/statements/exchange.ts';
import type { Execution } from '../execution.ts';
import type { Step } from '../step.ts';

export interface Move extends Statement, Pick<Step, 'role' | 'kind' | 'shape'> {
  /** Its index in the lines of the evidence. */
  readonly line: number;
  readonly lane: number;
  readonly protocol: Protocol;
  /** As `role/name`. Like `kind`, these cover the whole batch. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Of a batch, only the last statement has one. */
  readonly reply?: Reply | undefined;
  readonly enqueues: boolean;
}

export const movesOf = ({ transcript: { sent } }: Execution): Move[] =>
  sent.map(({ line, lane, step, statement }, at) => ({
    line,
    lane,
    text: statement.text,
    parameters: statement.parameters,
    role: step.role,
    kind: step.kind,
    shape: step.shape,
    protocol: step.exchange.connection.protocol,
    reads: [...step.access.reads],
    writes: [...step.access.writes],
    reply: sent[at + 1]?.step === step ? undefined : step.exchange.reply,
    enqueues: step.queue?.use === 'enqueue',
  }));
