/** The verdicts on the suite's recorded outcomes depend on no status or encoding, and on a name only visibly. */

import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeResponse } from '../../../../../harness/client/response-body.ts';
import type {
  Fields,
  Outcome,
  RaceResponse,
  RowChange,
} from '../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { Specification } from '../../../../../harness/extensions/web-apps/checker/specification.ts';
import { rules, Tolerances } from '../../../../../harness/extensions/web-apps/checker/tolerances.ts';
import { sweep } from '../../../../checkers/sweep.ts';
import { nightlyOr } from '../../../../support/nightly.ts';
import { type Recorded, recordedRaces } from './suite/recorded.ts';

const recorded = recordedRaces();

const guessNames = Object.entries(rules).flatMap(([name, rule]) => ('names' in rule ? name : []));
const routeNames = ['/tickets/cancel', '/tickets/void', '/deleteItem', '/logout', '/things'];
const tableNames = 'audit history activities event_log sessions activity_bookings credit_grants cache things'.split(
  ' ',
);
const columnNames = 'data payload sess updated_at modified id code token number duration ttl value'.split(' ');
const compressors = {
  identity: (bytes: Buffer) => bytes,
  gzip: gzipSync,
  deflate: deflateSync,
  br: brotliCompressSync,
};

const decodedBodies = new Map<string, RaceResponse['body']>();

/** Cached, because thousands of responses have the same few bodies, and a compressor is slow to start. */
function afterRoundTrip(json: string, encoding: keyof typeof compressors): RaceResponse['body'] {
  const key = `${encoding} ${json}`;
  if (!decodedBodies.has(key)) {
    const bytes = compressors[encoding](Buffer.from(json));
    decodedBodies.set(key, decodeResponse(bytes, { 'content-encoding': encoding }).body ?? null);
  }
  return decodedBodies.get(key)!;
}

const shuffled = (names: string[]) => fc.shuffledSubarray(names, { minLength: names.length });
const disguises = fc.record({
  routes: shuffled(routeNames),
  tables: shuffled(tableNames),
  columns: shuffled(columnNames),
  status: fc.constantFrom(400, 401, 403, 404, 409, 410, 412, 422, 423, 429),
  encoding: fc.constantFrom(...(Object.keys(compressors) as (keyof typeof compressors)[])),
});
type Disguise = typeof disguises extends fc.Arbitrary<infer Value> ? Value : never;

const path = /\/[^\s?]*/;

function disguised(race: Recorded, { routes, tables, columns, status, encoding }: Disguise): Recorded {
  const changes = [...race.serial, ...race.outcomes].flatMap((one) => one.changes).filter(({ table }) => table);
  const renaming = (old: string[], names: string[]) => {
    const distinct = [...new Set(old)];
    return (name: string) => names[distinct.indexOf(name)] ?? name;
  };
  const responses = race.serial.flatMap((one) => [...one.responses, ...(one.later?.responses ?? [])]);
  const routeOf = renaming(
    responses.flatMap((one) => one?.request?.match(path) ?? []),
    routes,
  );
  const tableOf = renaming(
    changes.map(({ table }) => table!),
    tables,
  );
  const columnOf = renaming(
    changes.flatMap(({ before, after }) => Object.keys({ ...before, ...after })),
    columns,
  );
  const rowOf = (row: Fields) =>
    Object.fromEntries(Object.entries(row).map(([name, value]) => [columnOf(name), value]));
  const namesOf = (names: readonly string[] = []) => names.map((name) => name.replace(/(?<=\/).*/, tableOf));

  function changeOf(change: RowChange): RowChange {
    const { table, before, after, generated = [] } = change;
    if (table === undefined) return change;
    return {
      ...change,
      table: tableOf(table),
      generated: generated.map(columnOf),
      ...(before && { before: rowOf(before) }),
      ...(after && { after: rowOf(after) }),
    };
  }
  function responseOf(response: RaceResponse): RaceResponse {
    return {
      ...response,
      ...(response.kind === 'failed' && { status }),
      ...(response.request && { request: response.request.replace(path, routeOf) }),
      body: afterRoundTrip(JSON.stringify(response.body), encoding),
      reads: namesOf(response.reads),
      writes: namesOf(response.writes),
    };
  }
  const outcomeOf = <One extends Outcome>(one: One): One => ({
    ...one,
    changes: one.changes.map(changeOf),
    responses: one.responses.map((response) => response && responseOf(response)),
    later: one.later && outcomeOf(one.later),
  });
  return { ...race, serial: race.serial.map(outcomeOf), outcomes: race.outcomes.map(outcomeOf) };
}

function resultOf({ serial, outcomes }: Recorded, isLenient: boolean, disabled: string[] = []) {
  const specification = new Specification(serial, [], new Tolerances(isLenient, disabled));
  if (specification.unrepeatable()) return { verdict: 'undecided', guesses: [] };
  return {
    verdict: outcomes.every((outcome) => specification.judge(outcome).isLegal) ? 'pass' : 'violation',
    guesses: [...new Set(outcomes.flatMap((outcome) => specification.guessesBehind(outcome)))],
  };
}

/** The cases whose verdict a name can change, with the guesses that it then takes. */
const decidedBy: Readonly<Record<string, readonly string[]>> = {
  'evidence/log-with-two-winners': ['log', 'removal'],
  'evidence/refused-with-200': ['removal'],
  'evidence/removed-twice': ['removal'],
  'evidence/deleted-when-used': ['removal'],
};

test.each(recorded.map((race, seed) => [race.name, race, seed] as const))('%s', (name, race, seed) => {
  const expected = ['pass', 'note'].includes(race.expected) ? 'pass' : 'violation';
  const needed = decidedBy[name];
  // A lenient race makes an inconsistent read a note.
  const modes = new Set([race.lenient, race.expected !== 'inconsistent read']);
  expect(resultOf(race, race.lenient).verdict).toBe(expected);
  const seen = new Set<string>();
  const property = fc.property(disguises, (disguise) => {
    const renamed = disguised(race, disguise);
    for (const isLenient of modes) {
      const { verdict, guesses } = resultOf(renamed, isLenient);
      seen.add(verdict);
      if (needed === undefined) expect(verdict).toBe(expected);
      else {
        expect(guesses.toSorted()).toEqual(verdict === 'pass' ? needed : []);
        expect(resultOf(renamed, isLenient, guessNames).verdict).toBe('violation');
      }
    }
  });
  fc.assert(property, { seed, numRuns: sweep(needed === undefined ? nightlyOr(5, 2) : 20) });
  expect(seen.size).toBe(needed === undefined ? 1 : 2);
});
