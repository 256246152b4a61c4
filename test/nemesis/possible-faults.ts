import type { Fault } from '../../nemesis/fault.ts';
import { choose, parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

/** The faults of a `--nemesis` that the fake cluster supports. */
export function possibleFaults(text: string): readonly Fault[] {
  const nemesis = parseNemesis(text);
  const choice = nemesis.kind === 'unknown' ? nemesis : choose(nemesis, new FakeCluster(new VirtualTime()));
  if (choice.kind !== 'chosen') throw new Error(choice.why);
  return choice.faults;
}
