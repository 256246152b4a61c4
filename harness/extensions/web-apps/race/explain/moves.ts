/** The statements of an execution as plain data. Nothing in them is redacted. */
import type { Protocol, Reply, Statement } from '../../databases/statements/exchange.ts';
import type { Execution } from '../execution/execution.ts';
import type { SentStatement } from '../execution/transcript.ts';
import type { Step } from '../traffic/step.ts';

export interface Move
  extends Statement,
    Pick<Step, 'role' | 'kind' | 'shape'>,
    Pick<SentStatement, 'line' | 'repliedAt' | 'lane' | 'isInTransaction'> {
  readonly protocol: Protocol;
  /** As `role/name`. Like `kind`, these cover the whole batch. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Of a batch, only the last statement has one. */
  readonly reply?: Reply | undefined;
  readonly enqueues: boolean;
  /** The statement that ended its transaction. */
  readonly end?: { readonly line: number; readonly isRollback: boolean } | undefined;
}

export const movesOf = ({ transcript: { sent } }: Execution): Move[] =>
  sent.map(({ line, repliedAt, lane, step, statement, isInTransaction }, at) => ({
    line,
    repliedAt,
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
    isInTransaction,
    end: isInTransaction ? endOf(step, sent.slice(at + 1)) : undefined,
  }));

function endOf({ exchange }: Step, later: readonly SentStatement[]): Move['end'] {
  const last = later.find(
    ({ step, isInTransaction }) => step.exchange.connection === exchange.connection && !isInTransaction,
  );
  if (last?.step.kind !== 'end') return undefined;
  const reply = last.step.exchange.reply;
  // PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK.
  return {
    line: last.line,
    isRollback: last.step.verb === 'rollback' || reply?.summary === 'ROLLBACK' || reply?.isError === true,
  };
}
