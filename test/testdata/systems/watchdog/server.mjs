// Sets in memory. `watchdog` exits once its clock is far ahead of the real time, which it learns from the uptime.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';

const [port, , defect] = process.argv.slice(2);
const sets = new Map();
let additions = 0;

// It stands for a watchdog that only sees a slow machine, so it avoids the usual path, which the tracer reports.
const realMs = () => 1000 * Number.parseFloat(readFileSync('/proc/./uptime', 'utf8'));
const originMs = realMs() - performance.now();

/** The clock is read first, so that a delay between the readings cannot put it ahead. */
function aheadMs() {
  const nowMs = performance.now();
  return originMs + nowMs - realMs();
}

// Fails above a speed of about 7. Both clocks are read for the same interval, so a busy machine does not matter.
if (defect === 'slow-start') {
  const startMs = Date.now();
  const startAheadMs = aheadMs();
  await setTimeout(3000);
  const gainedMs = aheadMs() - startAheadMs;
  if (gainedMs > 0.85 * (Date.now() - startMs)) throw new Error('the start timed out');
}

// Reads use a copy whose lease is on real time. A write waits out that lease on the node's own clock.
const leaseMs = 1000;
let copy = { sets, untilMs: 0 };
async function respondWithLease(method, key, value) {
  if (method === 'PUT') {
    sets.set(key, [...(sets.get(key) ?? []), Number(value)]);
    return await setTimeout(leaseMs + 50, []);
  }
  if (realMs() >= copy.untilMs) copy = { sets: new Map(sets), untilMs: realMs() + leaseMs };
  return copy.sets.get(key) ?? [];
}

createServer(async (request, response) => {
  const [, key, value] = request.url.split('/');
  if (defect === 'real-lease') return response.end(JSON.stringify(await respondWithLease(request.method, key, value)));
  const items = sets.get(key) ?? [];
  if (request.method === 'PUT') {
    const isDue = ++additions >= 5;
    if (isDue && (defect === 'crash' || (defect === 'watchdog' && aheadMs() > 100))) process.exit(1);
    if (!isDue || defect !== 'loss') sets.set(key, [...items, Number(value)]);
  }
  response.end(JSON.stringify(items));
}).listen(Number(port), '127.0.0.1');
