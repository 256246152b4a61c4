import { allLinks } from '../faults/partition-shapes.ts';
import { oneWay } from './context.ts';
import type { Scenario } from './scenario.ts';

/** Slow enough that no timer makes the leader step down before it hears from its successor. */
const clockRate = 0.02;
/** Far longer than a heartbeat interval, so that messages on different connections arrive in any order. */
const jitterMs = 1500;
const electionMs = 10_000;

/**
 * A leader must step down on any message of a higher term (Raft 5.1), before it accepts another write. Here it gets a
 * random subset of its successor's first messages while it still has clients. The successor is then replaced, because
 * it would overwrite the leader's log from the start of its term, whereas a later leader keeps what seems to match.
 */
export const lingeringLeader: Scenario = {
  name: 'lingering-leader',
  summary:
    "a leader with a slow clock gets only some of its successor's first messages, and then follows a third leader",
  sizes: [3],
  needs: ['partitioning', 'linkQualities', 'clocks'],
  combines: ['partition', 'link', 'clock'],
  stepsMs: 7000,
  observeMs: 600,

  async steps(context) {
    const [leader, one, other] = context.cast as [string, string, string];
    const inbound = [oneWay(one, leader), oneWay(other, leader)];
    await context.setClockRate(leader, clockRate);
    await context.connectOnly([...allLinks([one, other]), ...inbound]);
    await context.shape(inbound, { jitterMs });
    const successor = await context.waitForLeader([one, other], electionMs);
    const third = successor === one ? other : one;
    await context.sleep(0.4 * jitterMs, 0.6 * jitterMs);
    await context.connectOnly(allLinks([one, other]));
    // The successor's log must grow beyond the leader's, which has taken writes throughout the election.
    await context.sleep(4000, 5000);
    await context.unshape();
    await context.setClockRate(leader, 1);
    await context.connectOnly(allLinks([leader, third]));
    const next = await context.waitForLeader([leader, third], electionMs);
    return `${leader} got only some messages from its successor ${successor}, and ${next} is now the leader`;
  },
};
