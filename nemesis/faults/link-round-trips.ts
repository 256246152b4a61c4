/**
 * Evidence of delay, jitter, loss and limited bandwidth: end-to-end round-trip times over the degraded links, before
 * and after.
 */
import { capabilityOf } from '../capability.ts';
import { type Link, type LinkProbe, retransmissionMs } from '../cluster.ts';
import { type Evidence, proven, type Stage, unmeasurable, unproven } from '../fault.ts';
import { linksIn } from './link-scope.ts';
import { type LinkTarget, linksOf, type StreamDefect } from './link-target.ts';

type Target = LinkTarget<StreamDefect>;

/** A probe that takes this long was retransmitted. */
const lossMs = 0.75 * retransmissionMs;
/**
 * The number of replies that should reveal each defect. At 10% loss, 50 probes all miss it with probability 0.9^50 =
 * 0.5%.
 */
const repliesNeeded: Readonly<Record<StreamDefect, number>> = { delay: 1, jitter: 12, loss: 50, bandwidth: 1 };
const timeoutMs = 2000;
const pollIntervalMs = 200;
const minBaselineRounds = 5;
const maxHealRounds = 5;

export async function verifyByRoundTrips(stage: Stage, target: Target, shape: () => Promise<void>): Promise<Evidence> {
  const before = await probeBaseline(stage, target, payloadOf(target));
  await shape();
  return evaluate(target, before, await probeUntilSeen(stage, target));
}

/** The links are healed once their round-trip times no longer show the defect. */
export async function verifyHealByRoundTrips(stage: Stage, target: Target): Promise<Evidence> {
  const capability = capabilityOf(stage.cluster, 'linkQualities');
  const needed = target.defect === 'loss' && !capability.isSimulated?.() ? repliesToRuleOut(target.loss) : 1;
  // A busy host only ever makes a probe slower, so a slow round is repeated.
  for (let round = 1; ; round++) {
    const evidence = evaluateHeal(target, await probeHealed(stage, target, needed), needed);
    if (evidence.proven || evidence.unmeasurable || round === maxHealRounds) return evidence;
  }
}

/** Most probes are fast on a lossy link too. This many are all fast with a probability of 0.5%. */
const repliesToRuleOut = (loss = 0.1): number =>
  Math.max(1, Math.min(repliesNeeded.loss, Math.ceil(Math.log(0.005) / Math.log(1 - loss))));

/** Probes the links that reply, until `needed` replies have arrived or one of them shows the defect. */
async function probeHealed({ cluster, signal }: Stage, target: Target, needed: number): Promise<number[]> {
  const probes: LinkProbe[] = [];
  let links = linksOf(target);
  for (;;) {
    const round = await capabilityOf(cluster, 'linkQualities').probe(links, payloadOf(target));
    probes.push(...round);
    links = replyingIn(round);
    const times = roundTrips(probes);
    if (links.length === 0 || times.length >= needed || showsDefect(target, times) || signal.aborted) return times;
  }
}

const replyingIn = (round: readonly LinkProbe[]): Link[] =>
  round.filter((probe) => probe.roundTripMs !== undefined).map((probe) => probe.link);

function evaluateHeal(target: Target, times: readonly number[], needed: number): Evidence {
  const measured = { answers: times.length, medianMs: median(times), mostMs: times.at(-1) ?? null };
  if (times.length === 0) return unmeasurable('no probe over the links got a reply', measured);
  const what = `round trips of ${times[0]} to ${times.at(-1)} ms over the healed links`;
  if (target.defect === 'loss') {
    if (showsDefect(target, times)) return unproven(what, measured);
    return times.length < needed ? unmeasurable(`${what}: too few samples`, measured) : proven(what, measured);
  }
  const thresholdMs = target.defect === 'bandwidth' ? 200 : (target.delayMs ?? 0);
  // The base delay under jitter is so short that a busy host reaches it anyway, so check the spread instead.
  const healed = (times[0] ?? 0) < thresholdMs || (target.defect === 'jitter' && !showsDefect(target, times));
  return healed ? proven(what, measured) : unproven(what, measured);
}

/** A payload that takes 200 ms at this bandwidth. */
const payloadOf = ({ bytesPerSecond }: Target): number =>
  bytesPerSecond === undefined ? 0 : Math.round(bytesPerSecond / 5);

