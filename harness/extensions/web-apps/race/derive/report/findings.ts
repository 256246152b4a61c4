/** Confirms the findings of a recording's races, and reports each cause once. */

import type { RaceEvidence, RaceFinding, RaceVerdict } from '../../../../../store/race-record.ts';
import { readInAnyDialect } from '../../../report/sql-outline.ts';
import type { RaceEntry } from '../../../system/race.ts';
import { evidenceIn } from '../../verdict/evidence.ts';
import { takenForLog } from '../../verdict/findings.ts';
import { raceNameOf } from '../script/routes.ts';

interface Cause {
  readonly race: string;
  readonly routes: readonly string[];
  readonly finding: RaceFinding;
}

export interface Confirmation {
  readonly routes: readonly string[];
  /** The race with each of its possible setups, shortest first. */
  readonly entries: readonly RaceEntry[];
  readonly signal: AbortSignal;
  /** Runs an entry from the migrated databases, in the orders of the findings. */
  run(name: string, entry: RaceEntry): Promise<RaceVerdict>;
}

/** A part of a path that the application looks up, or reads as a name, is data and no word of the route. */
function namesIn(evidence: RaceEvidence | undefined): Set<unknown> {
  const lookups = evidence?.lines.filter(({ text }) => readInAnyDialect(text).verb === 'select') ?? [];
  const named = /(?<=(name|slug|login)=)[\w.-]+/g;
  return new Set(lookups.flatMap(({ parameters = [], result }) => [...parameters, ...(result?.match(named) ?? [])]));
}

export class Findings {
  readonly #onResult: (result: RaceVerdict) => void;
  readonly #notes: Set<string>;
  readonly #causes: Cause[] = [];
  readonly #names = new Set(['recording']);
  /** The routes and reasons of the undecided races that have been shown. */
  readonly #doubted = new Set<string>();

  constructor(onResult: (result: RaceVerdict) => void, notes: Set<string>) {
    this.#onResult = onResult;
    this.#notes = notes;
  }

  get all(): RaceFinding[] {
    return this.#causes.map(({ finding }) => finding);
  }

  /** Two findings are taken to have one cause if they share two of a route, a title and the statement that was overtaken. */
  causeOf({ title, heldAfter, isAccepted }: RaceFinding, routes: readonly string[]): Cause | undefined {
    return this.#causes.find(({ finding, routes: known }) => {
      const shared = [
        known.some((route) => routes.includes(route)),
        finding.title === title,
        heldAfter !== undefined && finding.heldAfter === heldAfter,
      ];
      return finding.isAccepted === isAccepted && shared.filter(Boolean).length >= 2;
    });
  }

  /** Repeats new findings as an ordinary race, and reports them with the shortest setup that shows them. */
  async confirm(found: RaceVerdict, { routes, entries, signal, run }: Confirmation): Promise<RaceVerdict> {
    const name = this.#newName(routes, found);
    const report = (result: RaceVerdict, entry: RaceEntry): RaceVerdict => {
      for (const finding of result.findings) this.#causes.push({ race: name, routes, finding });
      this.#onResult({ ...result, race: name, entry, raced: routes });
      return result;
    };
    // Accepted findings recur in every run, and need no proof.
    if (found.findings.every(({ isAccepted }) => isAccepted)) return report(found, entries.at(-1)!);
    const { title } = found.findings.at(-1)!;
    let why = '';
    for (let entry of entries) {
      let result = await run(name, entry);
      // By itself, the race does not know that another request reads what looks like a log.
      if (result.notes.some((note) => note.includes(takenForLog))) {
        entry = { ...entry, lenient: false };
        result = await run(name, entry);
      }
      if (result.findings.some((one) => one.title === title))
        return report({ ...found, findings: result.findings, restarts: result.restarts }, entry);
      // The finding has already repeated in the race that found it.
      if (signal.aborted) {
        this.#notes.add(`there was no time to shorten and test the saved entry of ${name}`);
        return report(found, entries.at(-1)!);
      }
      why = result.verdict === 'pass' ? '' : `: ${result.why}`;
    }
    return {
      ...found,
      verdict: 'undecided',
      why: `a possible ${title} was not confirmed on new processes${why}`,
      findings: [],
      evidence: evidenceIn(found.findings.at(-1)!),
    };
  }

  /** Reports a result of another job, unless its causes are known. */
  adopt(result: RaceVerdict, routes: readonly string[]): void {
    if (result.findings.length === 0) this.addUndecided(result, routes, result.entry);
    if (result.findings.every((finding) => this.causeOf(finding, routes) !== undefined)) return;
    const race = this.#newName(routes, result);
    for (const finding of result.findings) this.#causes.push({ race, routes, finding });
    this.#onResult({ ...result, race });
  }

  /** Reports the evidence of an undecided race, once per route and reason. */
  addUndecided(result: RaceVerdict, routes: readonly string[], entry: unknown): void {
    const keys = [...routes, result.why];
    if (keys.some((key) => this.#doubted.has(key))) return;
    for (const key of keys) this.#doubted.add(key);
    this.#onResult({ ...result, race: this.#newName(routes, result), entry, raced: routes });
  }

  #newName(routes: readonly string[], { findings, evidence }: RaceVerdict): string {
    const values = namesIn(findings[0] ?? evidence);
    const base = [...new Set(routes.map((route) => raceNameOf(route, values)))].join('-and-');
    let name = base;
    for (let number = 2; this.#names.has(name); number++) name = `${base}-${number}`;
    this.#names.add(name);
    return name;
  }
}
