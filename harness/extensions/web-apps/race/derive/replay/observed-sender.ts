/** Sends a recorded request, and collects its statements until its work has ended. */

import { nowMs } from '../../../../../support/time.ts';
import type { RaceClient } from '../../../system/race.ts';
import type { Testbed } from '../../application/testbed.ts';
import type { LateWork } from '../../search/search-shortcuts.ts';
import type { Step } from '../../traffic/step.ts';
import type { ScriptedRequest } from '../script/script.ts';
import { type LateWrites, writesOf } from './writes.ts';

interface Observed {
  readonly answer: Awaited<ReturnType<RaceClient['send']>>;
  readonly steps: readonly Step[];
  readonly causesWork: boolean;
  readonly lateMs: number;
  readonly late: LateWork;
}

export class ObservedSender {
  /** Some request was not followed by a hook. */
  reliesOnSilence = false;
  readonly #testbed: Testbed;
  readonly #client: RaceClient;
  /** By route that has succeeded, its longest `lateMs`. Silence after every request would take most of the time. */
  readonly #lateMs = new Map<string, number>();

  constructor(testbed: Testbed, client: RaceClient) {
    this.#testbed = testbed;
    this.#client = client;
  }

  /** @throws Undecided */
  async send({ entry, route, recorded, lateWrites }: ScriptedRequest, awaitsSilence: boolean): Promise<Observed> {
    const testbed = this.#testbed;
    const { traffic, contexts, drain, silence, time } = testbed;
    const serving = [...testbed.servers, ...testbed.processes.helpers];
    const context = contexts.begin();
    const steps: Step[] = [];
    let unnamedMs = 0;
    const { onServed } = traffic;
    traffic.onServed = (step) => {
      if (step.kind === 'write' && traffic.repeatsStartup(step)) return;
      const { from } = step.exchange.connection.link;
      if (serving.includes(from) || traffic.queues.workers.includes(from)) steps.push(step);
      if (serving.includes(from) && !contexts.isCurrent(step.context)) unnamedMs = nowMs(time);
    };
    const { count } = drain;
    const http = testbed.http(0, testbed.servers[0]!, context);
    traffic.mode = 'serving';
    const answer = await this.#client.send(entry, (request) => http(request).finally(() => drain.wait()));
    const answeredMs = nowMs(time);
    const { length } = steps;
    const callsBack = testbed.state.mocks.some(
      ({ name, hasWebhooks }) => hasWebhooks && steps.some(({ role }) => role === name),
    );
    contexts.read();
    this.reliesOnSilence ||= !context.isHooked;
    const owed = answer.status === recorded.status ? lateWrites : undefined;
    const owedUntilMs = answeredMs + (owed?.delayMs ?? 0) + silence.fullMs;
    await testbed.untilWorkEnds(() => owed !== undefined && nowMs(time) < owedUntilMs && !hasAll(steps, owed));
    const silentMs = Math.max(
      this.#silenceFor(route, context.isHooked, callsBack),
      context.isHooked ? 0 : this.#silenceWithoutHook(owed?.suspectedMs ?? 0, awaitsSilence),
    );
    const leftMs = answeredMs + silentMs - nowMs(time);
    if (leftMs > 0) await testbed.untilIdle(leftMs);
    // A late statement may lead to another.
    const isRecent = (): boolean => unnamedMs > answeredMs && nowMs(time) < unnamedMs + silence.graceMs;
    for (const endMs = nowMs(time) + silence.fullMs; isRecent() && nowMs(time) < endMs; )
      await testbed.untilIdle(silence.graceMs);
    if (steps.length > length) await drain.wait();
    traffic.onServed = onServed;
    contexts.end();
    testbed.requireIntact();
    const causesWork = callsBack || drain.count > count;
    const lateMs = Math.max(unnamedMs - answeredMs, callsBack ? silence.graceMs : 0);
    if (answer.kind === 'ok') this.#lateMs.set(route, Math.max(lateMs, this.#lateMs.get(route) ?? 0));
    return {
      answer,
      steps,
      causesWork,
      lateMs,
      late: lateWorkOf(steps.slice(0, length), steps.slice(length), causesWork),
    };
  }

  /** A write after a shorter pause is most likely the start of the next test, and the usual silence covers it. */
  #silenceWithoutHook(suspectedMs: number, awaitsSilence: boolean): number {
    const { silence, hangMs } = this.#testbed;
    const isSuspect = suspectedMs > silence.graceMs && suspectedMs < hangMs;
    return Math.max(isSuspect ? 2 * suspectedMs + silence.graceMs : 0, awaitsSilence ? silence.fullMs : 0);
  }

  /** A hook does not follow a request into a webhook, or into a queue in memory. */
  #silenceFor(route: string, isHooked: boolean, callsBack: boolean): number {
    const { briefMs, graceMs } = this.#testbed.silence;
    const knownMs = this.#lateMs.get(route);
    if (callsBack) return briefMs;
    if (knownMs === undefined) return isHooked ? graceMs : briefMs;
    return knownMs > 0 ? knownMs + graceMs : 0;
  }
}

function hasAll(steps: readonly Step[], { counts }: LateWrites): boolean {
  if (counts.size === 0) return true;
  const sent = steps.flatMap(writesOf);
  return [...counts].every(([write, count]) => sent.filter((one) => one === write).length >= count);
}

function lateWorkOf(early: readonly Step[], late: readonly Step[], causesWork: boolean): LateWork {
  return {
    shapes: new Set(late.map(({ shape }) => shape)),
    earlyShapes: new Set(early.map(({ shape }) => shape)),
    onlyReads:
      !causesWork &&
      late.some(({ kind }) => kind === 'read') &&
      late.every(({ kind }) => kind === 'read' || kind === 'end'),
  };
}
