/**
 * The faults that would outlive a killed harness: those on external nodes, and user-defined ones. Each is written to disk
 * before it is injected and removed once it is healed, so that `faultline clean` can heal what is left.
 *
 * `clean` loads the config and the system file that a journal names, which runs their code. So a journal is never kept in
 * the store, which people share, download and commit, but in a directory that only its user can write to. It holds no
 * commands and no secrets.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { ActiveFault, Journal } from '../../../nemesis/journal.ts';
import { identityOf } from '../processes/live-registry.ts';
import { requirePrivate, stateFiles, writableDirectory } from './private-state.ts';

const activeFault: z.ZodType<ActiveFault> = z.union([
  z.object({ kind: z.enum(['kill', 'pause']), node: z.string() }),
  z.object({ kind: z.literal('cut'), from: z.string(), to: z.string() }),
  z.object({ kind: z.literal('own'), fault: z.string(), node: z.string(), host: z.string(), port: z.number() }),
]);

const journalSchema = z.object({
  version: z.literal(1),
  harness: z.object({ pid: z.int().positive(), started: z.string() }),
  /** Absolute paths. */
  store: z.string(),
  runDirectory: z.string(),
  workingDirectory: z.string(),
  config: z.string().optional(),
  /** The argument of `--system`, verbatim. */
  system: z.string(),
  options: z.record(z.string(), z.string()),
  nodes: z.array(z.string()),
  /** Addresses of external nodes, as `host:port`. Absent if the nodes exit with the harness. */
  addresses: z.array(z.string()).optional(),
  active: z.array(activeFault),
  /** SSH hosts that may have faults. Each keeps its own record of them. */
  hosts: z.array(z.object({ ssh: z.string(), config: z.string().optional() })).optional(),
});

export type JournalRecord = z.infer<typeof journalSchema>;
export type JournalledRun = Omit<JournalRecord, 'version' | 'harness' | 'active' | 'hosts'>;
type Hosts = NonNullable<JournalRecord['hosts']>;

const keyOf = (fault: ActiveFault): string =>
  fault.kind === 'cut'
    ? `cut ${fault.from} ${fault.to}`
    : `${fault.kind} ${fault.node} ${fault.kind === 'own' ? fault.fault : ''}`;

/** The journal file exists only while a fault is active or an SSH host is in use. */
export class FaultJournal implements Journal {
  readonly run: JournalledRun;
  #active: readonly ActiveFault[];
  #hosts: Hosts;
  #path: string | undefined;

  constructor(run: JournalledRun, stored?: { readonly path: string } & Pick<JournalRecord, 'active' | 'hosts'>) {
    this.run = run;
    this.#active = stored?.active ?? [];
    this.#hosts = stored?.hosts ?? [];
    this.#path = stored?.path;
  }

  get active(): readonly ActiveFault[] {
    return this.#active;
  }

  add(fault: ActiveFault): void {
    const active = [...this.#without(fault), fault];
    this.#write(active);
    this.#active = active;
  }

  remove(fault: ActiveFault): void {
    const active = this.#without(fault);
    if (active.length === this.#active.length) return;
    this.#active = active;
    try {
      this.#write(active);
    } catch {
      // A full disk must not fail a heal. The stale entry only makes `clean` heal again.
    }
  }

  /** @throws if a new host cannot be recorded; it must not be harmed then. */
  setHosts(hosts: Hosts): void {
    const grows = hosts.length > this.#hosts.length;
    this.#hosts = hosts;
    try {
      this.#write(this.#active);
    } catch (error) {
      if (grows) throw error;
    }
  }

  #without(fault: ActiveFault): readonly ActiveFault[] {
    return this.#active.filter((other) => keyOf(other) !== keyOf(fault));
  }

  #write(active: readonly ActiveFault[]): void {
    this.#path ??= join(writableDirectory('faults'), `${randomUUID()}.json`);
    if (active.length === 0 && this.#hosts.length === 0) {
      rmSync(this.#path, { force: true });
      return;
    }
    const record: JournalRecord = {
      ...this.run,
      version: 1,
      harness: identityOf(process.pid),
      active: [...active],
      hosts: this.#hosts.length > 0 ? this.#hosts : undefined,
    };
    const temporary = `${this.#path}.${process.pid}.tmp`;
    writeFileSync(temporary, `${JSON.stringify(record, null, 2)}\n`, { mode: 0o600, flush: true });
    renameSync(temporary, this.#path);
  }
}

export type StoredJournal =
  | { readonly path: string; readonly record: JournalRecord }
  | { readonly path: string; readonly refusal: string };

/** This user's journals, across all stores. */
export const storedJournals = (): StoredJournal[] => stateFiles('faults').flatMap((path) => readJournal(path) ?? []);

function readJournal(path: string): StoredJournal | undefined {
  try {
    requirePrivate(dirname(path));
    requirePrivate(path);
    return { path, record: journalSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) };
  } catch (error) {
    // A run in progress has just healed its last fault.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    const isDamaged = error instanceof SyntaxError || error instanceof z.ZodError;
    return { path, refusal: isDamaged ? `${path} is damaged` : (error as Error).message };
  }
}
