/** The fields that jepsen.tests.kafka adds to its events. */
const fields: ReadonlySet<string> = new Set(['seek-to-beginning?', 'rebalance-log', 'poll-ms', 'unseen']);

const operations: ReadonlySet<unknown> = new Set(['send', 'poll', 'txn', 'assign', 'subscribe']);

export const isKafkaField = (field: string, f: unknown): boolean => operations.has(f) && fields.has(field);

/** The values of `result` that record how a consumer's position changed. */
export const consumerResults = { seek: 'seek-to-beginning', rebalance: 'rebalanced' } as const;

/** Copies an event. A history has no columns for these fields, so a seek or a rebalance becomes the `result`. */
export function withKafkaField(event: Record<string, unknown>, field: string): Record<string, unknown> {
  const content = event[field];
  if (event.type === 'ok' && event.result === undefined) {
    if (field === 'seek-to-beginning?' && content === true) return { ...event, result: consumerResults.seek };
    if (field === 'rebalance-log' && Array.isArray(content) && content.length > 0)
      return { ...event, result: consumerResults.rebalance };
  }
  return { ...event };
}
