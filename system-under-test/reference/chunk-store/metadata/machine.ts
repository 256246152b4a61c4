import { failure } from '../../../contract/client-errors.ts';
import type { Json } from '../../../contract/json.ts';
import type { ApplicationContext, StateMachine } from '../../../kit/service/application.ts';
import { type Command, ok, type Position, type Response } from '../../../kit/service/command.ts';
import { LoggedMachine, type LogState } from '../../../kit/service/logged-machine.ts';
import type { ChunkId } from '../chunks/chunk.ts';
import type { Reached } from '../milestones.ts';
import type { ChunkUsage } from '../rules.ts';
import { withoutMoved, withSubstitutes } from './moves.ts';
import type { FileVersion, MetadataOperation, Parts } from './operation.ts';

interface MetadataSnapshot extends LogState {
  readonly files: readonly (readonly [string, FileVersion])[];
  readonly reserved: readonly number[];
}

/** Maps files to chunks and chunks to volumes. A pure function of the log. */
export class MetadataMachine extends LoggedMachine implements StateMachine<MetadataOperation, string> {
  readonly #answered: ApplicationContext<MetadataOperation>['answered'];
  readonly #reached: Reached;
  #files = new Map<string, FileVersion>();
  /** Writes that have started and are neither committed nor revoked, oldest first. */
  #reserved = new Set<number>();
  /** Number of chunks on each volume. */
  readonly #loads = new Map<string, number>();

  constructor({ answered, reached }: Pick<ApplicationContext<MetadataOperation>, 'answered' | 'reached'>) {
    super();
    this.#answered = answered;
    this.#reached = reached;
  }

  /** Returns the file's version and chunk locations, or null if it does not exist. */
  read(file: string): Json {
    return (this.#files.get(file) ?? null) as Json;
  }

  statusOf({ file, part, version }: ChunkId, volume: string): ChunkUsage {
    if (this.#reserved.has(version)) return 'reserved';
    const current = this.#files.get(file);
    return current?.version === version && current.parts[part]?.includes(volume) ? 'in-use' : 'unneeded';
  }

  /** The chunks that this volume must hold. */
  chunksOn(volume: string): readonly ChunkId[] {
    return [...this.#files].flatMap(([file, { version, parts }]) =>
      parts.flatMap((volumes, part) => (volumes.includes(volume) ? [{ file, part, version }] : [])),
    );
  }

  loadOf(volume: string): number {
    return this.#loads.get(volume) ?? 0;
  }

  /** The version of the latest write in progress; 0 if there is none. */
  get latestReserved(): number {
    return Math.max(0, ...this.#reserved);
  }

  apply({ index }: Position, { origin, operation }: Command<MetadataOperation>): void {
    this.advance(index);
    const response = this.#execute(index, operation);
    this.note(operation, response);
    if (origin !== undefined) this.#answered(origin, response);
  }

  snapshot(): MetadataSnapshot {
    const applied = this.applied;
    const digest = this.digest;
    return { applied, digest, files: [...this.#files], reserved: [...this.#reserved] };
  }

  restore({ applied, digest, files, reserved }: MetadataSnapshot): void {
    this.resume({ applied, digest });
    this.#files = new Map(files);
    this.#reserved = new Set(reserved);
    this.#loads.clear();
    for (const [, file] of files) this.#count(file, 1);
  }

  #execute(index: number, operation: MetadataOperation): Response {
    switch (operation.op) {
      case 'reserve':
        this.#reserved.add(index);
        return ok(index);
      case 'commit':
        return this.#commit(operation);
      case 'substitute': {
        const volumes = operation.volumes.toSorted((a, b) => this.loadOf(a) - this.loadOf(b));
        return this.#move((parts) => withSubstitutes(parts, operation, volumes));
      }
      case 'release':
        this.#reached('node-emptied');
        return this.#move((parts) => withoutMoved(parts, operation));
      case 'revoke':
        return this.#revoke(operation.upTo);
      default:
        return unknownOperation(operation);
    }
  }

  #move(change: (parts: Parts) => Parts): Response {
    for (const [file, before] of this.#files) {
      const after = { ...before, parts: change(before.parts) };
      this.#count(before, -1);
      this.#count(after, 1);
      this.#files.set(file, after);
    }
    return ok(null);
  }

  #revoke(upTo: number): Response {
    for (const version of this.#reserved) {
      if (version > upTo) continue;
      this.#reached('write-revoked');
      this.#reserved.delete(version);
    }
    return ok(null);
  }

  #commit({ file, version, replaces, parts }: Extract<MetadataOperation, { op: 'commit' }>): Response {
    if (!this.#reserved.delete(version)) {
      this.#reached('commit-refused');
      return revoked;
    }
    const before = this.#files.get(file);
    if (replaces !== null && replaces !== (before?.version ?? 0)) {
      this.#reached('overtaken');
      return ok(false);
    }
    if (before !== undefined) this.#count(before, -1);
    this.#files.set(file, { version, parts });
    this.#count({ parts }, 1);
    return ok(true);
  }

  #count({ parts }: Pick<FileVersion, 'parts'>, by: number): void {
    for (const volume of parts.flat()) this.#loads.set(volume, this.loadOf(volume) + by);
  }
}

const revoked = failure(
  'write-revoked',
  'the write expired or was already committed: its chunks may have been deleted',
);

function unknownOperation(operation: never): never {
  throw new Error(`unknown operation in the log: ${(operation as MetadataOperation).op}`);
}
