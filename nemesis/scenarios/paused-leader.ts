import { oneWay, star } from './context.ts';
import type { Scenario } from './scenario.ts';

/** A few heartbeat rounds, whose responses are delayed. */
const roundsMs = 120;

/**
 * A leader is paused while a successor is elected and acknowledges writes. It then resumes and receives responses that
 * were sent before the pause. They do not prove that it is still the leader (Raft dissertation 6.4; etcd issue 20418).
 */
export const pausedLeader: Scenario = {
  name: 'paused-leader',
  summary: 'a leader is paused while its successor is elected, and then gets late responses to its old requests',
  sizes: [3],
  needs: ['partitioning', 'processes'],
  stepsMs: 2500,
  observeMs: 600,

  async steps(context) {
    const [leader, ...others] = context.cast as [string, string, string];
    const [one, other] = others;
    await context.connectOnly([...others.map((follower) => oneWay(leader, follower)), ...star(one, [other])]);
    await context.sleep(roundsMs);
    await context.pause(leader);
    await context.connectOnly(star(one, [other]));
    const successor = await context.waitForLeader(others, 3000);
    const follower = successor === one ? other : one;
    await context.sleep(50, 150);
    await context.connectOnly([oneWay(follower, leader), ...star(one, [other])]);
    await context.resume(leader);
    await context.sleep(300);
    return `${leader} resumed after ${successor} had been elected, and received old responses from ${follower}`;
  },
};
