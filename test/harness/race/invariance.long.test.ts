/** The verdicts on the suite's recorded outcomes must not depend on names, statuses or encodings. */

import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Fields, Outcome, RaceResponse, RowChange } from '../../../checkers/races/outcome.ts';
import { Specification } from '../../../checkers/races/specification.ts';
import { decodeResponse } from '../../../harness/client/response-body.ts';
import { sweep } from '../../checkers/sweep.ts';
import { type Recorded, recordedRaces } from './suite/recorded.ts';

const recorded = recordedRaces();

const logNames = ['audit', 'history', 'activities', 'event_log'];
const tableNames = [...logNames, 'sessions', 'activity_bookings', 'cache', 'things'];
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
  tables: shuffled(tableNames),
  columns: shuffled(columnNames),
  status: fc.constantFrom(400, 401, 403, 404, 409, 410, 412, 422, 423, 429),
  encoding: fc.constantFrom(...(Object.keys(compressors) as (keyof typeof compressors)[])),
});
type Disguise = typeof disguises extends fc.Arbitrary<infer Value> ? Value : never;

function disguised(race: Recorded, { tables, columns, status, encoding }: Disguise): Recorded {
  const changes = [...race.serial, ...race.outcomes].flatMap((one) => one.changes).filter(({ table }) => table);
  const renaming = (old: string[], names: string[]) => {
    const distinct = [...new Set(old)];
    return (name: string) => names[distinct.indexOf(name)] ?? name;
  };
  // Without the name of a log, a second row that nothing reads is reported.
  const allowed = race.name === 'evidence/log' ? tables.filter((name) => logNames.includes(name)) : tables;
  const tableOf = renaming(
    changes.map(({ table }) => table!),
    allowed,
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

function verdictOf({ serial, outcomes }: Recorded, isLenient: boolean): string {
  const specification = new Specification(serial, [], isLenient);
  if (specification.unrepeatable()) return 'undecided';
  return outcomes.every((outcome) => specification.judge(outcome).isLegal) ? 'pass' : 'violation';
}

test.each(recorded.map((race, seed) => [race.name, race, seed] as const))('%s', (_, race, seed) => {
  const expected = ['pass', 'note'].includes(race.expected) ? 'pass' : 'violation';
  // A lenient race makes an inconsistent read a note.
  const modes = new Set([race.lenient, race.expected !== 'inconsistent read']);
  const property = fc.property(disguises, (disguise) => {
    for (const isLenient of modes) expect(verdictOf(disguised(race, disguise), isLenient)).toBe(expected);
  });
  fc.assert(property, { seed, numRuns: sweep(5) });
});
