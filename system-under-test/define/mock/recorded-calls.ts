/** How the harness fetches the calls of a mock, without fetching any twice. */
import type { MockCall } from '../../contract/role-state.ts';
import type { Role } from '../../contract/topology.ts';
import { describeResponse } from '../excerpt.ts';

/** Takes `run` and `from`, the number of calls that the reader has of that run. */
export const callsPath = '/__faultline/calls';

/** Takes `keep`: forgets the later calls with their idempotency keys and webhooks, and holds new webhooks back. */
export const rewindPath = '/__faultline/rewind';
/** Sends the webhooks that were held back, and holds no more. */
export const resumePath = '/__faultline/resume';
/** Responds with the webhooks that were held back. The caller sends them in place of the mock. */
export const takePath = '/__faultline/take';

export interface CallsPage {
  readonly run: string;
  /** The index of the first call: 0 if the reader's calls are from another run. */
  readonly from: number;
  readonly calls: readonly MockCall[];
  readonly total: number;
}

/** One system object may serve several runs at once, and a later run may get the same port. */
const maxCachedRuns = 16;

export function callsReader(role: string): NonNullable<Role['recordedCalls']> {
  const cache = new Map<string, Pick<CallsPage, 'run' | 'calls'>>();
  return async (endpoint, send) => {
    const address = `${endpoint.host}:${endpoint.port}`;
    let { run, calls } = cache.get(address) ?? { run: '', calls: [] };
    for (let total = Number.POSITIVE_INFINITY; calls.length < total; ) {
      const path = `${callsPath}?run=${encodeURIComponent(run)}&from=${calls.length}`;
      const response = await send(endpoint, { method: 'GET', path });
      if (response === undefined) throw new Error(`mock '${role}' did not respond`);
      if (response.status !== 200 || response.body === undefined)
        throw new Error(`mock '${role}': expected its calls, got ${describeResponse(response)}`);
      const page = response.body as unknown as CallsPage;
      calls = page.from === 0 ? page.calls : [...calls, ...page.calls];
      total = Math.min(total, page.total);
      run = page.run;
      cache.delete(address);
      cache.set(address, { run, calls });
    }
    if (cache.size > maxCachedRuns) cache.delete(cache.keys().next().value!);
    return calls;
  };
}
