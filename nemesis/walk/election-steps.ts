/**
 * The steps of a random walk that pass an election's messages one hop at a time. Their links are open in one direction,
 * and then in the other, so the step can stop between a request and its reply without knowing the protocol.
 */
import type { NodeName } from '../cluster.ts';
import { smallestMajority } from '../faults/targets.ts';
import { intBetween } from '../random.ts';
import type { Walker } from './walker.ts';

const maxElectionUnits = 4;
/** Shorter than an election timeout, so that a candidate still waits for its replies. */
const maxHoldUnits = 0.25;
/** Enough for a new leader to find where the logs match, and to commit. */
const maxRoundTrips = 8;

/** Moves messages between some nodes and their voters. All other links are cut. */
class Relay {
  readonly #walker: Walker;
  readonly #hopMs: number;

  constructor(walker: Walker) {
    this.#walker = walker;
    this.#hopMs = walker.spanMs(0.05, 0.1);
  }

  async pass(senders: readonly NodeName[], receivers: readonly NodeName[], forMs = this.#hopMs): Promise<void> {
    await this.#walker.connect(({ from, to }) => senders.includes(from) && receivers.includes(to));
    await this.#walker.context().sleep(forMs);
  }

  /** Favors the first node, but accepts any winner, whose first messages are then held. Returns the other nodes. */
  async elect(group: readonly NodeName[]): Promise<NodeName[] | undefined> {
    const walker = this.#walker;
    const { time } = walker.stage;
    const favorite = group.slice(0, 1);
    const voters = group.slice(1);
    const endMs = time.nowMs() + maxElectionUnits * walker.unitMs;
    for (let isOutward = true; time.nowMs() < endMs; isOutward = !isOutward) {
      await (isOutward ? this.pass(favorite, voters, maxHoldUnits * walker.unitMs) : this.pass(voters, favorite));
      if ((await walker.findLeader()) && group.includes(walker.leader))
        return group.filter((node) => node !== walker.leader);
    }
    return undefined;
  }

  /** Stops early once a client's write is acknowledged, so the voters have no more than that needed. */
  async replicate(leaders: readonly NodeName[], voters: readonly NodeName[], roundTrips: number): Promise<void> {
    const hasAcknowledged = this.#walker.watchWrites();
    for (let trip = 0; trip < roundTrips && !hasAcknowledged(); trip++) {
      await this.pass(leaders, voters);
      await this.pass(voters, leaders);
    }
  }
}

const majorityOfFollowers = (walker: Walker): NodeName[] =>
  walker.followers().slice(0, smallestMajority(walker.nodes.length));

/**
 * Two nodes lead in turn with the same voters, and never hear from each other. Each leaves a log that conflicts with the
 * other's, and is cut off before its first message, after a few, or at its first acknowledgement.
 */
export async function alternateLeaders(walker: Walker): Promise<void> {
  await walker.rejoin();
  const { leader: first, random } = walker;
  const relay = new Relay(walker);
  const group = majorityOfFollowers(walker);
  const tripsOfSecond = walker.chance(0.5) ? 0 : maxRoundTrips;
  const tripsOfThird = walker.chance(0.7) ? maxRoundTrips : intBetween(random, 1, 4);
  // The followers still forward writes to it.
  await walker.connect(({ from }) => from !== first);
  await walker.sleep(0.2, 0.5);

  const voters = await relay.elect(group);
  if (voters === undefined) return;
  const second = walker.leader;
  // The first leader learns that it is deposed, so its election timer starts before those of the voters.
  await relay.replicate([second, first], voters, tripsOfSecond);

  const laterVoters = await relay.elect([first, ...voters]);
  if (laterVoters === undefined) return;
  await relay.replicate([walker.leader], laterVoters, tripsOfThird);

  await walker.favor(second, laterVoters);
  await walker.untilAcknowledged(maxElectionUnits);
}

/** A candidate gets its votes only after another leader has acknowledged writes, and it may be in a later term by then. */
export async function deliverVotesLate(walker: Walker): Promise<void> {
  await walker.rejoin();
  const relay = new Relay(walker);
  const [candidate = walker.leader, ...voters] = walker.followers();
  const allowsPreVote = walker.chance(0.4);
  const term = await walker.term();
  // Its election timer starts first, and its log does not fall behind.
  await walker.quiesce(0.8);
  await walker.split([candidate]);
  await walker.sleep(0.3, 0.5);
  await relay.pass([candidate], voters, 0);
  // Many systems report no status while they have no leader, so the new term may not show.
  const isInNewTerm = await walker.until(async () => (await walker.term()) > term, 1);
  if (!isInNewTerm && allowsPreVote) await relay.pass(voters, [candidate]);
  await relay.pass([candidate], voters);

  await walker.split([candidate]);
  await walker.untilAcknowledged(maxElectionUnits);
  await walker.sleep(0.5, 2);
  await walker.connect(({ from, to }) => from !== candidate && (to !== candidate || voters.includes(from)));
  await walker.sleep(0.05, 0.2);
  await walker.split([]);
  await walker.sleep(0.3, 1);
}

/** The voters restart before they hear from the winner. A node that has missed the election then asks for their votes. */
export async function restartVoters(walker: Walker): Promise<void> {
  if (!walker.has('partition')) throw new Error('the fault partition is not possible here');
  await walker.rejoin();
  const { leader: rival } = walker;
  const relay = new Relay(walker);
  const group = majorityOfFollowers(walker);
  // With equal logs, any node can be elected.
  await walker.quiesce(0.4);
  await walker.split([rival]);
  await walker.context().kill(rival);

  const voters = await relay.elect(group);
  const supporters = walker.nodes.filter((node) => node !== rival && node !== walker.leader);
  await walker.connect(() => false);
  await walker.context().kill(...(voters ?? []));
  await walker.context().start(rival);
  if (voters === undefined) return;
  // The rival's election timer starts first.
  await walker.sleep(0.2, 0.45);
  await walker.context().start(...voters);
  await walker.favor(rival, supporters);
  await walker.untilAcknowledged(maxElectionUnits);
  await walker.sleep(0.1, 0.5);
  await walker.split([]);
  await walker.sleep(0.3, 1);
}
