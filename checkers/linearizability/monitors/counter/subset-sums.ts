const maxSolutions = 4;
const maxStepsPerSum = 3000;

/** Finds a few small multisets of amounts with a given sum. It gives up early, so finding none proves nothing. */
export class SubsetSums {
  /** The work so far. */
  steps = 0;
  private readonly amounts: readonly number[];

  /** `amounts` are distinct and descending. */
  constructor(amounts: readonly number[]) {
    this.amounts = amounts;
  }

  /** A lower bound on the size of a solution; infinite if even all amounts of the sum's sign fall short of it. */
  minSize(sum: number, available: readonly number[]): number {
    const largestFirst = sum > 0 ? [...available.keys()] : [...available.keys()].reverse();
    let rest = Math.abs(sum);
    let size = 0;
    for (const at of largestFirst) {
      const amount = (this.amounts[at] ?? 0) * Math.sign(sum);
      if (rest <= 0 || amount <= 0) break;
      const count = Math.min(available[at] ?? 0, Math.ceil(rest / amount));
      size += count;
      rest -= count * amount;
    }
    return rest > 0 ? Infinity : size;
  }

  /** Each solution has the number of times that each amount is used, which is at most `available`. */
  smallest(sum: number, available: readonly number[]): number[][] {
    const counts = available.map(() => 0);
    if (sum === 0) return [counts];
    const usable = [...available.keys()].filter((at) => available[at]! > 0);
    const lowest = this.amounts[usable.at(-1) ?? 0]!;
    const found: number[][] = [];
    const lastStep = this.steps + maxStepsPerSum;
    const choose = (rest: number, size: number, from: number): void => {
      if (size === 0 && rest === 0) found.push([...counts]);
      if (size === 0 || rest < size * lowest) return;
      for (let i = from; i < usable.length && found.length < maxSolutions && this.steps++ < lastStep; i++) {
        const at = usable[i]!;
        if (rest > size * this.amounts[at]!) return;
        if (counts[at] === available[at]) continue;
        counts[at]!++;
        choose(rest - this.amounts[at]!, size - 1, i);
        counts[at]!--;
      }
    };
    let maxSize = usable.reduce((all, at) => all + available[at]!, 0);
    for (let size = this.minSize(sum, available); size <= maxSize && this.steps++ < lastStep; size++) {
      choose(sum, size, 0);
      // One more add may spare an amount that is needed later.
      if (found.length > 0) maxSize = Math.min(maxSize, size + 1);
    }
    return found;
  }
}
