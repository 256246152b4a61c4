/** What the races of a recording learn about its requests, for the later races. */

import { Timing } from '../../execution/serial-profile.ts';
import type { ResetLevel } from '../../search/reset-policy.ts';
import type { SearchShortcuts } from '../../search/search-shortcuts.ts';
import { canInteract, type Routine, routineOf } from '../replay/statements.ts';
import type { SurveyedRequest } from '../replay/survey.ts';
import type { Candidate } from './candidates.ts';
import { keyOfShapes } from './parts.ts';

export class LearnedRequests {
  readonly routine: Routine;
  readonly #script: readonly SurveyedRequest[];
  readonly #timing = new Timing();
  readonly #clocks = new Set<string>();
  /** By code, what the request's first race needed. */
  readonly #levels = new Map<string, ResetLevel>();
  /** The requests whose races with themselves explore the routine statements. */
  readonly #thorough: readonly (number | undefined)[];

  constructor(script: readonly SurveyedRequest[], candidates: readonly Candidate[]) {
    this.#script = script;
    this.routine = routineOf(script);
    const shortestFirst = candidates
      .flatMap(({ requests: [first, second] }) => (first === second ? first! : []))
      .sort((a, b) => script[a]!.statements.length - script[b]!.statements.length);
    this.#thorough = this.routine.touches.map((shape) =>
      shortestFirst.find((at) => script[at]!.statements.some((one) => one.shape === shape)),
    );
  }

  /** What a job does depends on when it runs, so one replay says too little about it. */
  isUnrelated({ requests }: Candidate): boolean {
    const [a, b = a] = requests.map((at) => this.#script[at]!) as [SurveyedRequest, SurveyedRequest?];
    return a !== b && !a.causesWork && !b.causesWork && !canInteract(a, b, this.routine);
  }

  hasNeeded(level: ResetLevel, candidate: Candidate): boolean {
    return this.#codesOf(candidate).some((code) => this.#levels.get(code) === level);
  }

  /** Undefined if a request has needed stronger isolation. */
  shortcutsFor(candidate: Candidate): SearchShortcuts | undefined {
    const { requests } = candidate;
    const codes = this.#codesOf(candidate);
    if (this.hasNeeded('stronger', candidate)) return undefined;
    const isThorough = new Set(requests).size === 1 && this.#thorough.includes(requests[0]);
    return {
      codes,
      late: requests.map((at) => this.#script[at]!.late),
      timing: this.#timing,
      clocks: this.#clocks,
      areRepeatable:
        requests.length > 1 &&
        codes.every((code) => this.#levels.has(code)) &&
        !requests.some((at) => this.#script[at]!.causesWork),
      routine: isThorough ? new Set() : this.routine.shapes,
    };
  }

  /** In a pair, the request that has already behaved well is not the likely cause of a failure. */
  add(candidate: Candidate, level: ResetLevel): void {
    for (const code of this.#codesOf(candidate)) if (!this.#levels.has(code)) this.#levels.set(code, level);
  }

  #codesOf({ requests }: Candidate): string[] {
    return requests.map((at) => keyOfShapes([this.#script[at]!.shape]));
  }
}
