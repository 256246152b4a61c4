/** Collects what local nodes report through Antithesis's SDKs. */

import { chownSync, closeSync, existsSync, mkdirSync, openSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from '../../../../system-under-test/contract/nodes.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import { files } from '../../../store/names.ts';
import { userIdsOf } from '../../../support/os-user.ts';
import type { Time } from '../../../support/time.ts';
import { type AssertionReport, AssertionTally, bufferingAdvice } from '../../cluster/assertions/tally.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { rawPathOf } from '../../cluster/log-capture.ts';
import { chunksOf } from '../../cluster/log-limit.ts';
import { type Channel, fileChannel, makePipe, pipeChannel } from './channels.ts';
import { startsGo } from './go-program.ts';

const variable = 'ANTITHESIS_SDK_LOCAL_OUTPUT';
/** The changes of a file are also announced. */
const pollIntervalMs = { pipe: 20, file: 250 };
/** Go's SDK opens its output before `main` runs, so its error is near the start of an incarnation's log. */
const searchedLogBytes = 2 ** 20;
const unrecognizedGo =
  "not checked until its first restart, because it started a Go program that faultline did not recognize; name that program in the node's command";

type Plan = Pick<ClusterPlan, 'runDirectory'> & {
  readonly system: Pick<ClusterPlan['system'], 'redact' | 'topology'> & {
    readonly processes?: { readonly folder?: string; readonly user?: string };
  };
};

interface NodeOutput {
  readonly path: string;
  isPipe: boolean;
  /** Those of the current incarnation. */
  channel?: Channel | undefined;
  logOffset: number;
}

export class LocalAssertions {
  readonly #plan: Plan;
  readonly #time: Pick<Time, 'nowNs'>;
  readonly #directory: string;
  readonly #workingDirectory: string;
  readonly #tally: AssertionTally;
  readonly #outputs = new Map<string, NodeOutput>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** Creates nothing until a node starts. */
  constructor(plan: Plan, time: Pick<Time, 'nowNs'>, dataDirectory: string) {
    this.#plan = plan;
    this.#time = time;
    this.#directory = join(dataDirectory, '.assertions');
    this.#workingDirectory = plan.system.processes?.folder ?? process.cwd();
    this.#tally = new AssertionTally({ redact: plan.system.redact, directory: this.#workingDirectory });
  }

  /** The variables to add to a node's command. The node's previous processes must have exited. */
  async environmentFor(node: string, command: Command): Promise<Record<string, string>> {
    if (command.program === undefined || this.#isClosed) return {};
    if (command.environment?.[variable] !== undefined) {
      this.#tally.noteLoss(node, `not checked, because the system sets ${variable} itself`);
      return {};
    }
    if (process.env[variable]) this.#tally.note(node, `faultline replaced the inherited ${variable} to read them`);
    this.#endIncarnation(node);
    const output = this.#outputs.get(node) ?? (await this.#create(node, command));
    if (this.#isClosed) return {};
    this.#outputs.set(node, output);
    output.logOffset = statSync(this.#logOf(node), { throwIfNoEntry: false })?.size ?? 0;
    output.channel = (output.isPipe ? pipeChannel : fileChannel)({
      path: output.path,
      stream: () => this.#tally.stream(node),
      nowNs: () => Math.round(this.#time.nowNs()),
      note: (text) => this.#tally.noteLoss(node, text),
    });
    if (this.#timer === undefined) this.#poll();
    return { [variable]: output.path };
  }

  /** Reads the remaining output. All nodes must have exited. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const node of this.#outputs.keys()) this.#endIncarnation(node);
    rmSync(this.#directory, { recursive: true, force: true });
  }

  get report(): AssertionReport {
    this.#read();
    return this.#tally.report;
  }

  async #create(node: string, { program, arguments: args, environment }: Command): Promise<NodeOutput> {
    const directory = join(this.#directory, node);
    const path = join(directory, 'sdk.jsonl');
    mkdirSync(this.#directory, { recursive: true, mode: 0o711 });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const isGo = startsGo([program!, ...args], this.#workingDirectory, environment?.PATH ?? process.env.PATH ?? '');
    const isPipe = !isGo && (await makePipe(path));
    const { topology, processes } = this.#plan.system;
    const user = userIdsOf((roleOf(topology, node) ?? processes)?.user);
    if (user !== undefined)
      for (const owned of [directory, path].filter((one) => existsSync(one))) chownSync(owned, user.uid, user.gid);
    return { path, isPipe, logOffset: 0 };
  }

  /** A writer waits while its pipe is full, so the next poll follows at once if there was output. */
  #poll(): void {
    const hasPipe = [...this.#outputs.values()].some(({ isPipe }) => isPipe);
    this.#timer = setTimeout(() => this.#poll(), this.#read() ? 0 : pollIntervalMs[hasPipe ? 'pipe' : 'file']).unref();
  }

  /** Returns whether there was output. */
  #read(): boolean {
    return [...this.#outputs].map(([node, { channel }]) => this.#attempt(node, () => channel?.poll())).includes(true);
  }

  #endIncarnation(node: string): void {
    const output = this.#outputs.get(node);
    const channel = output?.channel;
    if (output === undefined || channel === undefined) return;
    output.channel = undefined;
    this.#attempt(node, () => channel.close());
    if (output.isPipe && this.#attempt(node, () => this.#wasRejected(node, output))) {
      this.#tally.noteLoss(node, unrecognizedGo);
      rmSync(output.path, { force: true });
      output.isPipe = false;
    } else if (channel.wasSilent?.()) {
      this.#tally.noteLoss(node, `a process opened the output but wrote nothing; ${bufferingAdvice}`);
    }
  }

  #wasRejected(node: string, { path, logOffset }: NodeOutput): boolean {
    if (!existsSync(this.#logOf(node))) return false;
    const log = openSync(this.#logOf(node), 'r');
    try {
      return Buffer.concat([...chunksOf(log, logOffset, searchedLogBytes)]).includes(`truncate file at ${path}`);
    } finally {
      closeSync(log);
    }
  }

  #attempt<T>(node: string, read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      this.#tally.noteLoss(node, `some could not be read: ${code ?? message}`);
      return undefined;
    }
  }

  #logOf(node: string): string {
    return rawPathOf(join(this.#plan.runDirectory, files.nodeLog(node)));
  }
}
