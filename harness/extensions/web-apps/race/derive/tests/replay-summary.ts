/** Reports which requests of a test suite could be replayed. */
import { formatList } from '../../../../../diagnosis/grammar.ts';
import { count, counted } from '../../../../../support/format.ts';
import type { Recording } from '../record/recording.ts';
import type { Summary } from '../report/summary.ts';
import { serializingFlags } from './environment.ts';
import { isWriting, routeOfTest } from './selection.ts';
import type { StateReplay } from './state-replay.ts';

const maxListed = 5;

export const listed = (all: readonly string[]): string =>
  formatList(all.length > maxListed ? [...all.slice(0, maxListed), `${all.length - maxListed} more`] : all);

export function summarize(replay: StateReplay, recording: Recording, summary: Summary): void {
  const { coverage, notes } = summary;
  const { requests, replayed, failures, lost, blocked, diverging, withOneUser } = replay;
  const writes = requests.filter(isWriting);
  const { size: kinds } = new Set(writes.map(({ kind }) => kind));
  const covered = writes.filter(({ kind }) => replayed.has(kind));
  notes.add(
    `replayed ${count(kinds - lost.length)} of ${counted(kinds, 'kind')} of write from the tests' data, which stand for ${count(covered.length)} of ${counted(writes.length, 'request')}`,
  );
  if (diverging.size > 0)
    notes.add(
      `the writes or locks of ${listed([...diverging])} differ from those in the tests; the application may have an older build or other settings`,
    );
  const { varying } = recording.variables;
  if (diverging.size > 0 && varying.length > 0)
    summary.doubts.push(
      `${listed([...diverging])} sent other statements than in the tests, which used different values of ${listed(varying)}; record the tests of each value separately`,
    );
  const hasFailures = lost.length > 0 || recording.doubt !== undefined;
  if (recording.hasParallelWorkers)
    notes.add(`the tests ran in several workers, which mix up their data if they run at once; use ${serializingFlags}`);
  // With those flags, too, a runner may start a process for each file.
  else if (hasFailures && recording.workers.length > 1)
    notes.add(
      'the tests ran in several processes, whose requests did not overlap; if their setups did, they mixed up their data',
    );
  if (lost.length > 0)
    notes.add(
      'the routes show why the others failed; the application may need settings that the tests make in their code, or their mocks',
    );
  if (new Set(writes.map(({ state, observation }) => `${state.epoch} ${observation.test}`)).size > 1)
    notes.add(
      'requests of different tests were paired only if they share their data and each writes what the other uses; to race two routes, call both in one test',
    );
  if (withOneUser.length > 0)
    notes.add(`the tests have no second user for ${listed(withOneUser)}, so a race between users may be missed`);
  for (const note of blockedNotes(blocked)) notes.add(note);
  for (const [route, own] of Map.groupBy(recording.exchanges, routeOfTest)) {
    const succeeded = own.filter(({ response }) => response.status < 400);
    const hasStatements = own.some(({ observation }) => observation!.hasStatements);
    const idle = succeeded.length === 0 ? `never succeeded (HTTP ${own[0]!.response.status})` : 'only reads';
    coverage.addRoute(route, own.length, hasStatements ? idle : 'sent no statement');
    for (const { state, changes } of succeeded.map(({ observation }) => observation!))
      if (state instanceof Error && changes.size > 0)
        coverage.addLost(route, `its data was not copied: ${state.message}`);
    const isWriteless =
      succeeded.every(({ observation }) => observation!.changes.size === 0) &&
      !replay.script.some((one) => one.route === route && one.writes);
    if (isWriteless && succeeded.length > 0 && !/^(GET|HEAD) /.test(route)) coverage.writeless.push(route);
  }
  for (const { route, kind } of lost) coverage.addLost(route, failures.get(kind)![0]!);
  for (const { route, exchange, observation } of requests)
    summary.writes.addRequest(route, exchange.response.status, observation.changes);
  for (const [write, sender] of recording.writes) {
    const exchange = recording.exchanges.find(({ observation }) => observation === sender);
    summary.writes.addSeen(write, exchange && routeOfTest(exchange));
  }
  coverage.addRequests([], recording.leftOut);
}

/** A host often has several addresses, which the same routes try in turn. */
function blockedNotes(blocked: StateReplay['blocked']): string[] {
  const byRoutes = Map.groupBy(blocked.keys(), (address) => listed([...blocked.get(address)!]));
  return Array.from(byRoutes, ([routes, addresses]) => {
    const remedy = /:(25|465|587|1025|2525)$/.test(addresses[0]!)
      ? 'run a test mail server as a role'
      : "add a role with 'mock'";
    return `blocked the calls of ${routes} to ${listed(addresses)}; ${remedy} and pass its address to the application, or allow the server as a role with 'address'`;
  });
}
