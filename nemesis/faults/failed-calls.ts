import type { DiskErrors, NodeName } from '../cluster.ts';
import { type Evidence, proven, type Stage, unmeasurable } from '../fault.ts';

const timeoutMs = 2000;
const pollIntervalMs = 50;
const maxShown = 2;

/** The evidence of a disk that returns the error `code`: calls of the nodes that have received it. */
export async function untilCallsFail(
  { time, signal }: Stage,
  nodes: readonly NodeName[],
  code: string,
  failedCallsOf: DiskErrors['failedCalls'],
): Promise<Evidence> {
  const deadlineMs = time.nowMs() + timeoutMs;
  for (;;) {
    await time.sleep(pollIntervalMs, signal);
    const all = await Promise.all(
      nodes.map(async (node) => [node, (await failedCallsOf(node)).slice(0, maxShown)] as const),
    );
    const hit = all.filter(([, calls]) => calls.length > 0);
    const measured = { failedCalls: Object.fromEntries(all) };
    if (hit.length > 0)
      return proven(hit.map(([node, calls]) => `${node} got ${code} from: ${calls.join(', ')}`).join('; '), measured);
    if (signal.aborted || time.nowMs() >= deadlineMs)
      return unmeasurable(`no call of ${nodes.join(', ')} on its directory got ${code}`, measured);
  }
}
