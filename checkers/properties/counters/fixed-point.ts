import { CannotCheck } from '../../framework/budget.ts';

/** Below this limit, multiplying a decimal by a power of ten and rounding returns its digits exactly. */
const maxDecimalUnits = 1e15;

/** Sums of doubles differ from the decimal sum by far less than this fraction of the amounts added. */
const maxRoundingError = 1e-12;

/** Represents the amounts of one counter as integer multiples of their smallest decimal place, so that sums are exact. */
export class FixedPoint {
  private readonly scale: number;
  private readonly magnitude: number;

  /** @throws CannotJudge if some sum of the amounts has more digits than a double holds */
  constructor(amounts: readonly number[]) {
    this.scale = 10 ** amounts.reduce((max, amount) => Math.max(max, decimalPlaces(amount)), 0);
    let up = 0;
    let down = 0;
    for (const amount of amounts) {
      if (amount > 0) up += amount;
      else down -= amount;
    }
    this.magnitude = Math.max(up, down) * this.scale;
    if (this.scale === 1 && !Number.isSafeInteger(this.magnitude))
      throw new CannotCheck('the additions add up to more than 2^53, beyond which totals are inexact');
    if (this.scale > 1 && !(this.magnitude < maxDecimalUnits))
      throw new CannotCheck(
        'the sum of the additions has more than 15 decimal digits, beyond which totals are inexact',
      );
  }

  /**
   * Converts an amount to units. The result is fractional if, beyond rounding error, the amount has more decimal places
   * than any addition.
   */
  units(amount: number): number {
    if (this.scale === 1) return amount;
    const scaled = amount * this.scale;
    const nearest = Math.round(scaled);
    const isExact = nearest / this.scale === amount;
    return isExact || Math.abs(scaled - nearest) <= maxRoundingError * this.magnitude ? nearest : scaled;
  }

  amount(units: number): number {
    return units / this.scale;
  }
}

function decimalPlaces(amount: number): number {
  if (Number.isInteger(amount)) return 0;
  const [digits = '', exponent = '0'] = amount.toExponential().split('e');
  return (digits.split('.')[1]?.length ?? 0) - Number(exponent);
}
