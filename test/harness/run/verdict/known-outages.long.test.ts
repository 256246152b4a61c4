/** A server with an outage of known length and kind, and clients that each wait for one request at a time. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { verdictOf } from '../../../../harness/run/verdict/verdict.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { evidenceOf } from './script.ts';

const startsAt = 4;
const cases = fc.record({
  kind: fc.constantFrom('refusing', 'hanging', 'dropping', 'resetting', 'reads only'),
  bound: fc.integer({ min: 1, max: 5 }),
  timeout: fc.constantFrom(0.1, 0.5, 1.5, 3, 6, 30),
  clients: fc.integer({ min: 1, max: 12 }),
  seed: fc.nat(),
});
type Case = typeof cases extends fc.Arbitrary<infer Value> ? Value : never;

function respond({ kind, timeout }: Case, f: string, remaining: number): [outcome: string, took: number] {
  const ok = f === 'cas' ? 'ok result=false' : 'ok';
  if (remaining <= 0 || (kind === 'reads only' && f !== 'write')) return [ok, 0.005];
  if (kind === 'hanging' && remaining < timeout) return [ok, remaining + 0.005];
  if (kind === 'hanging' || kind === 'dropping') return ['info', timeout];
  return [kind === 'resetting' ? 'info error=reset' : 'fail', 0.005];
}

/** `length` is a multiple of the bound. */
function verdictAfter(given: Case, length: number) {
  const { bound, timeout, clients, seed } = given;
  const random = randomFrom(seed, 'clients');
  const endsAt = startsAt + length * bound;
  const lines = [`run bound=${bound} timeout=${timeout}`];
  for (let client = 0; client < clients; client++)
    for (let now = 0.02 * client, step = client; now < endsAt + 2; step++) {
      const f = ['write', 'read', 'cas'][step % 3]!;
      const [outcome, took] = respond(given, f, now < startsAt ? 0 : endsAt - now);
      lines.push(`${now.toFixed(4)} ${f} ${outcome} took=${took.toFixed(4)}`);
      now += took + 0.04 * clients * random();
    }
  return verdictOf(evidenceOf(lines.join('\n')), []);
}

const numRuns = Number(process.env.FAULTLINE_SWEEP ?? 300);

test('an outage well beyond the bound never passes, and errors always prove it', () => {
  fc.assert(
    fc.property(cases, fc.integer({ min: 3, max: 6 }), (given, length) => {
      const { verdict, why } = verdictAfter(given, length);
      const mayLackProof = given.kind === 'hanging' || given.kind === 'dropping';
      expect(mayLackProof ? ['violation', 'undecided'] : ['violation'], why).toContain(verdict);
      expect(why).toMatch(/^no \w+ succeeded for/);
    }),
    { numRuns },
  );
});

test('an outage well within the bound is no violation, and passes unless requests are lost', () => {
  fc.assert(
    fc.property(cases, fc.constantFrom(0, 0.1, 0.3), (given, length) => {
      const { verdict, why } = verdictAfter(given, length);
      expect(given.kind === 'dropping' ? ['pass', 'undecided'] : ['pass'], why).toContain(verdict);
    }),
    { numRuns },
  );
});
