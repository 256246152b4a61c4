import { oneWay, ScenarioMissed, star } from './context.ts';
import type { Scenario } from './scenario.ts';

/**
 * A follower sends a ReadIndex request, gets no response, and retries with the same request id. Reads that reached the
 * leader in between are queued ahead of the retry, so late responses to the first request's heartbeats appear to
 * confirm them too, although a successor has since acknowledged writes (etcd issue 20418).
 */
export const readIndexRetry: Scenario = {
  name: 'read-index-retry',
  summary: 'a deposed leader gets a retried ReadIndex request, and counts late responses to the first one',
  sizes: [5],
  needs: ['partitioning', 'processes'],
  stepsMs: 2500,
  observeMs: 300,

  async steps(context) {
    const [leader, ally, requester, one, other] = context.cast as [string, string, string, string, string];
    const rivals = [requester, one, other];
    const toAlly = oneWay(leader, ally);
    const toOneAndOther = [oneWay(leader, one), oneWay(leader, other)];
    const amongRivals = [...star(requester, [one]), ...star(other, [requester, one])];
    const amongAllies = star(leader, [ally]);

    // The request reaches the leader. All followers receive its heartbeats, but their responses are delayed.
    await context.connectOnly([
      toAlly,
      oneWay(leader, requester),
      ...toOneAndOther,
      oneWay(requester, leader),
      ...amongRivals,
    ]);
    await context.sleep(40);
    await context.connectOnly([toAlly, ...toOneAndOther, ...amongRivals]);
    // The ally's response confirms the request, but the confirmation does not reach the requester.
    await context.connectOnly([...amongAllies, ...toOneAndOther, ...amongRivals]);
    await context.sleep(80);

    await context.pause(leader, ally);
    await context.connectOnly([...amongAllies, ...amongRivals]);
    const successor = await context.waitForLeader(rivals, 4000);
    if (successor === requester) throw new ScenarioMissed('the requesting follower was elected');
    const witness = successor === one ? other : one;
    await context.sleep(300, 600);

    // The old leader receives one late response, then the retried request, then the other responses.
    await context.resume(leader, ally);
    await context.sleep(20);
    await context.connectOnly([...amongAllies, ...amongRivals, oneWay(witness, leader)]);
    await context.sleep(30);
    await context.connectOnly([...amongAllies, ...amongRivals, oneWay(witness, leader), oneWay(requester, leader)]);
    await context.sleep(20);
    await context.connectOnly([...amongAllies, ...amongRivals, ...rivals.map((rival) => oneWay(rival, leader))]);
    await context.sleep(100);
    return `${leader} got a retry from ${requester} after ${successor} had been elected, and received late responses`;
  },
};
