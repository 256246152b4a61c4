import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { keyOf, type WorkUnit } from '../../run/jobs/job.ts';
import { monotonicMs } from '../../support/host.ts';
import { oneLine } from '../../support/terminal.ts';
import { sendAll, sendEvenIfFull } from './commands.ts';
import { type Connection, messageOf } from './connection.ts';
import { describeUnit } from './job-kinds.ts';
import {
  type Finding,
  keepSeconds,
  processName,
  type Receipt,
  receiptKeyOf,
  type Violation,
  violationsKeyOf,
  withoutEvidence,
} from './protocol.ts';

const firstPollMs = 50;
const maxPollMs = 1000;
/** Longer than a submitter needs to reconnect to a server that lost its heartbeat. */
const absenceLimitMs = 15_000;

export interface DeliveryOptions {
  readonly connection: Connection;
  readonly job: string;
  readonly unit: WorkUnit;
  readonly finding: Finding;
  hasSubmitter(): boolean;
  notify(line: string): void;
}

/**
 * Takes one violation from a worker to its submitter. It does not travel as the job's result, because the worker may
 * have lost the job, and the server may lose the result. The evidence stays on disk until the submitter has stored it.
 */
export class Delivery {
  readonly #options: DeliveryOptions;
  readonly #id = randomUUID();
  #kept: { readonly store: string; readonly run: string } | undefined;
  #hasEnded = false;

  constructor(options: DeliveryOptions) {
    this.#options = options;
  }

  /** Never rejects. If the server refuses the violation, `confirm` sends it again. */
  async begin(): Promise<void> {
    this.#keep();
    await this.#send().catch(this.#options.connection.warn);
  }

  /** Resolves when the submitter has the violation, or when it is gone and the server has it for a `--resume`. */
  async confirm(): Promise<void> {
    const { connection, job, hasSubmitter } = this.#options;
    let seenMs = monotonicMs();
    for (let pollMs = firstPollMs; !this.#hasEnded; pollMs = Math.min(2 * pollMs, maxPollMs)) {
      await sleep(pollMs);
      if (this.#hasEnded) return;
      try {
        // In this order, because the submitter writes the receipt before it deletes the violation.
        const [isWaiting, receipt] = await sendAll(connection.redis, [
          ['hexists', violationsKeyOf(job), this.#id],
          ['get', receiptKeyOf(this.#id)],
        ]);
        if (receipt !== null) return await this.#end(receipt as Receipt);
        if (isWaiting === 0) await this.#send();
        if (isWaiting === 0 || hasSubmitter()) seenMs = monotonicMs();
        else if (monotonicMs() - seenMs > absenceLimitMs) this.abandon('its submitter is not running');
      } catch (error) {
        connection.warn(error);
      }
    }
  }

  /** Reports where the evidence is. */
  abandon(why: string): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#report(`was not confirmed: ${why}`);
  }

  /** Synchronous, so that a worker that is stopping cannot exit in the middle of it. */
  #keep(): void {
    const { finding } = this.#options;
    if (finding.kind !== 'run' || finding.run.evidence === undefined) return;
    try {
      const store = mkdtempSync(join(tmpdir(), 'faultline-evidence-'));
      const { evidence } = finding.run;
      const companions = (evidence.companions ?? []).filter((own) => own !== null);
      for (const { id, files } of [evidence, ...companions]) {
        mkdirSync(join(store, id), { recursive: true });
        for (const { name, gzip } of files)
          writeFileSync(join(store, id, name), gunzipSync(Buffer.from(gzip, 'base64')));
      }
      this.#kept = { store, run: companions.length > 0 ? store : join(store, evidence.id) };
      // Now, because a worker that is killed reports nothing.
      this.#report('is on its way to the submitter');
    } catch (error) {
      this.#report(`has no copy on this machine: ${messageOf(error)}`);
    }
  }

  async #send(): Promise<void> {
    const { connection, job, unit, finding } = this.#options;
    const key = violationsKeyOf(job);
    const head = { job, unit: keyOf(unit), worker: processName(), ...(this.#kept && { keptIn: this.#kept.run }) };
    const commandsFor = (violation: Violation) =>
      [
        ['hset', key, this.#id, JSON.stringify(violation)],
        ['expire', key, keepSeconds],
      ] as const;
    try {
      await sendAll(connection.redis, commandsFor({ ...head, finding }));
    } catch (error) {
      connection.warn(error);
      await sendEvenIfFull(connection.redis, commandsFor({ ...head, finding: withoutEvidence(finding) }));
    }
  }

  async #end(receipt: Receipt): Promise<void> {
    const { redis, warn } = this.#options.connection;
    this.#hasEnded = true;
    if (receipt === 'unreadable') this.#report('was not delivered: the submitter could not read it');
    else if (this.#kept !== undefined && receipt !== 'stored') this.#report('was delivered without its evidence');
    else if (this.#kept !== undefined) await rm(this.#kept.store, { recursive: true, force: true }).catch(warn);
    await redis.del(receiptKeyOf(this.#id)).catch(warn);
  }

  #report(what: string): void {
    const { unit, notify } = this.#options;
    const where = this.#kept === undefined ? '' : `; the evidence is in ${this.#kept.run}`;
    notify(oneLine(`the violation of ${describeUnit(unit)} ${what}${where}`));
  }
}
