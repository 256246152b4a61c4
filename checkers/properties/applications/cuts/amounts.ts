import { type Cut, channelOf, channelsIn, inTransitIn, receivedIn, sentIn } from './cut.ts';

interface ChannelIndex {
  readonly numbers: Float64Array;
  /** Prefix sums of the amounts, indexed like `numbers`. */
  readonly prefixSums: readonly bigint[];
}

/** The payment amounts reported by clients or snapshots. */
export class PaymentAmounts {
  readonly #amounts = new Map<string, Map<number, number>>();
  readonly #sorted = new Map<string, ChannelIndex>();

  /** Records an amount. Returns the previously recorded amount if it differs. */
  record(from: string, to: string, number: number, amount: number): number | undefined {
    const channel = channelOf(from, to);
    const known = this.#amounts.get(channel) ?? new Map<number, number>();
    this.#amounts.set(channel, known);
    const before = known.get(number) ?? amount;
    known.set(number, before);
    return before === amount ? undefined : before;
  }

  /** The sum of the payments numbered in (`after`, `last`]; `undefined` if any amount is unknown. */
  sum(from: string, to: string, after: number, last: number): bigint | undefined {
    if (last < after) {
      const sum = this.sum(from, to, last, after);
      return sum === undefined ? undefined : -sum;
    }
    const { numbers, prefixSums } = this.#known(channelOf(from, to));
    const begin = upperBound(numbers, after);
    const end = upperBound(numbers, last);
    return end - begin === last - after ? prefixSums[end]! - prefixSums[begin]! : undefined;
  }

  #known(channel: string): ChannelIndex {
    const known = this.#sorted.get(channel);
    if (known !== undefined) return known;
    const amounts = [...(this.#amounts.get(channel) ?? [])].sort(([a], [b]) => a - b);
    const prefixSums = [0n];
    for (const [, amount] of amounts) prefixSums.push(prefixSums.at(-1)! + BigInt(amount));
    const sorted = { numbers: Float64Array.from(amounts, ([number]) => number), prefixSums };
    this.#sorted.set(channel, sorted);
    return sorted;
  }
}

/** The index of the first element greater than `number`. */
function upperBound(numbers: Float64Array, number: number): number {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numbers[middle]! > number) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The sum of all balances and all payments in transit. */
export function totalOf(cut: Cut): bigint {
  let total = Object.values(cut).reduce((sum, { balance }) => sum + BigInt(balance), 0n);
  for (const [from, to] of channelsIn(cut))
    for (const [, amount] of inTransitIn(cut, from, to)) total += BigInt(amount);
  return total;
}

/** A node's expected balance at `cut`, given another cut and the payments in between; `undefined` if one is unknown. */
export function expectedBalance(node: string, cut: Cut, other: Cut, amounts: PaymentAmounts): bigint | undefined {
  const part = other[node];
  if (part === undefined) return undefined;
  let balance = BigInt(part.balance);
  for (const peer of Object.keys(cut)) {
    if (peer === node) continue;
    const incoming = amounts.sum(peer, node, receivedIn(other, peer, node), receivedIn(cut, peer, node));
    const outgoing = amounts.sum(node, peer, sentIn(other, node, peer), sentIn(cut, node, peer));
    if (incoming === undefined || outgoing === undefined) return undefined;
    balance += incoming - outgoing;
  }
  return balance;
}
