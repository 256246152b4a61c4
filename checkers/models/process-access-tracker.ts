import type { AnyModel, Recorded, Understanding } from './model.ts';
import { models } from './models.ts';

/**
 * Calls a model's `understand` and detects whether it reads the operation's process. Few models do. For the others,
 * identical calls by two processes are interchangeable, which saves the search most of its work.
 */
export class ProcessAccessTracker {
  /** Whether the model read the process of the most recently parsed operation. */
  didReadProcess = false;
  private readonly model: AnyModel;
  readonly isBuiltIn: boolean;
  private isParsing = false;
  /** Operations whose process the model has already read, and may read again. */
  private readonly accessed = new WeakSet<Recorded>();
  private readonly handler: ProxyHandler<Recorded> = {
    get: (recorded, name) => {
      if (name === 'process') this.recordAccess(recorded);
      return Reflect.get(recorded, name);
    },
  };

  constructor(model: AnyModel) {
    this.model = model;
    this.isBuiltIn = models.get(model.name) === model;
  }

  understand(recorded: Recorded): Understanding<unknown, unknown> {
    if (this.isBuiltIn) return this.model.understand(recorded);
    const watched = new Proxy(recorded, this.handler);
    this.didReadProcess = false;
    this.isParsing = true;
    try {
      const understood = this.model.understand(watched);
      if (
        understood.kind === 'operation' &&
        (references(understood.input, watched) || references(understood.seen, watched))
      ) {
        this.recordAccess(recorded);
      }
      return understood;
    } finally {
      this.isParsing = false;
    }
  }

  private recordAccess(recorded: Recorded): void {
    if (this.accessed.has(recorded)) return;
    if (!this.isParsing)
      throw new Error('the process of an operation may be read only in understand; copy it into the input');
    this.didReadProcess = true;
    this.accessed.add(recorded);
  }
}

/** Whether the value is the recorded operation or has it as a property. */
const references = (value: unknown, recorded: Recorded): boolean =>
  value === recorded || (typeof value === 'object' && value !== null && Object.values(value).includes(recorded));
