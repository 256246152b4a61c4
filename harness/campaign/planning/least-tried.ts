/** How a search makes each of its choices: it counts what it has tried, and takes what it has tried least. Pure. */
import { type RandomSource, stream } from '../../../nemesis/random.ts';
import { defined } from '../../support/defined.ts';

export interface Question<Choice> {
  /** What is chosen, such as `nodes`. Each subject has its own counts. */
  readonly subject: string;
  readonly choices: readonly Choice[];
  /** A choice with twice the weight is taken twice as often. By default 1. */
  readonly weightOf?: (choice: Choice) => number;
  /** Earlier choices for the same run. A choice that has not met them yet is preferred. */
  readonly beside?: readonly string[];
}

export class LeastTried {
  readonly #random: RandomSource;
  readonly #counts = new Map<string, number>();

  constructor(seed: number) {
    this.#random = stream(seed, 'least tried');
  }

  /** Each choice must convert to a different string. */
  pick<Choice>(question: Question<Choice>): Choice {
    return defined(this.pickSome(1, question)[0], 'a question has choices');
  }

  /** The least tried comes first. */
  pickSome<Choice>(count: number, { subject, choices, weightOf, beside = [] }: Question<Choice>): Choice[] {
    const keysOf = (choice: Choice): string[] => ['', ...beside].map((other) => `${subject}: ${choice}; ${other}`);
    const scored = choices.map((choice) => {
      const tries = keysOf(choice).reduce((sum, key) => sum + (this.#counts.get(key) ?? 0), 0);
      // The fraction breaks ties, so that two subjects do not change in step.
      return { choice, score: (tries + this.#random()) / (weightOf?.(choice) ?? 1) };
    });
    const picked = scored
      .sort((a, b) => a.score - b.score)
      .slice(0, count)
      .map(({ choice }) => choice);
    for (const key of picked.flatMap(keysOf)) this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    return picked;
  }
}
