import { illegal, legal, type Model, operation, refused } from '../../../checkers/models/model.ts';
import type { Call, PlannedCall } from './call.ts';
import { stillWaiting } from './history.ts';
import type { IdleWait } from './idle-wait.ts';
import type { Create } from './run-calls.ts';
import { runSequentially, runSequentiallyAsync, type SequentialResult } from './sequential.ts';

/**
 * An object's state after a sequence of calls. It is rebuilt by replaying them, since not every object can be copied.
 */
interface State {
  readonly calls: readonly PlannedCall[];
  readonly key: string;
}

interface Step {
  /** Undefined if the call blocks. */
  readonly answer?: string;
  readonly next: State;
}

const maxCachedSteps = 100_000;

/** Adapts a sequentially called object to a model for the search. Calls are identified by their text. */
export class Specification {
  readonly model: Model<State, string, string> = {
    name: 'specification',
    summary: 'an object whose methods are called sequentially',
    partition: 'whole',
    timed: false,
    initial: { calls: [], key: '' },
    startingFrom: () => refused('the initial state is that of a new object'),
    understand: ({ input, output }) => operation(input as string, output as string | undefined),
    step: (state, call, seen) => {
      const step = this.#step(state, call);
      if (step === undefined) return illegal(() => 'its result is not known yet');
      if (step.answer === undefined) return seen === stillWaiting ? legal(state) : illegal(() => 'the call blocks');
      if (seen === undefined || seen === step.answer) return legal(step.next);
      return illegal(() => `the result is ${step.answer}`);
    },
    key: ({ key }) => key,
    show: ({ key }) => key,
    observes: () => false,
  };

  /**
   * Whether states that print the same are treated as equal, which speeds up the search. Closures and private fields
   * are not printed, so the result must be confirmed.
   */
  merging: boolean;

  readonly #create: Create;
  readonly #idleWait: IdleWait;
  readonly #calls = new Map<string, PlannedCall>();
  readonly #steps = new Map<string, Step>();
  readonly #answers = new Map<string, Set<string>>();
  readonly #missing = new Map<string, () => Promise<void>>();
  #synchronous: boolean;

  /** `synchronous`: the object is first tried without a scheduler and promises. */
  constructor(create: Create, synchronous: boolean, idleWait: IdleWait) {
    this.#create = create;
    this.#synchronous = synchronous;
    this.merging = synchronous;
    this.#idleWait = idleWait;
  }

  /** Must be called before a history with these calls is searched. */
  register(calls: readonly Call[]): void {
    for (const call of calls) this.#calls.set(call.text, call);
    if (this.#steps.size > maxCachedSteps) this.#steps.clear();
  }

  /** Computes the steps that the last search was missing. Returns whether there were any. */
  async learn(): Promise<boolean> {
    const missing = [...this.#missing.values()];
    this.#missing.clear();
    for (const find of missing) await find();
    return missing.length > 0;
  }

  /** Whether the object returns these results for the calls in this order. An undefined result matches anything. */
  produces(answers: readonly (readonly [call: string, answer: string | undefined])[]): boolean {
    const calls = answers.map(([text]) => this.#calls.get(text)!);
    const given = runSequentially(this.#create as () => unknown, calls)?.answers;
    return answers.every(([, answer], at) => answer === undefined || answer === (given?.[at] ?? stillWaiting));
  }

  /** All results observed so far for a call, in any state. */
  answersTo(call: string): readonly string[] {
    return [...(this.#answers.get(call) ?? [])];
  }

  #step(state: State, text: string): Step | undefined {
    const id = `${this.merging ? 'looks' : 'calls'} ${state.key}\n${text}`;
    const known = this.#steps.get(id);
    if (known !== undefined) return known;
    const calls = [...state.calls, this.#calls.get(text)!];
    const turns = this.#synchronous ? runSequentially(this.#create as () => unknown, calls) : undefined;
    if (turns !== undefined) return this.#keep(id, text, calls, turns);
    this.#synchronous = false;
    this.merging = false;
    this.#missing.set(id, async () => {
      this.#keep(id, text, calls, await runSequentiallyAsync(this.#create, calls, this.#idleWait));
    });
    return undefined;
  }

  #keep(id: string, text: string, calls: readonly PlannedCall[], { answers, state }: SequentialResult): Step {
    const answer = answers.at(-1);
    const key = this.merging ? state : id;
    const step = { ...(answer !== undefined && { answer }), next: { calls, key } };
    this.#steps.set(id, step);
    if (answer !== undefined) this.#answers.set(text, (this.#answers.get(text) ?? new Set()).add(answer));
    return step;
  }
}
