/** Judges the story of a simulated run by replays without some of its faults, and by its raw history. */
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { requestForBug } from '../../../../harness/cli/bug-request.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { evidenceOf } from '../../../../harness/run/verdict/finding-kinds.ts';
import type { Diagnosis } from '../../../../harness/store/diagnosis.ts';
import type { VerdictRecord } from '../../../../harness/store/run-record.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';

const faults: Record<string, { actions: string[]; words: RegExp }> = {
  partition: { actions: ['cut'], words: /partitioned|unable to|(is|are) cut/ },
  kill: { actions: ['kill'], words: /killed/ },
  pause: { actions: ['pause'], words: /paused/ },
  clock: { actions: ['step-clock', 'bend-clocks'], words: /clock/ },
};
const kinds = Object.keys(faults);

export const visibleBugs = systems['raft-kv']!.bugs.filter(({ shownBy }) => shownBy === 'history');

const isCaught = ({ findings }: VerdictRecord): boolean =>
  findings.some(({ checker, verdict }) => verdict === 'violation' && evidenceOf(checker) === 'history');

/** Undefined if clients see no violation with this seed. */
export async function judgeStory(name: string, seed: number) {
  const bug = visibleBugs.find((one) => one.name === name)!;
  const mixed = { nemesis: kinds.join(), rate: 50, timeLimit: '20s', seed };
  const request = { ...requestForBug('raft-kv', bug, 'simulated'), ...mixed };
  const { verdict, schedule, history, record } = await simulatedRun(request);
  if (!isCaught(verdict)) return undefined;
  const diagnosis = verdict.diagnosis!;
  async function failsWith(kept: string[]): Promise<boolean> {
    const actions = schedule!.actions.filter(
      ({ kind, atMs }) => atMs < schedule!.endedMs && kept.some((one) => faults[one]!.actions.includes(kind)),
    );
    const smaller = { ...schedule!, actions, progressTest: false };
    return isCaught((await simulatedRun(request, { schedule: smaller, verdictOnly: true })).verdict);
  }
  // If all faults together do not suffice, only the progress test has shown the bug.
  const needsFault = !(await failsWith([])) && (await failsWith(kinds));
  const needed: string[] = [];
  for (const kind of needsFault ? kinds : [])
    if (!(await failsWith(kinds.filter((one) => one !== kind)))) needed.push(kind);
  const shown = kinds.filter((kind) =>
    diagnosis.story.some(({ text, operation }) => operation === undefined && faults[kind]!.words.test(text)),
  );
  // Where several kinds can replace each other, the ones in the story must suffice.
  const suffices = async (some: string[]) =>
    needsFault && (needed.length > 0 ? some.some((kind) => needed.includes(kind)) : await failsWith(some));
  const blamed = diagnosis.association?.fault;
  const events = history
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const firstFaultNs = record.phases.find((phase) => phase.name === 'load')!.startNs + schedule!.actions[0]!.atMs * 1e6;
  const culpritNs = diagnosis.story.find(({ role }) => role === 'culprit')?.atNs ?? 0;
  const untrue = [
    blamed !== undefined && !(await suffices([blamed])) && `blames ${blamed}`,
    diagnosis.kind === 'lost write' && isReadAgain(diagnosis, events) && 'the lost write is read again',
    diagnosis.sentence.includes('before any fault') && culpritNs > firstFaultNs && 'a fault came first',
  ].filter((problem) => problem !== false);
  return { diagnosis, needsFault, needed, shown, showsNeeded: await suffices(shown), untrue };
}

/** Whether a read that started after the story's wrong one returned the value. */
function isReadAgain({ operations }: Diagnosis, events: HistoryEvent[]): boolean {
  const [write, miss] = ['cause', 'culprit'].map(
    (role) => events[operations.find((one) => one.role === role)?.operation ?? -1],
  );
  const value = Array.isArray(write?.value) ? write.value[1] : write?.value;
  const started = new Set<unknown>();
  return events.slice(miss!.index).some((event) => {
    if (event.type === 'invoke') started.add(event.process);
    const isRead = event.type === 'ok' && event.f === 'read' && event.key === write?.key && started.has(event.process);
    return isRead && [event.value].flat().includes(value);
  });
}