/**
 * Measures the baseline on all links, since the target links may be silent for another reason. Retries while the
 * baseline already shows the defect, because a busy host is usually slow only briefly. Links that stay slow
 * until the timeout were already slow before the fault.
 */
async function probeBaseline({ cluster, time, signal }: Stage, target: Target, payload: number): Promise<LinkProbe[]> {
  const deadlineMs = time.nowMs() + timeoutMs;
  for (let round = 1; ; round++) {
    const probes = await capabilityOf(cluster, 'linkQualities').probe(linksIn(cluster), payload);
    const times = roundTrips(probes);
    if (signal.aborted || (times.length > 0 && !showsDefect(target, times))) return [...probes];
    if (round < minBaselineRounds) continue;
    if (times.length === 0 || time.nowMs() >= deadlineMs) return [...probes];
    await time.sleep(pollIntervalMs, signal);
  }
}

/** Probes until the defect shows, enough replies have arrived to rule it out, or the timeout expires. */
async function probeUntilSeen({ cluster, time, signal }: Stage, target: Target): Promise<LinkProbe[]> {
  const capability = capabilityOf(cluster, 'linkQualities');
  const deadlineMs = time.nowMs() + timeoutMs;
  const probes: LinkProbe[] = [];
  let links = linksOf(target);
  for (;;) {
    const round = await capability.probe(links, payloadOf(target));
    probes.push(...round);
    const times = roundTrips(probes);
    if (times.length >= repliesNeeded[target.defect] || showsDefect(target, times)) return probes;
    if (signal.aborted || time.nowMs() >= deadlineMs) return probes;
    // Skip links that another fault has silenced, since they delay every round. If all are silent, retry them all.
    const replying = replyingIn(round);
    links = replying.length > 0 ? replying : linksOf(target);
    if (replying.length === 0) await time.sleep(pollIntervalMs, signal);
  }
}

function evaluate(target: Target, before: readonly LinkProbe[], after: readonly LinkProbe[]): Evidence {
  const fast = roundTrips(before);
  const slow = roundTrips(after);
  const measured = {
    before: { answers: fast.length, medianMs: median(fast) },
    after: { answers: slow.length, leastMs: slow[0] ?? null, medianMs: median(slow), mostMs: slow.at(-1) ?? null },
  };
  if (slow.length === 0) return unmeasurable('no probe over the degraded links got a reply in time', measured);
  const what =
    `${slow.length} round trips of ${slow[0]} to ${slow.at(-1)} ms over the degraded links, ` +
    `median ${median(slow)}; ${median(fast) ?? 'unknown'} before`;
  // Links that are slow on a busy host prove nothing: the evidence is the difference from the baseline.
  if (fast.length === 0 || showsDefect(target, fast))
    return unmeasurable(`${what}: no clear difference from the baseline`, measured);
  if (showsDefect(target, slow)) return proven(what, measured);
  if (slow.length < repliesNeeded[target.defect]) return unmeasurable(`${what}: too few samples`, measured);
  return unproven(`${what}: not as requested`, measured);
}

/** Whether these sorted round-trip times show the defect. */
function showsDefect(target: Target, sorted: readonly number[]): boolean {
  const minMs = sorted[0] ?? 0;
  const maxMs = sorted.at(-1) ?? 0;
  switch (target.defect) {
    case 'delay':
      return minMs >= (target.delayMs ?? 0);
    case 'jitter':
      return minMs >= (target.delayMs ?? 0) && maxMs - minMs >= 0.25 * (target.jitterMs ?? 0);
    case 'loss':
      return maxMs >= lossMs;
    case 'bandwidth':
      return minMs >= (1000 * payloadOf(target)) / (target.bytesPerSecond ?? 1);
    default:
      return target.defect satisfies never;
  }
}

const roundTrips = (probes: readonly LinkProbe[]): number[] =>
  probes
    .flatMap((probe) => (probe.roundTripMs === undefined ? [] : [Math.round(probe.roundTripMs * 10) / 10]))
    .sort((a, b) => a - b);

const median = (sorted: readonly number[]): number | null => sorted[Math.floor(sorted.length / 2)] ?? null;
