/** Sends a script once, and notes what each request reads and writes. */

import type { RaceAnswer, RaceClient } from '../../../system/race.ts';
import type { Testbed } from '../../application/testbed.ts';
import { responseText } from '../../execution/transcript.ts';
import type { LateWork } from '../../search/search-shortcuts.ts';
import { dataUseOf } from '../../traffic/data-use.ts';
import { Footprint } from '../../traffic/footprint.ts';
import type { Step } from '../../traffic/step.ts';
import { undecided } from '../record/source.ts';
import type { ScriptedRequest } from '../script/script.ts';
import { isSameResponse } from './divergence.ts';
import { ObservedSender } from './observed-sender.ts';
import { type SurveyedStatement, statementsOf } from './statements.ts';
import { writesOf } from './writes.ts';

export interface SurveyedRequest extends ScriptedRequest, Pick<RaceAnswer, 'kind'> {
  readonly status: number | undefined;
  /** Set if it had succeeded in the recording, but did not now. */
  readonly failure: string | undefined;
  /** The earlier requests that set its cookies. */
  readonly cookiesFrom: readonly number[];
  readonly setsCookies: boolean;
  readonly footprint: Footprint;
  /** By table or key, the values in its statements. They approximate the rows. */
  readonly values: ReadonlyMap<string, ReadonlySet<string>>;
  /** The tables and keys on whose content it depends. */
  readonly reads: readonly string[];
  readonly writes: boolean;
  /** As `writesOf` names them. */
  readonly written: ReadonlySet<string>;
  readonly statements: readonly SurveyedStatement[];
  /** It writes a table that an earlier statement of it has read. */
  readonly readsFirst: boolean;
  /** The delay of its last statement after the response, unless a hook waits for that. 0 if it has none. */
  readonly lateMs: number;
  readonly late: LateWork;
  /** It causes jobs or webhooks. Their statements count as its own. */
  readonly causesWork?: boolean;
  /** Equal for requests that probably run the same code. */
  readonly shape: string;
}

export interface SurveyOptions {
  readonly processes: 'new' | 'same';
  /** After the last request, unless a hook follows it. */
  readonly awaitsSilence: boolean;
  /** Throws to end the survey. */
  onRequest(at: number): void;
}

export class Surveyor {
  /** By client and cookie, the request that has set it. */
  readonly setters = new Map<string | undefined, Map<string, number>>();
  readonly #testbed: Testbed;
  readonly #client: RaceClient;
  readonly #sender: ObservedSender;

  constructor(testbed: Testbed, client: RaceClient) {
    this.#testbed = testbed;
    this.#client = client;
    this.#sender = new ObservedSender(testbed, client);
  }

  /** Some request was not followed by a hook. */
  get reliesOnSilence(): boolean {
    return this.#sender.reliesOnSilence;
  }

  /** From the migrated database. @throws Undecided */
  sendAll(script: readonly ScriptedRequest[], options: SurveyOptions): Promise<SurveyedRequest[]> {
    const testbed = this.#testbed;
    const surveyed: SurveyedRequest[] = [];
    this.setters.clear();
    return testbed.reset(async (http) => {
      await this.#client.begin(http).catch(undecided('the setup failed: '));
      await testbed.untilIdle();
      await testbed.untilWorkEnds();
      for (const [at, request] of script.entries()) {
        options.onRequest(at);
        surveyed.push(await this.send(request, at, options.awaitsSilence && at === script.length - 1));
      }
      return surveyed;
    }, options.processes);
  }

  /** Within `Testbed.reset`. `at` is its index in the script. @throws Undecided */
  async send(request: ScriptedRequest, at: number, awaitsSilence = false): Promise<SurveyedRequest> {
    const { entry, route, recorded } = request;
    const { answer, steps, ...lateWork } = await this.#sender.send(request, awaitsSilence);
    const { kind, status, cookies } = answer;
    const own = this.setters.get(entry.client) ?? new Map<string, number>();
    const cookiesFrom = [...new Set(own.values())];
    for (const name of cookies) this.setters.set(entry.client, own.set(name, at));
    // Jobs do not conflict just because they share a queue.
    const onData = steps.filter(({ queue }) => queue?.use !== 'enqueue' || !queue.isPure || !queue.queue.isDedicated);
    const access = accessOf(onData);
    const written = new Set(steps.flatMap(writesOf));
    return {
      ...request,
      ...access,
      ...lateWork,
      kind,
      status,
      written,
      writes: written.size > 0,
      statements: statementsOf(onData),
      reads: dataUseOf(steps).reads,
      failure: failureOf(recorded, answer, this.#client),
      cookiesFrom,
      setsCookies: cookies.length > 0,
      shape: [route, request.fields, kind, status, ...decisiveShapes(steps, access.footprint)].join('\n'),
    };
  }
}

function failureOf(
  recorded: ScriptedRequest['recorded'],
  answer: RaceAnswer,
  { redactor }: RaceClient,
): string | undefined {
  if (isSameResponse(recorded, answer) || recorded.status >= 400) return undefined;
  const now = String(answer.body).endsWith('has no value')
    ? 'an earlier response now lacks a value that it needs'
    : `replayed with ${responseText(answer, redactor)}`;
  return `recorded with ${recorded.status}${recorded.redirect ? ' to another page' : ''}, but ${now}`;
}

/** The statements that decide whether a request has a race: its writes, and the reads, locks and transactions for them. */
function decisiveShapes(steps: readonly Step[], whole: Footprint): string[] {
  const decisive = steps.filter(
    ({ kind, sql, footprint }) =>
      kind === 'write' ||
      kind === 'lock' ||
      sql[0]?.opensTransaction ||
      [...footprint.reads].some((name) => whole.mayWrite(name)),
  );
  return [...new Set(decisive.map(({ shape }) => shape))].sort();
}

/** The numbers after these select no row. */
const beforeCount = ['limit', 'offset', 'select'];

function accessOf(steps: readonly Step[]): Pick<SurveyedRequest, 'footprint' | 'values' | 'readsFirst'> {
  const footprint = new Footprint();
  const values = new Map<string, Set<string>>();
  let readsFirst = false;
  for (const { footprint: own, exchange, kind, sql } of steps) {
    readsFirst ||= kind === 'write' && [...footprint.reads].some((name) => own.mayWrite(name));
    footprint.add(own);
    // A key or a mock has no rows.
    const found = sql
      .flatMap(({ literals }, at) => [
        ...exchange.statements[at]!.parameters.flat(),
        ...literals.flatMap(({ value, isString, before }) => (isString || !beforeCount.includes(before) ? value : [])),
      ])
      .flatMap((value) => (typeof value === 'string' || typeof value === 'number' ? [String(value).slice(0, 200)] : []))
      .filter((value) => !/^(|0|t|f|true|false)$/.test(value));
    for (const name of [...own.reads, ...own.writes]) {
      const known = values.get(name) ?? new Set<string>();
      for (const value of found.length === 0 ? [anyRow] : found) known.add(value);
      values.set(name, known);
    }
  }
  return { footprint, values, readsFirst };
}

const anyRow = '';

/** The tables and keys in which `writer` probably changes a row that `other` uses. */
export function sharedRows(writer: SurveyedRequest, other: SurveyedRequest): string[] {
  return [...writer.footprint.writes].filter((name) => {
    const written = writer.values.get(name)!;
    const used = other.values.get(name);
    return (
      used !== undefined && (written.has(anyRow) || used.has(anyRow) || [...written].some((value) => used.has(value)))
    );
  });
}
