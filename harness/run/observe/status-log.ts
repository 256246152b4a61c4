import type { Health, NodeStatus, Statuses } from '../../../system-under-test/contract/health.ts';
import type { NodeSighting, StatusSample } from '../../store/observations.ts';
import { crypto } from '../../support/builtins.ts';
import { nsPerSecond } from '../../support/time.ts';
import type { Interval } from '../availability/periods.ts';
import { rivalClaimsIn } from '../verdict/leaders.ts';
import { divergenceIn } from '../verdict/replicas.ts';

/** Beyond this, every other sample of the older half is discarded, except for the evidence of a conflict. */
export const maxStatusSamples = 20_000;
const maxKeptRivals = 100;

/** What the nodes reported, from the moment at which the cluster was ready. */
export class StatusLog {
  /** The first leader of each group, and each change. */
  readonly leaders: NodeSighting[] = [];
  #samples: StatusSample[] = [];
  /** By node, the samples of its last response. */
  readonly #lastSamples = new Map<string, StatusSample[]>();
  readonly #latest = new Map<string, NodeStatus | undefined>();
  readonly #applied = new Map<string, { readonly index: number; readonly atNs: number }>();
  /** By group. */
  readonly #leaderTerms = new Map<string | undefined, number | undefined>();

  get samples(): readonly StatusSample[] {
    return this.#samples;
  }

  get hasIndexes(): boolean {
    return this.#applied.size > 0;
  }

  record(health: Health, node: string, status: NodeStatus | undefined, interval: Interval): void {
    const previous = this.#lastSamples.get(node) ?? [];
    const samples = samplesOf(health, node, status, interval).map((sample) => {
      const same = previous.find((earlier) => isSameStatus(earlier, sample));
      if (same !== undefined) return extend(same, sample);
      this.#samples.push(sample);
      return sample;
    });
    this.#lastSamples.set(node, samples);
    if (this.#samples.length > maxStatusSamples) this.#thinOut();

    const index = status?.applied;
    if (index !== undefined && index !== this.#applied.get(node)?.index)
      this.#applied.set(node, { index, atNs: interval.fromNs });
    this.#latest.set(node, status);
    if (status !== undefined && health.roles?.leader?.(this.#latest).includes(node))
      this.#recordLeader(node, status, interval.fromNs);
  }

  /** The nodes that are behind the others of their group in `statuses`, and have applied nothing for a second. */
  stoppedIn(statuses: Statuses, nowNs: number): NodeSighting[] {
    const isBehind = (own: NodeStatus | undefined, index: number): boolean =>
      own !== undefined &&
      [...statuses.values()].some((one) => one?.group === own.group && (one?.applied ?? 0) > index);
    return [...this.#applied]
      .filter(([node, { index, atNs }]) => isBehind(statuses.get(node), index) && nowNs - atNs >= nsPerSecond)
      .map(([node, { atNs }]) => ({ node, atNs }))
      .sort((a, b) => a.atNs - b.atNs);
  }

  #recordLeader(node: string, { term, group }: NodeStatus, atNs: number): void {
    const lastTerm = this.#leaderTerms.get(group);
    // A deposed leader may be the only one to claim the role for a moment.
    const isDeposed = (term ?? 0) < (lastTerm ?? 0);
    const last = this.leaders.findLast((leader) => leader.group === group);
    if (isDeposed || (last?.node === node && lastTerm === term)) return;
    const sighting = { node, atNs: Math.max(atNs, this.leaders.at(-1)?.atNs ?? 0) };
    this.leaders.push(group === undefined ? sighting : { ...sighting, group });
    this.#leaderTerms.set(group, term);
  }

  #thinOut(): void {
    const samples = this.#samples;
    const rivals = rivalClaimsIn(samples).slice(0, maxKeptRivals).flat();
    const kept = new Set([
      ...(divergenceIn(samples) ?? []),
      ...rivals.flatMap(({ first, last, next }) => [first, last, next]),
      ...[...this.#lastSamples.values()].flat(),
    ]);
    for (const own of Map.groupBy(samples, ({ node, group }) => `${node} ${group}`).values())
      for (const [at, sample] of own.entries()) if (at % 2 === 0 || at > own.length / 2) kept.add(sample);
    this.#samples = samples.filter((sample) => kept.has(sample));
  }
}

function extend(sample: StatusSample, { fromNs, toNs }: Interval): StatusSample {
  // Only the claims of leaders need these bounds.
  if (sample.leads) {
    sample.firstResponseNs ??= sample.toNs;
    sample.lastRequestNs = fromNs;
  }
  return Object.assign(sample, { toNs, count: sample.count + 1 });
}

const statusFields = ['isSilent', 'group', 'leads', 'term', 'applied', 'digest'] as const;
const isSameStatus = (a: StatusSample, b: StatusSample): boolean => statusFields.every((name) => a[name] === b[name]);

/** One sample for each replica on the node. */
export function samplesOf(
  health: Health,
  node: string,
  status: NodeStatus | undefined,
  { fromNs, toNs }: Interval,
): StatusSample[] {
  const common = { node, fromNs, toNs, count: 1 };
  if (status === undefined) return [{ ...common, isSilent: true }];
  return (health.replicas?.(status) ?? []).map(({ group, role, term, applied, digest }) => ({
    ...common,
    group,
    leads: role === 'leader' || undefined,
    term: Number.isFinite(term) ? term : undefined,
    applied,
    digest: digest && shortened(digest),
  }));
}

const maxDigestLength = 128;

/** A system may report its whole state as the digest. */
const shortened = (digest: string): string =>
  digest.length > maxDigestLength ? `sha256:${crypto().createHash('sha256').update(digest).digest('hex')}` : digest;
